{{- range $name, $port := dict "p2p" 4001 "mqtt" 1883 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $.Release.Name }}-{{ $name }}
  labels: {{ include "member.labels" $ }}
spec:
  type: {{ get $.Values.services $name }}
  # Readiness needs peers, and readings must arrive while the node syncs.
  publishNotReadyAddresses: true
  selector: {{ include "member.labels" $ }}
  ports:
    - { name: {{ $name }}, port: {{ $port }}, targetPort: {{ $name }} }
{{- end }}
