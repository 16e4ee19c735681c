# CoreDNS with the 30 s TTL and cache that kubeadm configures. The API server allows every service account everything.
apiVersion: v1
kind: ConfigMap
metadata: { name: coredns, namespace: kube-system }
data:
  Corefile: |
    . {
      ready
      cache 30
      kubernetes cluster.test {
        ttl 30
      }
      loadbalance
    }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: coredns, namespace: kube-system }
spec:
  selector:
    matchLabels: { k8s-app: kube-dns }
  template:
    metadata:
      labels: { k8s-app: kube-dns }
    spec:
      dnsPolicy: Default
      volumes:
        - { name: corefile, configMap: { name: coredns } }
      containers:
        - name: coredns
          image: coredns:1
          args: [-conf=/etc/coredns/Corefile]
          volumeMounts:
            - { name: corefile, mountPath: /etc/coredns }
          resources:
            requests: { cpu: 100m }
          readinessProbe:
            httpGet: { port: 8181, path: /ready }
            periodSeconds: 1
            timeoutSeconds: 10
---
apiVersion: v1
kind: Service
metadata: { name: kube-dns, namespace: kube-system }
spec:
  clusterIP: 10.96.0.10
  selector: { k8s-app: kube-dns }
  ports:
    - { name: dns, port: 53, protocol: UDP }
    - { name: dns-tcp, port: 53, protocol: TCP }
