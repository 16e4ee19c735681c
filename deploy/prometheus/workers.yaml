# Alerts for programs that use the packages, with or without an ml-server. Each has its section in docs/guides/runbooks.md:
# put the address of your copy into runbook_url. They expect one scrape job for each cluster, of any name, and metrics without
# a prefix. Only an ml-server has ml_build_info. interop/processes/worker-alerts.interop.ts tests the rules with promtool.
groups:
  - name: ml-workers
    rules:
      # No worker reports, or none is left in the ring, or tasks fail three quarters of the time: each retry counts as running.
      - alert: MlNoTaskRuns
        expr: |
          (group by (job, name) (last_over_time(ml_ring_tasks[1d])) unless group by (job, name) (ml_ring_tasks))
            or (max by (job, name) (ring_members{state="ACTIVE"}) == 0 and on (job, name) ml_ring_tasks)
            or (
              sum by (job, name) (avg_over_time(ml_ring_tasks{state="failing"}[2m]))
              > 3 * sum by (job, name) (avg_over_time(ml_ring_tasks{state=~"running|returned"}[2m]))
            )
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Hardly any task of the ring {{ $labels.name }} runs"
          runbook_url: docs/guides/runbooks.md#mlnotaskruns

      # Each worker has its own series, so a long rollout that makes progress does not fire.
      - alert: MlKeysWithoutTask
        expr: sum by (job, instance, name) (ml_ring_tasks{state=~"unserved|waiting"}) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} keys of {{ $labels.instance }} in the ring {{ $labels.name }} have no task"
          runbook_url: docs/guides/runbooks.md#mlkeyswithouttask

      # A task that runs for a while before each failure is rarely scraped in the state "failing".
      - alert: MlTasksFail
        expr: |
          sum by (job, name) (ml_ring_tasks{state="failing"}) > 0
            or sum by (job, name) (increase(ml_ring_task_failures_total[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Tasks of the ring {{ $labels.name }} keep failing"
          runbook_url: docs/guides/runbooks.md#mltasksfail

      # The last worker of a scale-down has no peers either, and is not lost.
      - alert: MlWorkerNotJoined
        expr: |
          group by (job, instance) (
            ml_join_state{state="unknown"} == 1 or ml_cluster_isolated == 1 and on (job) count by (job) (ml_cluster_isolated) > 1
          ) unless on (job, instance) ml_build_info
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has not joined its cluster, or has lost it"
          runbook_url: docs/guides/runbooks.md#mlworkernotjoined

      # Every worker that answers Prometheus must be known to each of the others. A worker alone has its own alert.
      - alert: MlWorkersSplit
        expr: |
          min by (job) (memberlist_client_cluster_members_count > 1 unless on (job, instance) ml_build_info)
            < count by (job) (memberlist_client_cluster_members_count > 1)
            or count by (job) (ml_join_state{state="alone"} == 1 unless on (job, instance) ml_build_info)
              and count by (job) (ml_join_state{state!="unknown"} == 1) > 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The workers of {{ $labels.job }} form several clusters"
          runbook_url: docs/guides/runbooks.md#mlworkerssplit

      # A worker may open its port only when it has joined.
      - alert: MlWorkerDown
        expr: |
          up == 0 and on (job) (last_over_time(ml_cluster_isolated[1d]) unless on (job) last_over_time(ml_build_info[1d]))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          runbook_url: docs/guides/runbooks.md#mlworkerdown

      # The remaining rules are also in alerts.yaml. They are the same there, so Alertmanager sends each alert once.
      - alert: MlStoreHalfFull
        # Members of older releases have only the fill ratio.
        expr: ml_kv_limit_used_ratio >= 0.5 or on (job, instance) ml_kv_store_fill_ratio >= 0.5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The store of {{ $labels.instance }} is at least half full{{ with $labels.limit }}: {{ . }}{{ end }}"
          runbook_url: docs/guides/runbooks.md#mlstorehalffull

      - alert: MlStoreFull
        # A store can refuse its own writes from this ratio on: rings have a reserve, and the ratio can be a sixteenth too low.
        # The series of rejections appears only with the first one, which increase() does not see.
        expr: >-
          ml_kv_limit_used_ratio >= 0.875
          or on (job, instance) ml_kv_store_fill_ratio >= 0.875
          or on (job, instance) increase(ml_kv_rejected_pairs_total{reason="too_many_keys"}[10m]) > 0
          or on (job, instance) (
            ml_kv_rejected_pairs_total{reason="too_many_keys"} > 0 unless ml_kv_rejected_pairs_total offset 10m
          )
        labels:
          severity: critical
        annotations:
          summary: "The store of {{ $labels.instance }} is full, or nearly so{{ with $labels.limit }}: {{ . }}{{ end }}"
          runbook_url: docs/guides/runbooks.md#mlstorefull

      - alert: MlValuesNotSaved
        # A failed save is retried each second, so a lasting fault keeps the counter rising.
        expr: increase(ml_kv_values_save_failures_total[3m]) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot save its values file"
          runbook_url: docs/guides/runbooks.md#mlvaluesnotsaved
