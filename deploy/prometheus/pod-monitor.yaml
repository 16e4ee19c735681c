# As scrape.yaml, for the Prometheus Operator. Add the labels that your Prometheus selects its PodMonitors by.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: ml-server
spec:
  selector:
    matchExpressions:
      - { key: app.kubernetes.io/name, operator: In, values: [ml-server, ml-observer] }
  podMetricsEndpoints:
    - port: http
      interval: 15s
      relabelings:
        - sourceLabels:
            [__meta_kubernetes_namespace, __meta_kubernetes_pod_label_app_kubernetes_io_name]
          regex: (.+);ml-(.+)
          replacement: ml-server-$1-$2
          targetLabel: job
        - sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
