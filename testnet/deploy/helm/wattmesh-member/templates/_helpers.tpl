{{- define "member.labels" -}}
{ app.kubernetes.io/name: wattmesh-member, app.kubernetes.io/instance: {{ .Release.Name | quote }} }
{{- end }}
