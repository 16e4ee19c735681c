# kubectl create secret generic shop \
#   --from-literal=CLUSTER_SECRET=$(openssl rand -hex 32) --from-literal=SESSION_SECRET=$(openssl rand -hex 32)
# Add DATABASE_URL=postgres://…, so that sessions outlive all pods.
apiVersion: v1
kind: Service
metadata:
  name: shop-gossip
spec:
  clusterIP: None
  # A pod gets ready by finding the others, so DNS has to list it before.
  publishNotReadyAddresses: true
  selector:
    app: shop
  ports:
    - name: gossip
      port: 7946
---
# Lists only the ready pods. A new pod waits while it cannot reach one of them, instead of starting an empty cluster.
# A pod on a lost node is not ready, so it blocks no start.
apiVersion: v1
kind: Service
metadata:
  name: shop-ready
spec:
  clusterIP: None
  selector:
    app: shop
  ports:
    - name: gossip
      port: 7946
---
apiVersion: v1
kind: Service
metadata:
  name: shop
spec:
  selector:
    app: shop
  ports:
    - name: http
      port: 80
      targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  replicas: 3
  # State lives in memory: a new pod must be ready before an old one goes.
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app: shop
  template:
    metadata:
      labels:
        app: shop
      # Behind the sidecar of a service mesh, a crashed pod looks hung. CLUSTER_SECRET encrypts this port instead.
      # Under strict mTLS, read docs/guides/service-mesh.md before you add these to a running Deployment.
      annotations:
        traffic.sidecar.istio.io/excludeInboundPorts: "7946"
        traffic.sidecar.istio.io/excludeOutboundPorts: "7946"
        config.linkerd.io/skip-inbound-ports: "7946"
        config.linkerd.io/skip-outbound-ports: "7946"
    spec:
      # 5 s of preStop, and up to 25 s of shutdown().
      terminationGracePeriodSeconds: 35
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      # State lives in memory, so one lost node must not take all pods.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: shop
      containers:
        - name: shop
          image: shop:1
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: JOIN
              value: dns+shop-gossip.$(NAMESPACE).svc:7946,dns+shop-ready.$(NAMESPACE).svc:7946
            # Each pod has an IP of its own, so only this tells which pods fail together.
            - name: CLUSTER_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
          envFrom:
            - secretRef:
                name: shop
          ports:
            - name: http
              containerPort: 3000
            - name: gossip
              containerPort: 7946
          readinessProbe:
            httpGet:
              path: /ready
              port: http
            periodSeconds: 2
            timeoutSeconds: 5
          # The port opens when the pod has found its cluster, which takes as long as a DNS outage lasts.
          startupProbe:
            tcpSocket:
              port: http
            periodSeconds: 1
            failureThreshold: 300
          # Liveness must not depend on the cluster, or a partition would restart every pod.
          # It uses HTTP, because the kernel of a hung process still accepts connections. A busy pod gets 10 s to answer.
          livenessProbe:
            httpGet:
              path: /live
              port: http
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 3
          # No CPU limit: it would slow the start down, and stall the requests of other pods that wait for this one.
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          lifecycle:
            # Load balancers learn of the termination only after it has begun.
            preStop:
              exec:
                command: [sleep, "5"]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: shop
