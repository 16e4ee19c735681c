# Exports the values and counters of ml-server.yaml every six hours. restore.yaml reads such a backup.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: ml-server-backups
  labels: { app.kubernetes.io/name: ml-server-backup }
spec:
  accessModes: ["ReadWriteOnce"]
  resources:
    requests:
      storage: 2Gi
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: ml-server-backup
  labels: { app.kubernetes.io/name: ml-server-backup }
spec:
  schedule: "17 */6 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A job that hangs would block all later ones.
      activeDeadlineSeconds: 1800
      template:
        metadata:
          # Not the label of the servers, whose Services would send requests here.
          labels: { app.kubernetes.io/name: ml-server-backup }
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
            - name: backup
              # Built from deploy/Dockerfile. Put your registry in front.
              image: ml-server:0.12.0
              workingDir: /backups
              command: [tini, "-g", "--", sh, "-ec"]
              args:
                - |
                  # Only a complete export gets a name that restore.yaml looks for.
                  ml-server kv export > partial
                  sync partial
                  mv partial "$(date -u +%Y%m%dT%H%M%SZ).json"
                  sync .
                  ls -r -- *.json | tail -n +"$((KEPT + 1))" | xargs -r rm --
                  ls -l -- *.json
              env:
                # How many backups stay: those of two weeks.
                - { name: KEPT, value: "56" }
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
