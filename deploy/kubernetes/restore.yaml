# Imports a backup of backup.yaml into the running servers: kubectl create --filename restore.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: ml-server-restore
  labels: { app.kubernetes.io/name: ml-server-restore }
spec:
  backoffLimit: 2
  template:
    metadata:
      # Not the label of the servers, whose Services would send requests here.
      labels: { app.kubernetes.io/name: ml-server-restore }
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        # Remove this line if your platform assigns the group.
        fsGroup: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: restore
          # Built from deploy/Dockerfile. Put your registry in front.
          image: ml-server:0.12.0
          workingDir: /backups
          command: [tini, "-g", "--", sh, "-ec"]
          args:
            - |
              ls -l -- *.json
              file=${BACKUP:-$(ls -- *.json | tail -n 1)}
              echo "restoring $file"
              ml-server kv import "$file"
          env:
            # A name from the log of a backup job. Empty: the newest.
            - { name: BACKUP, value: "" }
            - { name: ML_SERVER_URL, value: "http://ml-server:4040" }
            - { name: ML_SERVER_TOKEN_FILE, value: /etc/ml-server/token }
          resources:
            requests: { cpu: 50m, memory: 128Mi }
            limits: { memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            - { name: backups, mountPath: /backups }
            - { name: token, mountPath: /etc/ml-server, readOnly: true }
      volumes:
        - name: backups
          persistentVolumeClaim: { claimName: ml-server-backups }
        - name: token
          secret:
            secretName: ml-server
            items: [{ key: token, path: token }]
