{{- if .Values.objects.enabled }}
{{- if .Values.archive.url }}{{ fail "set either objects.enabled or archive.url" }}{{ end }}
{{- include "rackbond.volume" (dict "root" $ "name" "rackbond-objects-data" "mode" "ReadWriteOncePod" "size" .Values.objects.dataSize) }}
---
apiVersion: v1
kind: Service
metadata:
  name: rackbond-objects
spec:
  selector: { app.kubernetes.io/instance: rackbond-objects }
  ports: [{ name: s3, port: 8333 }]
---
# The S3 server also listens for gRPC, which no other pod may reach.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: rackbond-objects
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/instance: rackbond-objects }
  ingress: [{ ports: [{ port: 8333 }] }]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: rackbond-objects
spec:
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: { app.kubernetes.io/instance: rackbond-objects }
  template:
    metadata:
      labels: { app.kubernetes.io/name: rackbond-objects, app.kubernetes.io/instance: rackbond-objects }
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: objects
          image: {{ quote .Values.objects.image }}
          # Master, volumes and filer ask for no key, so they stay on loopback.
          # Each bucket takes seven volumes at once, and by default SeaweedFS has eight in all.
          args:
            - server
            - -dir=/data
            - -ip=127.0.0.1
            - -ip.bind=127.0.0.1
            - -master.telemetry=false
            - -volume.max=10000
            - -master.volumeSizeLimitMB=1024
            - -master.volumePreallocate=false
            - -s3
            - -s3.ip.bind=0.0.0.0
            - -s3.port.iceberg=0
            - -s3.config=/etc/objects/s3.json
          resources: {{ toJson .Values.objects.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          ports: [{ name: s3, containerPort: 8333 }]
          readinessProbe: { tcpSocket: { port: s3 } }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: secret, mountPath: /etc/objects, readOnly: true }
      volumes:
        - { name: data, persistentVolumeClaim: { claimName: rackbond-objects-data } }
        - name: secret
          secret:
            secretName: {{ quote .Values.objects.secret }}
            defaultMode: 288 # 0440
            items: [{ key: s3.json, path: s3.json }]
{{- end }}
