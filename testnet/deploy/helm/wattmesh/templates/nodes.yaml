{{- $counts := include "wattmesh.counts" . | fromJson }}
{{- $homes := mul $counts.needed $counts.perPod }}
{{- $mostHomes := mul $counts.needed $counts.mostPerPod }}
{{- /* Every pod's first start runs the warm-up of all homes, and a miner serves its share of them. */}}
{{- $size := dict "cpu" (add 65 (div $homes 10)) "memory" (add 192 (div $homes 4)) "limit" (add 512 $mostHomes) }}
{{- include "wattmesh.nodes" (dict "root" . "role" "miner" "first" 0 "count" $counts.miners "values" .Values.miners "size" $size) }}
{{- if $counts.pods }}
{{- $size = dict "cpu" (add 45 (mul 3 $counts.perPod)) "memory" (add 150 (mul 10 $counts.perPod)) "limit" (add 480 (mul 32 $counts.mostPerPod) (div $mostHomes 2)) }}
---
{{ include "wattmesh.nodes" (dict "root" . "role" "prosumer" "first" $counts.miners "count" $counts.pods "values" .Values.prosumers "size" $size) }}
{{- end }}
