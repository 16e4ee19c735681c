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
        expr: increase(ml_cluster_job_lost_total{job="shop"}[15m]) > 0
        annotations:
          summary: A run of {{ $labels.job_name }} was lost. The replica's log says why.
