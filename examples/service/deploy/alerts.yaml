# Scrape /metrics of every replica as the job "shop".
groups:
  - name: shop
    rules:
      - alert: ClusterSplit
        expr: min by (job) (memberlist_client_cluster_members_count{job="shop"}) < count by (job) (up{job="shop"} == 1)
        for: 2m
        annotations:
          summary: A replica sees fewer members than are running. Its /ready says why.
      - alert: JobHasNotRun
        # The range remembers successes of replicas that are gone. 25 h suits a daily job.
        expr: >-
          absent(time() - max(max_over_time(ml_cluster_job_last_success_timestamp_seconds{job="shop",job_name="report"}[25h])) < 25 * 3600)
          and on () count(up{job="shop"} offset 25h)
        for: 5m
        annotations:
          summary: The job "report" has not succeeded for 25 hours.
      - alert: JobRunLost
        # increase() does not see the first value of a series.
        expr: >-
          increase(ml_cluster_job_lost_total{job="shop"}[15m]) > 0
          or (ml_cluster_job_lost_total{job="shop"} > 0 unless ml_cluster_job_lost_total offset 15m)
        annotations:
          summary: A run of {{ $labels.job_name }} was lost. The replica's log says why.
      - alert: SharedStateNearlyFull
        # If the rest of the program fills the heap, writes are refused from 67.5 % of the default budget on.
        expr: ml_cluster_memory_bytes{job="shop",kind="kept"} > ignoring (kind) 0.65 * ml_cluster_memory_max_bytes{job="shop"}
        for: 5m
        annotations:
          summary: The maps of {{ $labels.instance }} will soon refuse writes. Delete items, or raise the heap limit.
      - alert: ClocksDisagree
        expr: max by (job, member) (abs(ml_cluster_clock_skew_seconds{job="shop"})) > 5
        for: 5m
        annotations:
          summary: The clock of {{ $labels.member }} differs from that of another replica. Check NTP.
      - alert: MapsAreNotSaved
        expr: ml_cluster_persist_up{job="shop"} == 0 or ml_cluster_persist_lag_seconds{job="shop"} > 10
        for: 1m
        annotations:
          summary: The store of maps fails or lags at {{ $labels.instance }}, so logins can fail. Its /ready says why.
