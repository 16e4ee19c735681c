# Stands in for Pyroscope: three ingesters that run dskit, each with the route that shows its running configuration.
apiVersion: v1
kind: Service
metadata: { name: pyroscope-memberlist }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: pyroscope }
  ports:
    - { name: gossip, port: 7946 }
---
apiVersion: v1
kind: Service
metadata: { name: pyroscope }
spec:
  selector: { app: pyroscope }
  ports:
    - { name: http, port: 4040 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: pyroscope }
spec:
  serviceName: pyroscope-memberlist
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: pyroscope }
  template:
    metadata:
      labels: { app: pyroscope }
    spec:
      terminationGracePeriodSeconds: 1
      securityContext:
        runAsNonRoot: true
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: ingester
          image: product:1
          command:
            - peer
            - -memberlist.join=dns+pyroscope-memberlist:7946
            - -memberlist.cluster-label=profiles
            - -memberlist.advertise-addr=$(POD_IP)
            - -memberlist.rejoin-interval=5s
            - -memberlist.abort-if-join-fails=false
            - -ring.instance-id=$(POD_NAME)
            - -ring.instance-addr=$(POD_IP)
          env:
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
          securityContext: &restricted
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
        - name: config
          image: product:1
          command:
            - node
            - --eval
            - http.createServer((_, response) => response.end(process.env.CONFIG)).listen(4040)
          env:
            - name: CONFIG
              value: |
                pyroscopedb: { data_path: ./data }
                memberlist:
                  cluster_label: profiles
                  join_members: [dns+pyroscope-memberlist:7946]
          readinessProbe:
            tcpSocket: { port: 4040 }
            periodSeconds: 1
          securityContext: *restricted
