{{/*
The testnet's description and what follows from it. "helm upgrade --reuse-values" from an earlier chart leaves out the
newer values, so each of them may be missing.
*/}}

{{/* The files of the description as JSON, by name. Pods find them in /etc/wattmesh. */}}
{{- define "wattmesh.files" -}}
{{- $c := .Values.community }}
{{- $files := deepCopy ($c.dataFiles | default dict) }}
{{- range $option := (include "wattmesh.options" . | fromYaml).files }}
{{- with get $c $option.key }}{{ $_ := set $files $option.file . }}{{ end }}
{{- end }}
{{- toJson $files }}
{{- end }}

{{/* JSON: the number of miners and other pods, the pods needed for all homes, and the nodes in one of them. */}}
{{- define "wattmesh.counts" -}}
{{- $c := .Values.community }}
{{- $preset := get (include "wattmesh.options" . | fromYaml).presets ($c.preset | default "demo") }}
{{- $hasCount := not (kindIs "invalid" .Values.prosumers.count) }}
{{- $hasSize := not (kindIs "invalid" $c.prosumers) }}
{{- $isFromFile := not (empty (or $c.config $c.file)) }}
{{- $isLight := not (empty (or $hasSize $c.nodesPerProcess (and $preset.isLight (not $isFromFile)))) }}
{{- $perPod := int ($c.nodesPerProcess | default (ternary 20 1 (and $isLight (not $hasCount)))) }}
{{- /* A large community file packs its homes by itself, and the chart cannot read its size. */}}
{{- $mostPerPod := ternary 20 $perPod (and (not (empty $c.file)) (not $isLight)) }}
{{- $miners := int (.Values.miners.count | default 10) }}
{{- $pods := int .Values.prosumers.count }}
{{- $needed := $pods }}
{{- if $isFromFile }}
  {{- if not (and $hasCount .Values.miners.count) }}
  {{- fail "community.config and community.file need miners.count and prosumers.count: \"wattmesh testnet folder --all\" with the same options prints both" }}
  {{- end }}
{{- else }}
  {{- /* As light nodes, all of a preset's homes come on top of the miners. */}}
  {{- $homes := int $preset.homes }}
  {{- if not $isLight }}{{ $homes = max 0 (sub $homes $miners) }}{{ end }}
  {{- if $hasSize }}{{ $homes = int $c.prosumers }}{{ end }}
  {{- $needed = div (add $homes $perPod -1) $perPod }}
  {{- if not $hasCount }}{{ $pods = $needed }}{{ end }}
  {{- if or (gt $pods $needed) (and $c.steps (lt $pods $needed)) }}
  {{- fail (printf "prosumers.count is %d, but the community needs %d such pods: set it to null, and choose the size with community.prosumers" $pods $needed) }}
  {{- end }}
{{- end }}
{{- toJson (dict "miners" $miners "pods" $pods "needed" $needed "perPod" $perPod "mostPerPod" $mostPerPod "isLight" $isLight "isFromFile" $isFromFile) }}
{{- end }}

{{/* The genesis time: as given, else that of the running chain, else ahead by the margin. Computed once per render. */}}
{{- define "wattmesh.genesisTime" -}}
{{- $c := .Values.community }}
{{- if not $c.genesisTime }}
  {{- $recorded := dig "data" "genesisTime" "" (lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-chain" .Release.Name)) }}
  {{- if .Release.IsUpgrade }}
  {{- $_ := set $c "genesisTime" (required "set community.genesisTime to that of the running chain" $recorded) }}
  {{- else }}
  {{- $_ := set $c "genesisTime" (dateInZone "2006-01-02T15:04:05Z" (now | dateModify (printf "%ds" (int ($c.startDelaySeconds | default 300)))) "UTC") }}
  {{- end }}
{{- end }}
{{- $c.genesisTime }}
{{- end }}

{{/* The "testnet folder" command that all pods share: the same words give the same chain. */}}
{{- define "wattmesh.folder" -}}
{{- $c := .Values.community }}
{{- $counts := include "wattmesh.counts" . | fromJson }}
{{- $name := .Release.Name }}
{{- $space := .Release.Namespace }}
{{- $options := include "wattmesh.options" . | fromYaml }}
{{- if and $c.policy $c.policyFile }}{{ fail "set either community.policy or community.policyFile" }}{{ end -}}
wattmesh testnet folder --seed {{ include "wattmesh.seed" . }}
--genesis-time {{ include "wattmesh.genesisTime" . }}
--hosts '{{ $name }}-miner-{i}.{{ $name }}-nodes' --prosumer-hosts '{{ $name }}-prosumer-{p}.{{ $name }}-nodes'
--p2p-port {{ .Values.ports.p2p }} --rpc-port {{ .Values.ports.rpc }} --rpc-host 0.0.0.0 --insecure-rpc
--allowed-hosts '{{ $name }}-rpc
{{- range list "{host}" (printf "%s-rpc" $name) }},{{ . }}.{{ $space }},{{ . }}.{{ $space }}.svc,{{ . }}.{{ $space }}.svc.cluster.local{{ end }}'
{{- range $flag, $option := $options.values }}
{{- $value := index $c $option.key }}
{{- if kindIs "invalid" $value }}
{{- else if eq $option.type "integer" }} --{{ $flag }} {{ int $value }}
{{- else if eq $option.type "list" }}{{ range $value }} --{{ $flag }}={{ include "wattmesh.quote" . }}{{ end }}
{{- else if toString $value }} --{{ $flag }}={{ include "wattmesh.quote" $value }}
{{- end }}
{{- end }}
{{- range $options.files }}{{ if get $c .key }} --{{ .flag }} /etc/wattmesh/{{ .file }}{{ end }}{{ end }}
{{- if and (not $counts.isFromFile) (ne (int $counts.miners) 10) }} --miners {{ int $counts.miners }}{{ end }}
{{- if $counts.isLight }} --nodes-per-process {{ $counts.perPod }}{{ end }}
{{- range $option, $value := $c.priceOptions }} --{{ $option }}={{ include "wattmesh.quote" $value }}{{ end }}
{{- with $c.genesisProtocol }} --protocol {{ . }}{{ end }}
{{- if $c.oneOracleKey }} --one-oracle-key{{ end }}
{{- if .Values.meters.enabled }} --broker mqtt://{{ $name }}-broker:1883 --meters-url http://{{ $name }}-meters:8646{{ end }}
{{- end }}

{{/* A value as one shell word. */}}
{{- define "wattmesh.quote" -}}
{{ toString . | replace "'" "'\\''" | squote }}
{{- end }}

{{/* The files that the report needs too. */}}
{{- define "wattmesh.fileOptions" -}}
{{- if .Values.community.policyFile }} --policy /etc/wattmesh/policy.mjs{{ end }}
{{- if .Values.community.prices }} --prices /etc/wattmesh/prices.csv{{ end }}
{{- if .Values.community.file }} --community /etc/wattmesh/community.json5{{ end }}
{{- end }}

{{/* Helm reads a number in a values file as a float, which prints with an exponent. int64 would read "042" as octal. */}}
{{- define "wattmesh.seed" -}}
{{- $seed := .Values.community.seed -}}
{{ ternary $seed (int64 $seed) (kindIs "string" $seed) }}
{{- end }}
