{{ include "wattmesh.nodes" (dict "root" . "role" "miner" "first" 0 "values" .Values.miners) }}
{{- if gt (int .Values.prosumers.count) 0 }}
---
{{ include "wattmesh.nodes" (dict "root" . "role" "prosumer" "first" .Values.miners.count "values" .Values.prosumers) }}
{{- end }}
