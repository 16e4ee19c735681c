# Keeps the JSON values when all pods are deleted. It needs a default storage class. ../Kustomization applies it.
# Kubernetes refuses new claims on an existing StatefulSet: see "Keep the values" in docs/guides/operate.md.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ml-server
spec:
  template:
    spec:
      securityContext:
        # A new volume belongs to root, and the server could not write to it.
        fsGroup: 1000
      volumes:
        - name: data
          $patch: delete
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests:
            storage: 1Gi
