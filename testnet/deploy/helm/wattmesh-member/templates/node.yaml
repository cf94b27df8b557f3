apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "member.labels" . }}
spec:
  serviceName: {{ .Release.Name }}-p2p
  replicas: 1
  # Lets an upgrade replace a pod that is not ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ include "member.labels" . }}
  template:
    metadata:
      labels: {{ include "member.labels" . }}
    spec:
      # Service variables would be read as settings.
      enableServiceLinks: false
      automountServiceAccountToken: false
      {{- range $key, $value := pick .Values "imagePullSecrets" "nodeSelector" }}
      {{- with $value }}
      {{ $key }}:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        # Otherwise every mount would make keys.json readable for the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: node
          image: {{ required "set image, such as registry.example.org/wattmesh:TAG" .Values.image | quote }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          # Also read by commands run with "kubectl exec".
          env:
            - { name: WATTMESH_DATA_DIR, value: /data/node }
            - { name: WATTMESH_KEYS_PASSWORD_FILE, value: /secrets/password }
          command:
            - sh
            - -c
            - |
              trap exit TERM
              echo 'waiting for "genesis accept" or "init --join" in /data/node'
              until [ -f /data/node/genesis.json ] || [ -f /data/node/terms.json ]; do sleep 2; done
              exec wattmesh start --data-dir /data/node "$@"
            - sh
          args:
            - --set=p2p.host=0.0.0.0
            - --set=p2p.port=4001
            - --set=metering.host=0.0.0.0
            - --set=rpc.port=8645
            {{- range .Values.settings }}
            - {{ printf "--set=%s" . | quote }}
            {{- end }}
          ports:
            - { name: p2p, containerPort: 4001 }
            - { name: mqtt, containerPort: 1883 }
          # JSON-RPC serves household data and stays on loopback, which an httpGet probe cannot reach.
          # Without `agent: false`, the probe would use a proxy that the environment names.
          readinessProbe:
            exec:
              command: [node, -e, "http.get('http://127.0.0.1:8645/readyz', { agent: false }, (r) => process.exit(r.statusCode === 200 ? 0 : 1))"]
            periodSeconds: 30
            timeoutSeconds: 10
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            - { name: secrets, mountPath: /secrets, readOnly: true }
      volumes:
        - name: tmp
          emptyDir: {}
        - name: secrets
          secret:
            secretName: {{ required "set passwordSecret to a Secret with the entry password" .Values.passwordSecret | quote }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage }}
