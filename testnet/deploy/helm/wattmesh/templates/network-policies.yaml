{{- if .Values.networkPolicy.enabled }}
{{- $further := sub (include "wattmesh.counts" . | fromJson).mostPerPod 1 }}
# Peers speak with peers; JSON-RPC is for the release and the namespaces named in the values; nothing else comes in.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}-nodes
  labels:
    {{- include "wattmesh.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "wattmesh.selector" . | nindent 6 }}
      wattmesh/node: "true"
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              {{- include "wattmesh.selector" . | nindent 14 }}
              wattmesh/node: "true"
      ports:
        - { protocol: TCP, port: {{ .Values.ports.p2p }}, endPort: {{ add .Values.ports.p2p $further }} }
        # While an upgrade changes the port, a pod that has not restarted yet still listens on the old one.
        - { protocol: TCP, port: p2p }
    - from:
        {{- if .Values.networkPolicy.rpcFromNamespaces }}
        - podSelector:
            matchLabels:
              {{- include "wattmesh.selector" . | nindent 14 }}
        - namespaceSelector:
            matchLabels:
              {{- toYaml .Values.networkPolicy.rpcFromNamespaces | nindent 14 }}
        {{- else }}
        - podSelector: {}
        {{- end }}
      ports:
        - { protocol: TCP, port: {{ .Values.ports.rpc }}, endPort: {{ add .Values.ports.rpc $further }} }
{{- if .Values.meters.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}-broker
  labels:
    {{- include "wattmesh.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "wattmesh.selector" . | nindent 6 }}
      app.kubernetes.io/component: broker
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              {{- include "wattmesh.selector" . | nindent 14 }}
      ports:
        - { protocol: TCP, port: mqtt }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}-meters
  labels:
    {{- include "wattmesh.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "wattmesh.selector" . | nindent 6 }}
      app.kubernetes.io/component: meters
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              {{- include "wattmesh.selector" . | nindent 14 }}
              wattmesh/node: "true"
      ports:
        - { protocol: TCP, port: flows }
{{- end }}
{{- end }}
