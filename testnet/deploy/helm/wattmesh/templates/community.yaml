{{- $c := .Values.community }}
{{- $name := printf "%s-chain" .Release.Name }}
{{- $counts := include "wattmesh.counts" . | fromJson }}
{{- $chain := dict "genesisTime" (include "wattmesh.genesisTime" .) "seed" (include "wattmesh.seed" .) "nodesPerProcess" (toString $counts.perPod) }}
{{- $options := include "wattmesh.options" . | fromYaml }}
{{- range $options.values }}
{{- if .isStored }}{{ $_ := set $chain .key (ternary "" (toString (index $c .key)) (kindIs "invalid" (index $c .key))) }}{{ end }}
{{- end }}
{{- $_ := set $chain "preset" ($c.preset | default (ternary "" "demo" $counts.isFromFile)) }}
{{- range append $options.files (dict "key" "priceOptions" "file" "") }}
{{- /* An edited plug-in is applied, but its presence is part of the chain. */}}
{{- $mark := ternary "set" (index $c .key | toJson | sha256sum | trunc 12) (hasSuffix ".mjs" .file) }}
{{- $_ := set $chain .key (ternary "" $mark (empty (index $c .key))) }}
{{- end }}
{{- $_ := set $chain "dataFiles" (ternary "" ($c.dataFiles | default dict | toJson | sha256sum | trunc 12) (empty $c.file)) }}

{{- /* The pods would refuse another chain too, but only after Helm has reported success. */}}
{{- if lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-miner-0" .Release.Name) }}
{{- $recorded := dig "data" dict (lookup "v1" "ConfigMap" .Release.Namespace $name) }}
{{- if and (not $recorded) (gt (int $counts.perPod) 1) }}
{{- fail "the release's volumes are from chart 0.2.0 or earlier, and hold one node each. Set prosumers.count to their number (2 by default), and leave out community.nodesPerProcess" }}
{{- end }}
{{- $changes := list }}
{{- range $key, $value := $recorded }}
{{- if ne $value (get $chain $key) }}{{ $changes = append $changes (printf "community.%s (%q, not %q)" $key $value (get $chain $key)) }}{{ end }}
{{- end }}
{{- if $changes }}
{{- fail (printf "the release's volumes hold a chain with another %s. To continue it, use those values; if the pods refused them, first delete the ConfigMap %s. For a new chain, uninstall the release and run: kubectl -n %s delete pvc -l app.kubernetes.io/instance=%s" (join ", " $changes) $name .Release.Namespace .Release.Name) }}
{{- end }}
{{- end }}
# What the volumes were created with. Like them, it outlives the release.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels:
    {{- include "wattmesh.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  {{- toYaml $chain | nindent 2 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-files
  labels:
    {{- include "wattmesh.labels" . | nindent 4 }}
data: {{ include "wattmesh.files" . }}
