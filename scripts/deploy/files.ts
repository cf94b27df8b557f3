/**
 * The Compose files of a testnet: nodes, simulated meters, broker, Prometheus, Grafana and, with steps, the report.
 */
import { readFileSync } from 'node:fs';
import { type ManifestNode, processesOf } from '../../node/inputs/community/manifest.ts';
import { dashboardFile } from './dashboard.ts';
import { type ComposeFolders, type ComposeTestnet, readComposeTestnet } from './testnet.ts';
import { type Yaml, yamlText } from './yaml.ts';

/** The service of one process. */
interface NodeService {
  name: string;
  nodes: readonly ManifestNode[];
}

const P2P_PORT = 4001;
const RPC_PORT = 8645;
/** Empty: an existing volume keeps its genesis version, and a new one gets the newest. */
const GENESIS_PROTOCOL = '$' + '{WATTMESH_GENESIS_PROTOCOL:-}';
const PROTOCOL_OPTION = '$$' + '{WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL}';
const METERS_PORT = 8646;
const BROKER = 'mqtt://broker:1883';
const ALERT_RULES = new URL('../../docs/examples/prometheus-alerts.yml', import.meta.url);
const NOTICE = '# Made by `node scripts/compose.mjs` from the preset. Do not edit.\n';
/** A required environment variable: Compose refuses to start without it. */
const GENESIS_TIME =
  '$' + '{WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/clusters.md says}';

/** The `testnet folder` arguments shared by all services; the same arguments give the same chain. */
function folderWords({ manifest, words }: ComposeTestnet): string {
  return [
    'wattmesh testnet folder',
    ...words.values(),
    '--genesis-time "$$WATTMESH_GENESIS_TIME"',
    `--hosts 'n{nn}'${manifest.nodesPerProcess > 1 ? " --prosumer-hosts 'homes-{p}'" : ''}`,
    `--p2p-port ${P2P_PORT} --rpc-port ${RPC_PORT} --rpc-host 0.0.0.0 --insecure-rpc`,
    `--broker ${BROKER} --meters-url http://meters:${METERS_PORT}`,
    PROTOCOL_OPTION,
  ].join(' ');
}

function listNodeServices({ manifest }: ComposeTestnet): NodeService[] {
  return processesOf(manifest, manifest.nodes).map((nodes, index) => {
    const isPacked = manifest.nodesPerProcess > 1 && !nodes[0]!.roles.includes('miner');
    return { name: isPacked ? `homes-${index}` : nodes[0]!.name, nodes };
  });
}

/** A shell command that creates the folder, then execs the program. */
const shell = (...commands: string[]): Yaml => ['sh', '-c', commands.join(' && ')];

/** Settings of every container. */
const COMMON: Record<string, Yaml> = {
  security_opt: ['no-new-privileges:true'],
  restart: 'unless-stopped',
};
/** Additional settings of Wattmesh containers: read-only except for the volume and /tmp. */
const HARDENED: Record<string, Yaml> = {
  ...COMMON,
  init: true,
  read_only: true,
  tmpfs: ['/tmp'],
  cap_drop: ['ALL'],
};

const ENVIRONMENT = { WATTMESH_GENESIS_TIME: GENESIS_TIME, WATTMESH_GENESIS_PROTOCOL: GENESIS_PROTOCOL };

function wattmeshService(testnet: ComposeTestnet, name: string, fields: Record<string, Yaml>): Yaml {
  return {
    image: '$' + '{WATTMESH_IMAGE:-wattmesh}',
    environment: ENVIRONMENT,
    // Replaces the image's entry point. Older versions of Podman ignore an empty one.
    entrypoint: ['env'],
    ...HARDENED,
    volumes: [`${name}:/data`, ...testnet.mounts],
    ...fields,
  };
}

function nodeService(testnet: ComposeTestnet, name: string, index: number): Yaml {
  const isFirst = index === 0;
  return wattmeshService(testnet, name, {
    ...(isFirst ? { build: { context: testnet.context } } : {}),
    hostname: name,
    environment: { ...ENVIRONMENT, WATTMESH_DATA_DIR: '/data/node' },
    command: shell(
      `${folderWords(testnet)} --process ${index} --out /data/node`,
      'exec wattmesh start --data-dirs /data/node*',
    ),
    depends_on: { broker: { condition: 'service_healthy' } },
    stop_grace_period: '30s',
    // The dashboard and JSON-RPC of one node, for this machine only.
    ...(isFirst ? { ports: [`127.0.0.1:${RPC_PORT}:${RPC_PORT}`] } : {}),
  });
}

function metersService(testnet: ComposeTestnet): Yaml {
  return wattmeshService(testnet, 'meters', {
    command: shell(
      `${folderWords(testnet)} --all --out /data/net`,
      'exec wattmesh meters simulate --testnet /data/net --state /data/meters --confirm stored --interval 1s' +
        ` --listen 0.0.0.0:${METERS_PORT}`,
    ),
    depends_on: { broker: { condition: 'service_healthy' } },
    healthcheck: { disable: true },
  });
}

function reportService(testnet: ComposeTestnet): Yaml {
  const { manifest, words } = testnet;
  const options = ['steps', 'community', 'prices', ...(manifest.policyFile ? ['policy'] : [])];
  const given = options.flatMap((option) => words.get(option) ?? []).join(' ');
  const url = `http://${manifest.nodes[0]!.name}:${RPC_PORT}`;
  return wattmeshService(testnet, 'report', {
    command: shell(`exec wattmesh testnet report --url ${url} ${given} --out /data/report`),
    restart: 'no',
    healthcheck: { disable: true },
  });
}

