{{- if .Values.metrics.serviceMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "wattmesh.labels" . | nindent 4 }}
spec:
  # The dashboard counts nodes by job.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{- include "wattmesh.selector" . | nindent 6 }}
      app.kubernetes.io/component: rpc
  endpoints:
    - port: rpc
      path: /metrics
      interval: {{ .Values.metrics.interval }}
      relabelings:
        - { sourceLabels: [__meta_kubernetes_pod_name], targetLabel: node }
{{- end }}
