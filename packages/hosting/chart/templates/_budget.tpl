{{/* Lets the draining of nodes take down only so many pods of these programs at once. */}}
{{- define "rackbond.budget" }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ first .names | quote }}
spec:
  maxUnavailable: {{ .count }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchExpressions: [{ key: app.kubernetes.io/instance, operator: In, values: {{ toJson .names }} }]
{{- end }}
