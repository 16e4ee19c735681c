# A swarm of simulated clusters as an Indexed Job: each pod runs every eighth seed, and fails when one of them does.
# Set --first-seed for other seeds. A failed pod's log holds the seeds and the commands to replay them.
apiVersion: batch/v1
kind: Job
metadata:
  name: ml-sim-swarm
  labels:
    app.kubernetes.io/name: ml-sim
    app.kubernetes.io/component: swarm
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 8
  backoffLimitPerIndex: 0
  maxFailedIndexes: 8
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels:
        app.kubernetes.io/name: ml-sim
        app.kubernetes.io/component: swarm
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: swarm
          # Built from deploy/Dockerfile with --target sim. Put your registry in front.
          image: ml-sim:0.12.0
          # $(JOB_COMPLETION_INDEX) is set by Kubernetes, from 0.
          args:
            - swarm
            - --seeds=10000
            - --first-seed=0
            - --shard=$(JOB_COMPLETION_INDEX)/8
            - --workers=1
          resources:
            requests:
              cpu: "1"
              memory: 512Mi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
