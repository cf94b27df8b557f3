{{- if .Values.meters.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-broker
  labels:
    {{- include "wattmesh.labels" . | nindent 4 }}
data:
  mosquitto.conf: |
    listener 1883
    # The network policy lets only pods of this release in.
    allow_anonymous true
    persistence true
    persistence_location /mosquitto/data/
    max_queued_messages 100000
    log_dest stdout
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-broker
  labels:
    {{- include "wattmesh.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "wattmesh.selector" . | nindent 4 }}
    app.kubernetes.io/component: broker
  ports:
    - { name: mqtt, port: 1883, targetPort: mqtt }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}-broker
  labels:
    {{- include "wattmesh.labels" . | nindent 4 }}
    app.kubernetes.io/component: broker
spec:
  serviceName: {{ .Release.Name }}-broker
  replicas: 1
  selector:
    matchLabels:
      {{- include "wattmesh.selector" . | nindent 6 }}
      app.kubernetes.io/component: broker
  template:
    metadata:
      labels:
        {{- include "wattmesh.selector" . | nindent 8 }}
        app.kubernetes.io/component: broker
    spec:
      {{- include "wattmesh.pod" . | nindent 6 }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 1883
        runAsGroup: 1883
        fsGroup: 1883
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: broker
          image: {{ .Values.meters.brokerImage | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          resources:
            requests: { cpu: 20m, memory: 32Mi }
          securityContext:
            {{- include "wattmesh.containerSecurity" . | nindent 12 }}
          ports:
            - { name: mqtt, containerPort: 1883 }
          livenessProbe:
            tcpSocket: { port: mqtt }
          readinessProbe:
            tcpSocket: { port: mqtt }
          volumeMounts:
            - { name: config, mountPath: /mosquitto/config }
            - { name: data, mountPath: /mosquitto/data }
      volumes:
        - name: config
          configMap: { name: {{ .Release.Name }}-broker }
  volumeClaimTemplates:
    {{- include "wattmesh.claim" (dict "root" . "storage" "1Gi") | nindent 4 }}
---
# Full nodes read the homes' flows here, for the report.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-meters
  labels:
    {{- include "wattmesh.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "wattmesh.selector" . | nindent 4 }}
    app.kubernetes.io/component: meters
  ports:
    - { name: flows, port: 8646, targetPort: flows }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}-meters
  labels:
    {{- include "wattmesh.labels" . | nindent 4 }}
    app.kubernetes.io/component: meters
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: 1
  selector:
    matchLabels:
      {{- include "wattmesh.selector" . | nindent 6 }}
      app.kubernetes.io/component: meters
  template:
    metadata:
      labels:
        {{- include "wattmesh.selector" . | nindent 8 }}
        app.kubernetes.io/component: meters
    spec:
      {{- include "wattmesh.pod" . | nindent 6 }}
      securityContext:
        {{- include "wattmesh.podSecurity" . | nindent 8 }}
      containers:
        - name: meters
          {{- include "wattmesh.container" . | nindent 10 }}
          command: [sh, -c]
          args:
            - >-
              {{- include "wattmesh.folder" . | nindent 14 }}
              --all --out /data/net
              && exec wattmesh meters simulate --testnet /data/net --state /data/meters --confirm stored --interval 1s
              --listen 0.0.0.0:8646
          ports:
            - { name: flows, containerPort: 8646 }
          resources:
            {{- toYaml (.Values.meters.resources | default dict) | nindent 12 }}
      volumes:
        {{- include "wattmesh.volumes" . | nindent 8 }}
  volumeClaimTemplates:
    {{- include "wattmesh.claim" (dict "root" . "storage" "1Gi") | nindent 4 }}
{{- end }}
