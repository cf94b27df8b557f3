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

{{/* Words that all pods share: the same words give the same chain. */}}
{{- define "wattmesh.folder" -}}
wattmesh testnet folder --preset {{ .Values.community.preset }} --seed {{ .Values.community.seed }}
--genesis-time {{ required "set community.genesisTime, such as 2026-06-01T10:00:00Z" .Values.community.genesisTime }}
--hosts '{{ .Release.Name }}-miner-{i}.{{ .Release.Name }}-nodes' --p2p-port {{ .Values.ports.p2p }}
--rpc-port {{ .Values.ports.rpc }} --rpc-host 0.0.0.0 --insecure-rpc --allowed-hosts {{ .Release.Name }}-rpc
{{- with .Values.community.genesisProtocol }} --protocol {{ . }}{{ end }}
{{- if .Values.meters.enabled }} --broker mqtt://{{ .Release.Name }}-broker:1883{{ end }}
{{- end }}

{{- define "wattmesh.podSecurity" -}}
runAsNonRoot: true
runAsUser: 1000
runAsGroup: 1000
fsGroup: 1000
seccompProfile: { type: RuntimeDefault }
{{- end }}

{{- define "wattmesh.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: { drop: [ALL] }
{{- end }}

{{/* One StatefulSet: dict root, role, first (position of its first node), values. */}}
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
  replicas: {{ .values.count }}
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
      {{- if .root.Values.metrics.annotations }}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/path: /metrics
        prometheus.io/port: {{ .root.Values.ports.rpc | quote }}
      {{- end }}
    spec:
      # Variables of services would be read as settings of the node.
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
      securityContext:
        {{- include "wattmesh.podSecurity" .root | nindent 8 }}
      containers:
        - name: node
          image: {{ include "wattmesh.image" .root | quote }}
          imagePullPolicy: {{ .root.Values.image.pullPolicy }}
          securityContext:
            {{- include "wattmesh.containerSecurity" .root | nindent 12 }}
          command: [sh, -c]
          args:
            - >-
              {{- include "wattmesh.folder" .root | nindent 14 }}
              --node "${HOSTNAME##*-}" --out /data/node
              && exec wattmesh start --data-dir /data/node
          ports:
            - { name: p2p, containerPort: {{ .root.Values.ports.p2p }} }
            - { name: rpc, containerPort: {{ .root.Values.ports.rpc }} }
          startupProbe:
            httpGet: { path: /healthz, port: rpc }
            periodSeconds: 2
            failureThreshold: 60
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
            {{- toYaml .values.resources | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .root.Values.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .values.storage }}
{{- end }}
