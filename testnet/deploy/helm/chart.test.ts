import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import * as z from 'zod';
import { OBJECTIVES } from '../../../node/chain/market/regulator.ts';
import { processesOf } from '../../../node/inputs/community/manifest.ts';
import { IS_WINDOWS } from '../../../node/platform/util/testing/platform.ts';
import packageJson from '../../../package.json' with { type: 'json' };
import { planTestnet } from '../../setup/description.ts';
import { readYaml } from '../compose/testing/yaml.ts';

const CHART = fileURLToPath(new URL('wattmesh', import.meta.url));
const read = (name: string) => readFileSync(join(CHART, name), 'utf8');

interface Container {
  name: string;
  image: string;
  args?: string[];
  ports?: { name: string }[];
  livenessProbe?: object;
  readinessProbe?: object;
  securityContext: { readOnlyRootFilesystem: boolean; allowPrivilegeEscalation: boolean };
  volumeMounts: { name: string }[];
}
interface Resource {
  apiVersion: string;
  kind: string;
  metadata: { name: string; labels: Record<string, string> };
  spec: {
    replicas?: number;
    serviceName?: string;
    ordinals?: { start: number };
    selector?: { matchLabels?: Record<string, string> } & Record<string, unknown>;
    podSelector?: { matchLabels: Record<string, string> };
    ingress?: { ports: { port: string | number }[] }[];
    template?: {
      metadata: { labels: Record<string, string>; annotations?: Record<string, string> };
      spec: {
        enableServiceLinks: boolean;
        securityContext: { runAsNonRoot: boolean };
        containers: Container[];
        volumes: { name: string }[];
      };
    };
    volumeClaimTemplates?: {
      metadata: { name: string };
      spec: { resources: { requests: { storage: string } } };
    }[];
  };
}
type Values = Record<string, Record<string, unknown>>;

const HELM = 'helm';
const hasHelm = spawnSync(HELM, ['version']).status === 0;
const [chart] = readYaml(read('Chart.yaml')) as [{ version: string; appVersion: string }];
const values = () => readYaml(read('values.yaml'))[0] as Values;

/** Renders the chart with a genesis time and optional value changes. */
function render(change: (values: Values) => void = () => {}): {
  resources: Resource[];
  texts: Map<string, string>;
} {
  const given = values();
  given.community!.genesisTime = '2026-06-01T10:00:00Z';
  change(given);
  const release = ['turin', CHART, '--namespace', 'energy', '--kube-version', '1.31.0'];
  const output = execFileSync(HELM, ['template', ...release, '--values', '-'], {
    input: JSON.stringify(given),
    encoding: 'utf8',
    stdio: 'pipe',
  });
  const texts = new Map<string, string>();
  for (const document of output.split(/^(?=---$)/m)) {
    const name = /^# Source: wattmesh\/templates\/(.+)$/m.exec(document)![1]!;
    texts.set(name, (texts.get(name) ?? '') + document);
  }
  const resources = [...texts.keys()].sort().flatMap((name) => readYaml(texts.get(name)!));
  return { resources: resources.filter((one) => one !== null) as Resource[], texts };
}

const schema = z.fromJSONSchema(JSON.parse(read('values.schema.json')));

describe('the Helm chart', () => {
  it('has the version of the package', () => {
    expect([chart.version, chart.appVersion]).toEqual([packageJson.version, packageJson.version]);
  });

  it('offers every built-in policy', () => {
    const { policy } = JSON.parse(read('values.schema.json')).properties.community.properties;
    expect(policy.enum).toEqual(['', ...OBJECTIVES, 'rush-hours']);
  });

  it('has values that its schema accepts, and no unknown ones', () => {
    expect(schema.safeParse(values()).error).toBeUndefined();
    const bad: ((values: Values) => void)[] = [
      (v) => Object.assign(v.miners!, { count: 0 }),
      (v) => Object.assign(v.community!, { genesisTime: '2026-06-01T10:00:00' }),
      (v) => Object.assign(v.community!, { seed: 'x' }),
      (v) => Object.assign(v.ports!, { p2p: 80 }),
      (v) => Object.assign(v.image!, { tagg: 'x' }),
      (v) => Object.assign(v, { miner: {} }),
    ];
    for (const spoil of bad) {
      const spoilt = values();
      spoil(spoilt);
      expect(schema.safeParse(spoilt).success, spoil.toString()).toBe(false);
    }
  });
});

