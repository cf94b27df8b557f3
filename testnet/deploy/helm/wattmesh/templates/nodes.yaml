{{- $counts := include "wattmesh.counts" . | fromJson }}
{{- $miner := dict "root" . "role" "miner" "first" 0 "count" $counts.miners "values" .Values.miners "resources" .Values.miners.resources }}
{{- include "wattmesh.nodes" $miner }}
{{- if $counts.pods }}
{{- $requests := dict "cpu" (printf "%dm" (add 45 (mul 3 $counts.perPod))) "memory" (printf "%dMi" (add 150 (mul 10 $counts.perPod))) }}
{{- $sized := dict "requests" $requests "limits" (dict "memory" (printf "%dMi" (add 480 (mul 32 $counts.perPod)))) }}
{{- $resources := mergeOverwrite $sized (.Values.prosumers.resources | default dict) }}
---
{{ include "wattmesh.nodes" (dict "root" . "role" "prosumer" "first" $counts.miners "count" $counts.pods "values" .Values.prosumers "resources" $resources) }}
{{- end }}
