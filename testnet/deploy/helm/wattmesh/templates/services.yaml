# Names of the pods, for peers. They find each other before they are ready: readiness needs peers.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels:
    {{- include "wattmesh.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "wattmesh.selector" . | nindent 4 }}
    wattmesh/node: "true"
  ports:
    - { name: p2p, port: {{ .Values.ports.p2p }}, targetPort: p2p }
---
# JSON-RPC, dashboard and metrics of any ready node, inside the cluster.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-rpc
  labels:
    {{- include "wattmesh.labels" . | nindent 4 }}
    app.kubernetes.io/component: rpc
spec:
  selector:
    {{- include "wattmesh.selector" . | nindent 4 }}
    wattmesh/node: "true"
  ports:
    - { name: rpc, port: {{ .Values.ports.rpc }}, targetPort: rpc }
