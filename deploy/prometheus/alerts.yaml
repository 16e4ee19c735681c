# Alerts for ml-server. Each has its section in docs/guides/runbooks.md: put the address of your copy into runbook_url.
# They expect one scrape job for each cluster, named ml-server or ml-server-<cluster>. Metrics that start with pyroscope_
# have the prefix of -metrics.namespace. interop/processes/alerts.interop.ts tests the rules with promtool.
# For programs that use only the packages, load workers.yaml.
groups:
  - name: ml-server
    rules:
      # The verdict alerts take the best view: a node that is cut off, or has a wrong clock, sees failures that are not there.
      # A verdict that rests on assumed settings has no series, unless no setting could change it.
      # They fire once a path has failed for over one of the last three minutes, and end 90 s after its last failure. So a crash
      # loop, which would reset a `for`, pages once. ALERTS stands in for `keep_firing_for`, which older rulers refuse.
      - alert: MlWritesFail
        expr: |
          last_over_time((min by (job, name) (
            ml_product_failing_ratio{path="writes"} unless on (job, instance) (ml_cluster_isolated == 1 or ml_product_unreachable == 1)
          ) > 0)[90s:15s])
          and on (job) (ALERTS{alertname="MlWritesFail"} or count_over_time(group by (job) (min by (job, name) (
            ml_product_failing_ratio{path="writes"} unless on (job, instance) (ml_cluster_isolated == 1 or ml_product_unreachable == 1)
          ) > 0)[3m:15s]) > 4)
        labels:
          severity: critical
        annotations:
          summary: "{{ $value | humanizePercentage }} of the writes fail, because of the ring {{ $labels.name }}"
          runbook_url: docs/guides/runbooks.md#mlwritesfail

      - alert: MlQueriesFail
        expr: |
          last_over_time((min by (job, name) (
            ml_product_failing_ratio{path="queries"} unless on (job, instance) (ml_cluster_isolated == 1 or ml_product_unreachable == 1)
          ) == 1)[90s:15s])
          and on (job) (ALERTS{alertname="MlQueriesFail"} or count_over_time(group by (job) (min by (job, name) (
            ml_product_failing_ratio{path="queries"} unless on (job, instance) (ml_cluster_isolated == 1 or ml_product_unreachable == 1)
          ) == 1)[3m:15s]) > 4)
        labels:
          severity: critical
        annotations:
          summary: "Queries fail, because too few instances of {{ $labels.name }} can answer"
          runbook_url: docs/guides/runbooks.md#mlqueriesfail

      # Each instance has its own series, so a long rollout that makes progress does not fire.
      - alert: MlRolloutStuck
        expr: |
          group by (job, name, id) (
            ml_ring_instance_restarting unless on (job, instance) (ml_cluster_isolated == 1 or ml_ring_scaled_to_zero == 1)
          )
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.id }} has not returned to the ring {{ $labels.name }} for 15 minutes"
          runbook_url: docs/guides/runbooks.md#mlrolloutstuck

      # A ring that has had no spare instance all day, as with replication factor 1, is built that way.
      - alert: MlNoSpareInstance
        expr: |
          max by (job, name) (ml_ring_spare_instances and ml_ring_main unless ml_ring_settings_assumed == 1) == 0
            and max by (job, name) (max_over_time(ml_ring_spare_instances[1d])) > 0
            unless on (job) ml_ring_scaled_to_zero == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The ring {{ $labels.name }} cannot lose another instance"
          runbook_url: docs/guides/runbooks.md#mlnospareinstance

      - alert: MlVerdictUnknown
        expr: |
          (
            group by (job, name) (ml_ring_main unless on (job, instance) ml_ring_scaled_to_zero == 1)
            unless group by (job, name) (ml_ring_settings_assumed == 0)
          )
            or min by (job, name) (ml_product_unchecked) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "No node can tell whether requests to {{ $labels.name }} work"
          runbook_url: docs/guides/runbooks.md#mlverdictunknown

      - alert: MlNodeDown
        expr: up{job=~"ml-server.*"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          runbook_url: docs/guides/runbooks.md#mlnodedown

      # A pod that is deleted or cannot be scheduled has no `up` series, and its verdict alerts resolve as if all were well.
      - alert: MlNoVerdict
        expr: |
          (group by (job) (last_over_time(ml_ring_main[1d])) unless group by (job) (ml_ring_main))
            or absent_over_time(ml_ring_main[1d])
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "No ml-server reports{{ with $labels.job }} for {{ . }}{{ end }}, so the alerts on writes and queries cannot fire"
          runbook_url: docs/guides/runbooks.md#mlnoverdict

      # An observer that no member of its product answers cannot tell an outage from a firewall, so this alert takes over from
      # those on writes and queries. It lasts through the starts of a crash loop. Any other node must be alone for two minutes.
      # An observer stays quiet while another of its job sees the product. Only observers of a product have ml_product_unchecked.
      - alert: MlNodeIsolated
        expr: |
          (
            max_over_time((
              ml_product_unreachable == 1 unless on (job) (ml_product_unreachable == 0 and on (job, instance) ml_product_unchecked)
            )[90s:15s])
            and on (job, instance) (ALERTS{alertname="MlNodeIsolated"} or count_over_time((
              ml_product_unreachable == 1 unless on (job) (ml_product_unreachable == 0 and on (job, instance) ml_product_unchecked)
            )[3m:15s]) > 4)
          ) or (
            ml_cluster_isolated == 1 and ml_cluster_isolated offset 2m == 1 and min_over_time(ml_cluster_isolated[2m]) == 1
            unless on (job, instance) (ml_product_unchecked and on (job) max_over_time((
              ml_product_unreachable + ml_cluster_isolated == 0 and on (job, instance) ml_product_unchecked
            )[90s:15s]))
            unless on (job, instance) ml_ring_scaled_to_zero == 1
          )
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has lost its cluster. Either it is cut off, or all others are down: for an observer, the whole product"
          runbook_url: docs/guides/runbooks.md#mlnodeisolated

      # Every node that answers Prometheus must be known to each of the others. A node alone has its own alert.
      - alert: MlClusterSplit
        expr: |
          min by (job) ({__name__=~".*memberlist_client_cluster_members_count", job=~"ml-server.*"} unless on (job, instance) ml_cluster_isolated == 1)
            < count by (job) (ml_cluster_isolated == 0)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "A node of {{ $labels.job }} sees only {{ $value }} members, but more of them run"
          runbook_url: docs/guides/runbooks.md#mlclustersplit

      # Two clusters that have merged, or a node that Prometheus does not know. Members of other programs do not count.
      - alert: MlClusterTooLarge
        expr: |
          max by (job) (ml_cluster_servers{job=~"ml-server.*"}) > count by (job) (up{job=~"ml-server.*"})
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has {{ $value }} members, more than Prometheus knows"
          runbook_url: docs/guides/runbooks.md#mlclustertoolarge

      - alert: MlRingInstanceUnhealthy
        expr: max by (job, name) (pyroscope_ring_members{job=~"ml-server.*", state="Unhealthy"} or ml_ring_crashed_instances) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} instances of the ring {{ $labels.name }} send no heartbeats"
          runbook_url: docs/guides/runbooks.md#mlringinstanceunhealthy

      - alert: MlClockAhead
        expr: max by (job, name) (ml_ring_heartbeats_ahead) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} instances of the ring {{ $labels.name }} have a clock more than an hour ahead"
          runbook_url: docs/guides/runbooks.md#mlclockahead

      - alert: MlCertificateExpires
        expr: ml_tcp_transport_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"
          runbook_url: docs/guides/runbooks.md#mlcertificateexpires

      - alert: MlCertificateNotReloaded
        expr: increase(ml_tcp_transport_tls_reload_errors_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot use its changed TLS files"
          runbook_url: docs/guides/runbooks.md#mlcertificatenotreloaded

      - alert: MlDnsFails
        # A name that does not exist is no failure, but has no results. They are stale on a node that has stopped its lookups.
        expr: >-
          group without (addr) (
            increase(pyroscope_dns_failures_total{job=~"ml-server.*"}[5m]) > 0
            or pyroscope_dns_provider_results{job=~"ml-server.*"} == 0
              and ignoring (addr) increase(pyroscope_dns_lookups_total[5m]) > 0
          )
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot look up the names of -memberlist.join"
          runbook_url: docs/guides/runbooks.md#mldnsfails

      - alert: MlNameConflict
        expr: increase(ml_gossip_name_conflicts_total[10m]) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} hears two members with one name"
          runbook_url: docs/guides/runbooks.md#mlnameconflict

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

      # A 401 or 403 is left out, because a console asks before it has its token. So is a 503, the restart gate's "wait".
      - alert: MlRequestsRefused
        expr: |
          sum by (job, instance, route, status_code) (
            rate(ml_http_request_duration_seconds_count{status_code=~"413|429|500|507"}[5m])
          ) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} keeps answering {{ $labels.route }} with status {{ $labels.status_code }}"
          runbook_url: docs/guides/runbooks.md#mlrequestsrefused

      # A node that sees nobody misses all answers. It has its own alert.
      - alert: MlNodeSlow
        # A node that is isolated only now and then would otherwise raise neither alert.
        expr: ml_memberlist_health_score >= 3 unless on (job, instance) min_over_time(ml_cluster_isolated[5m]) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} misses answers of other members"
          runbook_url: docs/guides/runbooks.md#mlnodeslow
