# Scrapes the pods of deploy/kubernetes in all namespaces. Add the entry to the scrape_configs of your Prometheus.
# Each cluster gets a job of its own, as alerts.yaml expects: ml-server-<namespace>-server or ml-server-<namespace>-observer.
scrape_configs:
  - job_name: ml-server
    scrape_interval: 15s
    kubernetes_sd_configs:
      - role: pod
        selectors:
          - role: pod
            label: app.kubernetes.io/name in (ml-server, ml-observer)
    relabel_configs:
      - source_labels: [__meta_kubernetes_pod_container_port_name]
        regex: http
        action: keep
      - source_labels:
          [__meta_kubernetes_namespace, __meta_kubernetes_pod_label_app_kubernetes_io_name]
        regex: (.+);ml-(.+)
        replacement: ml-server-$1-$2
        target_label: job
      - source_labels: [__meta_kubernetes_pod_name]
        target_label: instance