function brokerService(): Record<string, Yaml> {
  return {
    image: 'eclipse-mosquitto:2',
    // The image's own user, so no privileges need to be dropped.
    user: '1883:1883',
    ...COMMON,
    configs: [{ source: 'mosquitto', target: '/mosquitto/config/mosquitto.conf' }],
    volumes: ['broker:/mosquitto/data'],
    healthcheck: {
      test: ['CMD', 'mosquitto_sub', '-t', '$$SYS/broker/uptime', '-C', '1', '-W', '3'],
      interval: '5s',
      timeout: '5s',
      retries: 12,
    },
  };
}

function watchServices(): Record<string, Yaml> {
  const provisioning = '/etc/grafana/provisioning';
  return {
    prometheus: {
      image: 'prom/prometheus:v3.5.0',
      ...COMMON,
      configs: [
        { source: 'prometheus', target: '/etc/prometheus/prometheus.yml' },
        { source: 'prometheus-alerts', target: '/etc/prometheus/prometheus-alerts.yml' },
      ],
      volumes: ['prometheus:/prometheus'],
      ports: ['127.0.0.1:9090:9090'],
    },
    grafana: {
      image: 'grafana/grafana:12.1.0',
      ...COMMON,
      environment: {
        GF_AUTH_ANONYMOUS_ENABLED: 'true',
        GF_AUTH_ANONYMOUS_ORG_ROLE: 'Viewer',
        GF_AUTH_DISABLE_LOGIN_FORM: 'true',
        GF_ANALYTICS_REPORTING_ENABLED: 'false',
        GF_ANALYTICS_CHECK_FOR_UPDATES: 'false',
        GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: '/etc/grafana/dashboards/wattmesh.json',
      },
      configs: [
        { source: 'grafana-source', target: `${provisioning}/datasources/prometheus.yaml` },
        { source: 'grafana-provider', target: `${provisioning}/dashboards/wattmesh.yaml` },
        { source: 'grafana-dashboard', target: '/etc/grafana/dashboards/wattmesh.json' },
      ],
      depends_on: ['prometheus'],
      volumes: ['grafana:/var/lib/grafana'],
      ports: ['127.0.0.1:3000:3000'],
    },
  };
}

function composeFile(testnet: ComposeTestnet): Record<string, Yaml> {
  const own = {
    ...Object.fromEntries(
      listNodeServices(testnet).map(({ name }, i) => [name, nodeService(testnet, name, i)]),
    ),
    meters: metersService(testnet),
    ...(testnet.words.has('steps') ? { report: reportService(testnet) } : {}),
  };
  const volumes = [...Object.keys(own), 'broker', 'prometheus', 'grafana'];
  return {
    name: `wattmesh-${testnet.manifest.preset}`,
    services: {
      broker: brokerService(),
      ...own,
      ...watchServices(),
    },
    configs: {
      mosquitto: { file: './mosquitto.conf' },
      prometheus: { file: './prometheus.yml' },
      'prometheus-alerts': { file: './prometheus-alerts.yml' },
      'grafana-source': { file: './grafana-source.yml' },
      'grafana-provider': { file: './grafana-provider.yml' },
      'grafana-dashboard': { file: './grafana-dashboard.json' },
    },
    // Each service has its own volume.
    volumes: Object.fromEntries(volumes.map((name) => [name, {}])),
  };
}

const MOSQUITTO = `listener 1883
# Reachable by the services of this file only. At a broker that others reach: password_file, acl_file and TLS.
allow_anonymous true
persistence true
persistence_location /mosquitto/data/
# Sessions of nodes that are down keep this many readings; what is lost beyond, meters send again.
max_queued_messages 100000
log_dest stdout
`;

/** Content of every file to generate, by name. `flags` describe the testnet. Throws as `readComposeTestnet`. */
export async function composeFiles(
  flags: Record<string, string>,
  folders?: ComposeFolders,
): Promise<Map<string, string>> {
  const testnet = await readComposeTestnet(flags, folders);
  const targets = listNodeServices(testnet).flatMap(({ name, nodes }) =>
    nodes.map((_, i) => `${name}:${RPC_PORT + i}`),
  );
  const yaml = (value: Yaml) => NOTICE + yamlText(value);
  return new Map([
    ['compose.yaml', yaml(composeFile(testnet))],
    ['mosquitto.conf', NOTICE + MOSQUITTO],
    [
      'prometheus.yml',
      yaml({
        global: { scrape_interval: '5s' },
        rule_files: ['prometheus-alerts.yml'],
        scrape_configs: [
          {
            job_name: 'wattmesh',
            metrics_path: '/metrics',
            static_configs: [{ targets }],
            relabel_configs: [
              {
                source_labels: ['__address__'],
                regex: `(.+?)(?::${RPC_PORT})?`,
                target_label: 'node',
                replacement: '$1',
              },
            ],
          },
        ],
      }),
    ],
    ['prometheus-alerts.yml', NOTICE + readFileSync(ALERT_RULES, 'utf8')],
    [
      'grafana-source.yml',
      yaml({
        apiVersion: 1,
        datasources: [
          {
            name: 'Prometheus',
            uid: 'prometheus',
            type: 'prometheus',
            access: 'proxy',
            url: 'http://prometheus:9090',
            isDefault: true,
            editable: false,
          },
        ],
      }),
    ],
    [
      'grafana-provider.yml',
      yaml({
        apiVersion: 1,
        providers: [{ name: 'wattmesh', type: 'file', options: { path: '/etc/grafana/dashboards' } }],
      }),
    ],
    ['grafana-dashboard.json', dashboardFile()],
  ]);
}
