# Required: the image with its tag.
image: ""

# Such as [{ name: my-registry }].
imagePullSecrets: []

# Required: an existing Secret whose entry "password" decrypts keys.json. It is mounted at /secrets.
passwordSecret: ""

# Overrides of node.json as NAME=VALUE, such as log.level=warn. Not for secrets.
settings: []

# Service types for peers (port 4001) and the meter (port 1883).
services:
  p2p: ClusterIP
  mqtt: ClusterIP

resources:
  requests: { cpu: 50m, memory: 256Mi }

nodeSelector: {}

storage: 20Gi
# Empty: the cluster's default.
storageClass: ""
