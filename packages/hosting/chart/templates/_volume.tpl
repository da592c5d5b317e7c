{{/* A volume that outlives the release. */}}
{{- define "rackbond.volume" }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ .name | quote }}
  annotations: { helm.sh/resource-policy: keep }
spec:
  accessModes: [{{ .mode }}]
  {{- with .storageClass | default .root.Values.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources: { requests: { storage: {{ quote .size }} } }
{{- end }}
