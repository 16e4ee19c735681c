rule_files:
  - ../../../examples/service/deploy/alerts.yaml
tests:
  - name: a replica that is alone while two are up
    interval: 1m
    input_series:
      - series: up{job="shop",instance="a"}
        values: 1x20
      - series: up{job="shop",instance="b"}
        values: 1x20
      - series: memberlist_client_cluster_members_count{job="shop",instance="a"}
        values: 2x9 1x10
    alert_rule_test:
      - eval_time: 9m
        alertname: ClusterSplit
      - eval_time: 15m
        alertname: ClusterSplit
        exp_alerts:
          - exp_labels: { job: shop }
            exp_annotations:
              summary: A replica sees fewer members than are running. Its /ready says why.
  - name: the replica of the last success is replaced, and no other runs the job
    interval: 1m
    input_series:
      - series: up{job="shop",instance="a"}
        values: 1x2000
      - series: ml_cluster_job_last_success_timestamp_seconds{job="shop",job_name="report",instance="gone"}
        values: _x120 7200x10 stale
    alert_rule_test:
      - eval_time: 1h
        alertname: JobHasNotRun
      - eval_time: 26h
        alertname: JobHasNotRun
      - eval_time: 28h
        alertname: JobHasNotRun
        exp_alerts:
          - exp_annotations:
              summary: The job "report" has not succeeded for 25 hours.
  - name: the first lost run creates the series
    interval: 1m
    input_series:
      - series: ml_cluster_job_lost_total{job="shop",job_name="report"}
        values: _x20 1x40
    alert_rule_test:
      - eval_time: 22m
        alertname: JobRunLost
        exp_alerts:
          - exp_labels: { job: shop, job_name: report }
            exp_annotations:
              summary: A run of report was lost. The replica's log says why.
      - eval_time: 40m
        alertname: JobRunLost
