# kubectl create secret generic consumers --from-literal=CLUSTER_SECRET=$(openssl rand -hex 32) --from-literal=REDIS_URL=redis://…
apiVersion: v1
kind: Service
metadata:
  name: consumers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: consumers }
  ports: [{ name: gossip, port: 7946 }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: consumers
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: consumers }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: consumers
spec:
  replicas: 3
  strategy:
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  selector:
    matchLabels: { app: consumers }
  template:
    metadata:
      labels: { app: consumers }
    spec:
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: consumers }
      containers:
        - name: consumer
          image: consumer:1
          env:
            - { name: HOST, value: 0.0.0.0 }
            - { name: PORT, value: "8080" }
            - { name: JOIN, value: "dns+consumers:7946" }
          envFrom:
            - secretRef: { name: consumers }
          readinessProbe:
            httpGet: { port: 8080 }
            periodSeconds: 2
          resources:
            requests: { cpu: 50m, memory: 128Mi }
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
            seccompProfile: { type: RuntimeDefault }