describe.skipIf(!hasHelm)('the rendered Helm chart (skipped where helm is not installed)', () => {
  let resources: Resource[];
  let texts: Map<string, string>;
  let sets: Resource[];
  let nodeSets: Resource[];
  beforeAll(() => {
    ({ resources, texts } = render());
    sets = resources.filter(({ kind }) => kind === 'StatefulSet');
    nodeSets = sets.filter(({ metadata }) => /-(miner|prosumer)$/.test(metadata.name));
  });

  it('starts the chain ahead by the margin, at one time for all pods', () => {
    const earliestMs = Date.now() + 599_000;
    const { resources } = render((v) =>
      Object.assign(v.community!, { genesisTime: '', startDelaySeconds: 600 }),
    );
    const times = [...new Set(JSON.stringify(resources).match(/\d{4}-\d\d-\d\dT[\d:]+Z/g))];
    expect(times).toHaveLength(1);
    expect(Date.parse(times[0]!)).toBeGreaterThanOrEqual(earliestMs);
    expect(Date.parse(times[0]!)).toBeLessThanOrEqual(Date.now() + 600_000);
  });

  it.each([
    [{ preset: 'demo' }, {}],
    [{ preset: 'turin-100' }, {}],
    [{ preset: 'polito-2025' }, {}],
    [{ preset: 'pilot-15min' }, {}],
    [{ preset: 'pilot-15min', nodesPerProcess: 6 }, {}],
    [{ preset: 'demo', prosumers: 41 }, { nodesPerProcess: 20 }],
  ])('has a pod for each process of %j', async (community, implied) => {
    const manifest = await planTestnet({ ...community, ...implied, seed: '42' }, { timeMs: 0 });
    const pods = render((v) => Object.assign(v.community!, community))
      .resources.filter(({ spec }) => spec?.ordinals)
      .map(({ spec }) => [spec.ordinals!.start, spec.replicas]);
    expect(pods).toEqual([
      [0, 10],
      [10, processesOf(manifest, manifest.nodes).length - 10],
    ]);
  });

  it('takes the number of miners from miners.count', () => {
    const { resources, texts } = render((v) => Object.assign(v.miners!, { count: 4 }));
    expect(resources.filter(({ spec }) => spec?.ordinals).map(({ spec }) => spec.replicas)).toEqual([4, 8]);
    expect(texts.get('nodes.yaml')).toContain('--miners 4');
  });

  it('keeps one node per pod for the counts of earlier releases, and refuses a count that is too high', () => {
    const counted = (preset: string, count: number) =>
      render((v) => {
        Object.assign(v.community!, { preset });
        Object.assign(v.prosumers!, { count });
      }).texts.get('nodes.yaml');
    expect(counted('turin-100', 100)).toMatch(/replicas: 100\n.*--nodes-per-process 1 /s);
    expect(counted('demo', 0)).not.toContain('name: turin-prosumer');
    expect(() => counted('demo', 3)).toThrow('prosumers.count is 3, but the community needs 2');
  });

  it('passes the description to the nodes, and runs the report only with steps', () => {
    const description = { seed: 7, steps: 4, startHour: 0, warmUpDays: 0, policyFile: 'export default {};' };
    const { texts } = render((v) => Object.assign(v.community!, description));
    expect(texts.get('nodes.yaml')).toMatch(
      /--seed 7\s.* --start-hour 0 --steps 4 --warm-up-days 0 --policy \/etc\/wattmesh\/policy.mjs /s,
    );
    expect(texts.get('community.yaml')).toContain('{"policy.mjs":"export default {};"}');
    expect(texts.get('report.yaml')).toContain(
      '--steps 4 --out /data/report --policy /etc/wattmesh/policy.mjs',
    );
    expect(resources.map(({ kind }) => kind)).not.toContain('Job');
  });

  it.each([
    ['042', '042'],
    [123456789012, '123456789012'],
  ])('passes the seed %j as it is written', (seed, word) => {
    const { texts } = render((v) => Object.assign(v.community!, { seed }));
    expect(texts.get('nodes.yaml')).toContain(`--seed ${word}\n`);
  });

  it('leaves room for twenty homes in a pod of a community file', () => {
    const { texts } = render((v) => {
      Object.assign(v.community!, { file: '{}' });
      Object.assign(v.miners!, { count: 10 });
      Object.assign(v.prosumers!, { count: 2 });
    });
    expect(texts.get('network-policies.yaml')).toContain('port: 8645, endPort: 8664');
  });

  it('gives every pod the placement and pull settings', () => {
    const placement = {
      nodeSelector: { pool: 'lab' },
      tolerations: [{ key: 'spot', operator: 'Exists' }],
      imagePullSecrets: [{ name: 'registry' }],
    };
    const pods = render((v) => {
      Object.assign(v, placement);
      Object.assign(v.community!, { steps: 1 });
    }).resources.flatMap(({ spec }) => spec?.template?.spec ?? []);
    expect(pods).toMatchObject(Array(6).fill(placement));
  });

  it('gives every node probes, a volume claim and no privileges', () => {
    expect(nodeSets).toHaveLength(2);
    for (const { spec } of nodeSets) {
      const [container] = spec.template!.spec.containers;
      expect(container).toMatchObject({
        livenessProbe: { httpGet: { path: '/healthz', port: 'rpc' } },
        readinessProbe: { httpGet: { path: '/readyz', port: 'rpc' } },
      });
      expect(container!.ports!.map(({ name }) => name)).toEqual(['p2p', 'rpc']);
      expect(spec.volumeClaimTemplates!.map(({ metadata }) => metadata.name)).toEqual(['data']);
      expect(spec.template!.metadata.annotations).toMatchObject({ 'prometheus.io/path': '/metrics' });
    }
    for (const { spec } of sets) {
      const pod = spec.template!.spec;
      expect(pod.enableServiceLinks).toBe(false);
      expect(pod.securityContext.runAsNonRoot).toBe(true);
      for (const { securityContext, volumeMounts } of pod.containers) {
        expect(securityContext).toMatchObject({
          readOnlyRootFilesystem: true,
          allowPrivilegeEscalation: false,
        });
        const there = [...pod.volumes, ...spec.volumeClaimTemplates!.map(({ metadata }) => metadata)];
        for (const { name } of volumeMounts) expect(there.map((one) => one.name)).toContain(name);
      }
    }
  });

  it('uses selectors that match its pod labels', () => {
    const pods = sets.map(({ spec }) => spec.template!.metadata.labels);
    const matches = (labels: object) =>
      pods.filter((pod) => Object.entries(labels).every(([key, value]) => pod[key] === value)).length;
    for (const { spec } of sets) expect(matches(spec.selector!.matchLabels!)).toBe(1);
    const services = resources.filter(({ kind }) => kind === 'Service');
    expect(services.map(({ metadata, spec }) => [metadata.name, matches(spec.selector!)])).toEqual([
      ['turin-broker', 1],
      ['turin-meters', 1],
      ['turin-nodes', 2],
      ['turin-rpc', 2],
    ]);
    for (const { spec } of sets) {
      expect(services.map(({ metadata }) => metadata.name)).toContain(spec.serviceName);
    }
    const policies = resources.filter(({ kind }) => kind === 'NetworkPolicy');
    expect(policies.map(({ spec }) => matches(spec.podSelector!.matchLabels))).toEqual([2, 1, 1]);
    const ports = policies.flatMap(({ spec }) =>
      spec.ingress!.flatMap((rule) => rule.ports.map(({ port }) => port)),
    );
    expect(ports).toEqual([4001, 'p2p', 8645, 'mqtt', 'flows']);
  });

  it.skipIf(IS_WINDOWS)('starts every Wattmesh pod on the same chain, with valid shell (needs sh)', () => {
    const scripts = sets.flatMap(({ spec }) =>
      spec.template!.spec.containers.flatMap(({ args }) => args ?? []),
    );
    expect(scripts).toHaveLength(3);
    for (const script of scripts) {
      execFileSync('sh', ['-n', '-c', script]);
      expect(script).not.toContain('\n');
      expect(script).toContain(
        "--seed 42 --genesis-time 2026-06-01T10:00:00Z --hosts 'turin-miner-{i}.turin-nodes'",
      );
      expect(script).toContain('--broker mqtt://turin-broker:1883 --');
    }
    const position = execFileSync('sh', ['-c', 'echo "$' + '{HOSTNAME##*-}"'], {
      env: { ...process.env, HOSTNAME: 'turin-prosumer-10' },
    });
    expect(position.toString().trim()).toBe('10');
  });

  it('passes the genesis protocol to miners, prosumers and meters only if it is set', () => {
    const optionsOf = (genesisProtocol: number) => {
      const { resources } = render((values) => Object.assign(values.community!, { genesisProtocol }));
      return JSON.stringify(resources).match(/ --protocol \S+/g);
    };
    expect(optionsOf(0)).toBeNull();
    expect(optionsOf(5)).toEqual(Array(3).fill(' --protocol 5'));
  });

  it('omits disabled components', () => {
    const kindsOf = (change: (values: Values) => void) => render(change).resources.map(({ kind }) => kind);
    expect(kindsOf((v) => Object.assign(v.networkPolicy!, { enabled: false }))).not.toContain(
      'NetworkPolicy',
    );
    expect(kindsOf(() => {})).not.toContain('ServiceMonitor');
    expect(kindsOf((v) => Object.assign(v.metrics!, { serviceMonitor: true }))).toContain('ServiceMonitor');
    const without = render((v) => Object.assign(v.meters!, { enabled: false }));
    expect(without.texts.get('nodes.yaml')).not.toContain('--broker');
    expect(without.resources.map(({ metadata }) => metadata.name)).not.toContain('turin-broker');
    const named = render((v) => Object.assign(v, { storageClass: 'fast' }));
    expect(named.texts.get('nodes.yaml')!.match(/storageClassName: fast/g)).toHaveLength(2);
  });

  it('leaves no template syntax in the output', () => {
    for (const [name, text] of texts) expect(text, name).not.toMatch(/\{\{|\}\}|<no value>|<nil>|map\[/);
  });
});
