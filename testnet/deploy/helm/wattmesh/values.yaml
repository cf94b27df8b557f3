# Everything is checked against values.schema.json.

image:
  repository: wattmesh
  # Empty: the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
# Such as [{ name: my-registry }].
imagePullSecrets: []

# The testnet's description: the options of "wattmesh testnet run". Null or empty: the option's default.
community:
  # Empty: demo, or the preset that config or file implies.
  preset: ""
  # Random seed for keys, homes and weather.
  seed: "42"
  # Homes on light nodes, beside the miners.
  prosumers: null
  # Homes in one pod; default: 20.
  nodesPerProcess: null
  # With a number, a Job checks that many steps and writes the report. Without, the chain just runs.
  steps: null
  startHour: null
  warmUpDays: null
  # The name of a built-in policy.
  policy: ""
  protectMembers: null
  agents: null
  # The homes that run the controller, such as [p-0003]; default: all.
  controllerMember: null
  # First day, YYYY-MM-DD: sets the sun, weather, weekday and the day in a price file.
  date: ""

  # Contents of text files, up to 1 MB in all: --set-file community.policyFile=./policy.mjs
  policyFile: ""
  controller: ""
  prices: ""
  # A config.json of the Prosumers project, or a community file. Both need miners.count and prosumers.count.
  config: ""
  file: ""
  # Files that those refer to, by name.
  dataFiles: {}
  # How to read the price file, such as { zone: NORD, price-unit: EUR/MWh }.
  priceOptions: {}

  # The chain starts this long after the install: time to pull images, attach disks and connect.
  startDelaySeconds: 300
  # A fixed start instead, ISO 8601 in UTC. Needed where Helm cannot read the cluster, as in "helm template".
  genesisTime: ""
  # Protocol version of the genesis; 5 or 6 for a chain that started on it, even after an upgrade.
  # 0: an existing volume keeps its version, and a new one gets the newest.
  genesisProtocol: 0
  # True for a chain of one or two miners that 0.4.0 or earlier started. Only a new volume needs it.
  oneOracleKey: false

# One pod for each miner.
miners:
  # Null: follows from the community. Fewer than 10 are for development.
  count: null
  # What is not set follows from the number of homes.
  resources: {}
  storage: 2Gi

# The pods of the nodes that do not mine.
prosumers:
  # Null: follows from the community. A number without community.nodesPerProcess means one node per pod.
  count: null
  # What is not set follows from the homes in a pod.
  resources: {}
  storage: 1Gi

# Empty: the cluster's default.
storageClass: ""

# For all pods. Miners are also spread over the machines.
nodeSelector: {}
affinity: {}
tolerations: []

meters:
  # A pod that simulates the meters of all homes, and a broker between it and the nodes.
  enabled: true
  brokerImage: eclipse-mosquitto:2
  resources:
    requests: { cpu: 50m, memory: 192Mi }

report:
  # Null: until twice the run's expected length has passed.
  waitSeconds: null
  resources:
    requests: { cpu: 50m, memory: 256Mi }

# The homes of one pod use consecutive ports from these.
ports:
  p2p: 4001
  rpc: 8645

metrics:
  # Annotations that many Prometheus installations look for.
  annotations: true
  # For the Prometheus operator; requires its CRDs.
  serviceMonitor: false
  interval: 5s

networkPolicy:
  enabled: true
  # Labels of namespaces that may read JSON-RPC and metrics; empty: the release's own namespace.
  rpcFromNamespaces: {}
