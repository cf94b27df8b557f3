{{/* Labels of everything in the release. */}}
{{- define "wattmesh.labels" -}}
app.kubernetes.io/name: wattmesh
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* Labels that selectors use. */}}
{{- define "wattmesh.selector" -}}
app.kubernetes.io/name: wattmesh
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "wattmesh.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{/* What every pod has, except for its affinity. */}}
{{- define "wattmesh.podBase" -}}
# Variables of services would be read as settings of the node.
enableServiceLinks: false
automountServiceAccountToken: false
{{- range $key, $value := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" }}
{{- with $value }}
{{ $key }}:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}

{{- define "wattmesh.pod" -}}
{{ include "wattmesh.podBase" . }}
{{- with .Values.affinity }}
affinity:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "wattmesh.podSecurity" -}}
runAsNonRoot: true
runAsUser: 1000
runAsGroup: 1000
fsGroup: 1000
# Otherwise every mount would make keys.json readable for the group.
fsGroupChangePolicy: OnRootMismatch
seccompProfile: { type: RuntimeDefault }
{{- end }}

{{- define "wattmesh.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: { drop: [ALL] }
{{- end }}

{{/* What every container of the Wattmesh image has. */}}
{{- define "wattmesh.container" -}}
image: {{ include "wattmesh.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  {{- include "wattmesh.containerSecurity" . | nindent 2 }}
volumeMounts:
  - { name: data, mountPath: /data }
  - { name: tmp, mountPath: /tmp }
  - { name: files, mountPath: /etc/wattmesh }
{{- end }}

{{- define "wattmesh.volumes" -}}
- { name: tmp, emptyDir: {} }
- { name: files, configMap: { name: {{ .Release.Name }}-files } }
{{- end }}

{{/* A StatefulSet's claim: dict root, storage. */}}
{{- define "wattmesh.claim" -}}
- metadata:
    name: data
  spec:
    accessModes: [ReadWriteOnce]
    {{- with .root.Values.storageClass }}
    storageClassName: {{ . }}
    {{- end }}
    resources:
      requests:
        storage: {{ .storage }}
{{- end }}

{{- define "wattmesh.reportPod" -}}
{{- $report := .Values.report | default dict -}}
metadata:
  labels:
    {{- include "wattmesh.selector" . | nindent 4 }}
    app.kubernetes.io/component: report
spec:
  {{- include "wattmesh.podBase" . | nindent 2 }}
  restartPolicy: Never
  # It shares a ReadWriteOnce volume with the results pod.
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              {{- include "wattmesh.selector" . | nindent 14 }}
              app.kubernetes.io/component: results
  securityContext:
    {{- include "wattmesh.podSecurity" . | nindent 4 }}
  containers:
    - name: report
      {{- include "wattmesh.container" . | nindent 6 }}
      command: [sh, -c]
      args:
        - >-
          exec wattmesh testnet report --url http://{{ .Release.Name }}-miner-0.{{ .Release.Name }}-nodes:{{ .Values.ports.rpc }}
          --steps {{ int .Values.community.steps }} --out /data/report{{ include "wattmesh.fileOptions" . }}
          {{- with $report.waitSeconds }} --wait-seconds {{ int . }}{{ end }}
      resources:
        {{- toYaml ($report.resources | default dict) | nindent 8 }}
  volumes:
    {{- include "wattmesh.volumes" . | nindent 4 }}
    - { name: data, persistentVolumeClaim: { claimName: data-{{ .Release.Name }}-results-0 } }
{{- end }}

{{/* One StatefulSet: dict root, role, first (index of its first process), count, values, size (default resources). */}}
{{- define "wattmesh.nodes" -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .root.Release.Name }}-{{ .role }}
  labels:
    {{- include "wattmesh.labels" .root | nindent 4 }}
    app.kubernetes.io/component: {{ .role }}
spec:
  serviceName: {{ .root.Release.Name }}-nodes
  replicas: {{ .count }}
  podManagementPolicy: Parallel
  ordinals:
    start: {{ .first }}
  selector:
    matchLabels:
      {{- include "wattmesh.selector" .root | nindent 6 }}
      app.kubernetes.io/component: {{ .role }}
  template:
    metadata:
      labels:
        {{- include "wattmesh.selector" .root | nindent 8 }}
        app.kubernetes.io/component: {{ .role }}
        wattmesh/node: "true"
      annotations:
        # Restarts the nodes when a file changes.
        wattmesh/files: {{ include "wattmesh.files" .root | sha256sum | quote }}
        {{- if .root.Values.metrics.annotations }}
        prometheus.io/scrape: "true"
        prometheus.io/path: /metrics
        prometheus.io/port: {{ .root.Values.ports.rpc | quote }}
        {{- end }}
    spec:
      {{- include "wattmesh.pod" .root | nindent 6 }}
      {{- if eq .role "miner" }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "wattmesh.selector" .root | nindent 14 }}
              app.kubernetes.io/component: miner
      {{- end }}
      terminationGracePeriodSeconds: 30
      securityContext:
        {{- include "wattmesh.podSecurity" .root | nindent 8 }}
      containers:
        - name: node
          {{- include "wattmesh.container" .root | nindent 10 }}
          env:
            - { name: WATTMESH_DATA_DIR, value: /data/node }
          command: [sh, -c]
          args:
            - >-
              {{- include "wattmesh.folder" .root | nindent 14 }}
              --process "${HOSTNAME##*-}" --out /data/node
              && exec wattmesh start --data-dirs /data/node*
          ports:
            - { name: p2p, containerPort: {{ .root.Values.ports.p2p }} }
            - { name: rpc, containerPort: {{ .root.Values.ports.rpc }} }
          startupProbe:
            httpGet: { path: /healthz, port: rpc }
            periodSeconds: 2
            timeoutSeconds: 5
            # The first start runs the warm-up of the whole community.
            failureThreshold: 900
          livenessProbe:
            httpGet: { path: /healthz, port: rpc }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: rpc }
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            {{- $requests := dict "cpu" (printf "%dm" .size.cpu) "memory" (printf "%dMi" .size.memory) }}
            {{- $sized := dict "requests" $requests "limits" (dict "memory" (printf "%dMi" .size.limit)) }}
            {{- toYaml (mergeOverwrite $sized (.values.resources | default dict)) | nindent 12 }}
      volumes:
        {{- include "wattmesh.volumes" .root | nindent 8 }}
  volumeClaimTemplates:
    {{- include "wattmesh.claim" (dict "root" .root "storage" .values.storage) | nindent 4 }}
{{- end }}
