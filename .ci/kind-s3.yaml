# The object store of the backup scenarios on kind. Each folder in /data is a bucket.
apiVersion: v1
kind: Service
metadata: { name: s3, namespace: object-store }
spec:
  selector: { app.kubernetes.io/name: s3 }
  ports: [{ port: 443, targetPort: 7070 }]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: s3, namespace: object-store }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 5Gi } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: s3, namespace: object-store }
spec:
  selector: { matchLabels: { app.kubernetes.io/name: s3 } }
  template:
    metadata: { labels: { app.kubernetes.io/name: s3 } }
    spec:
      containers:
        - name: s3
          image: docker.io/versity/versitygw:v1.8.0
          args: [--access, $(AWS_ACCESS_KEY_ID), --secret, $(AWS_SECRET_ACCESS_KEY), --cert, /tls/tls.crt, --key, /tls/tls.key, posix, /data]
          envFrom: [{ secretRef: { name: s3-credentials } }]
          readinessProbe: { tcpSocket: { port: 7070 } }
          volumeMounts: [{ name: bucket, mountPath: /data/backups }, { name: tls, mountPath: /tls }]
      volumes:
        - { name: bucket, persistentVolumeClaim: { claimName: s3 } }
        - { name: tls, secret: { secretName: s3-tls } }
