{{- if .Values.community.steps }}
{{- $template := include "wattmesh.reportPod" . }}
apiVersion: batch/v1
kind: Job
metadata:
  # A Job cannot be changed, so other settings make another Job.
  name: {{ .Release.Name }}-report-{{ sha256sum $template | trunc 6 }}
  labels:
    {{- include "wattmesh.labels" . | nindent 4 }}
    app.kubernetes.io/component: report
spec:
  backoffLimit: 2
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions: [{ type: DisruptionTarget, status: "True" }]
      # Wrong options and failed checks would only repeat.
      - action: FailJob
        onExitCodes: { operator: In, values: [2, 7] }
  template:
    {{- $template | nindent 4 }}
---
# Files cannot be copied from a pod that has ended, so this one keeps the Job's volume within reach.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}-results
  labels:
    {{- include "wattmesh.labels" . | nindent 4 }}
    app.kubernetes.io/component: results
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: 1
  selector:
    matchLabels:
      {{- include "wattmesh.selector" . | nindent 6 }}
      app.kubernetes.io/component: results
  template:
    metadata:
      labels:
        {{- include "wattmesh.selector" . | nindent 8 }}
        app.kubernetes.io/component: results
    spec:
      {{- include "wattmesh.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: 1
      securityContext:
        {{- include "wattmesh.podSecurity" . | nindent 8 }}
      containers:
        - name: results
          {{- include "wattmesh.container" . | nindent 10 }}
          command: [sleep, infinity]
          resources:
            requests: { cpu: 1m, memory: 16Mi }
      volumes:
        {{- include "wattmesh.volumes" . | nindent 8 }}
  volumeClaimTemplates:
    {{- include "wattmesh.claim" (dict "root" . "storage" "1Gi") | nindent 4 }}
{{- end }}
