import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { createMetrics, METRICS, type MetricValues } from '../../node/platform/metrics/registry.ts';
import { readYaml } from '../../testnet/deploy/compose/testing/yaml.ts';
import { composeFiles } from './files.ts';
import { helmFiles } from './helm.ts';
import { PANELS } from './panels.ts';
import { DESCRIPTION_FLAGS } from './testnet.ts';
import { yamlText } from './yaml.ts';

const FOLDER = fileURLToPath(new URL('../../testnet/deploy/compose/', import.meta.url));
const FILES = await composeFiles({});

interface Service {
  image: string;
  command?: string[];
  environment?: Record<string, string>;
  volumes?: string[];
  ports?: string[];
  configs?: { source: string; target: string }[];
  depends_on?: Record<string, unknown> | string[];
}
interface Compose {
  services: Record<string, Service>;
  configs: Record<string, { file: string }>;
  volumes: Record<string, unknown>;
}
const compose = readYaml(FILES.get('compose.yaml')!)[0] as Compose;
const nodes = Object.entries(compose.services).filter(([name]) => /^n\d+$/.test(name));

describe('YAML', () => {
  it('round-trips', () => {
    const value = {
      a: 'x',
      b: ['1', 1, null, true, 'true', 'no', '', ' y', '#c', 'a: b', '$x'],
      c: {},
      d: [],
      e: [{ f: 'g', h: [[1, 2], { i: 'line\nline' }] }, []],
      '1': '- x',
    };
    expect(readYaml(yamlText(value))).toEqual([value]);
  });
});

describe('the Compose files', () => {
  it('are up to date (otherwise run node scripts/compose.mjs)', () => {
    for (const [name, text] of FILES) expect(readFileSync(join(FOLDER, name), 'utf8'), name).toBe(text);
    const written = readdirSync(FOLDER).filter((name) => name !== 'testing' && !name.endsWith('.ts'));
    expect(written.sort()).toEqual([...FILES.keys()].sort());
  });

  it('have a service per node, the meters, a broker, Prometheus and Grafana', () => {
    expect(nodes).toHaveLength(12);
    const others = Object.keys(compose.services).filter((name) => !/^n\d+$/.test(name));
    expect(others).toEqual(['broker', 'meters', 'prometheus', 'grafana']);
  });

  it('share no volume or port between services, and publish ports on localhost only', () => {
    const services = Object.values(compose.services);
    const volumes = services.flatMap((service) => service.volumes ?? []).map((one) => one.split(':')[0]!);
    expect(new Set(volumes).size).toBe(volumes.length);
    expect(volumes.sort()).toEqual(Object.keys(compose.volumes).sort());
    const ports = services.flatMap((service) => service.ports ?? []);
    expect(ports).toHaveLength(3);
    for (const port of ports) expect(port).toMatch(/^127\.0\.0\.1:(\d+):\1$/);
    expect(new Set(ports).size).toBe(ports.length);
  });

  it('reference only existing services, configurations and files', () => {
    for (const { depends_on: needs = {}, configs = [] } of Object.values(compose.services)) {
      for (const name of Array.isArray(needs) ? needs : Object.keys(needs)) {
        expect(Object.keys(compose.services)).toContain(name);
      }
      for (const { source } of configs) expect(FILES.has(compose.configs[source]!.file.slice(2))).toBe(true);
    }
  });

  it('give Prometheus the shipped alert rules', () => {
    const readMounted = (path) => {
      const { source } = compose.services.prometheus.configs.find(({ target }) => target === path);
      return readYaml(FILES.get(posix.basename(compose.configs[source].file)))[0];
    };
    const { rule_files: names } = readMounted('/etc/prometheus/prometheus.yml');
    const shipped = readFileSync(join(FOLDER, '../../../docs/examples/prometheus-alerts.yml'), 'utf8');

    expect(names.map((name) => readMounted(posix.resolve('/etc/prometheus', name)))).toEqual(
      readYaml(shipped),
    );
  });

  it('take the genesis time from the environment, and start nothing without it', () => {
    const ours = Object.values(compose.services).filter(({ image }) => image.includes('wattmesh'));
    expect(ours).toHaveLength(13);
    for (const { environment } of ours) {
      expect(environment!.WATTMESH_GENESIS_TIME).toMatch(/^\$\{WATTMESH_GENESIS_TIME:\?/);
    }
  });

  it('take the options of a testnet', () => {
    expect(DESCRIPTION_FLAGS).toEqual(
      expect.arrayContaining([
        'prosumers',
        'policy',
        'prices',
        'zone',
        'warm-up-days',
        'start-hour',
        'steps',
      ]),
    );
  });

  it('follow a description: homes share services, and steps add the report', async () => {
    const root = join(FOLDER, '../../..');
    const prices = join(root, 'turin', 'prices.csv');
    const flags = { preset: 'turin-100', prosumers: '30', policy: 'none', steps: '3' };
    const files = await composeFiles(flags, { out: join(root, 'turin'), root });
    const { services } = readYaml(files.get('compose.yaml')!)[0] as Compose;

    expect(Object.keys(services).slice(10, 15)).toEqual(['n10', 'homes-10', 'homes-11', 'meters', 'report']);
    expect(services.n01).toMatchObject({ build: { context: '..' } });
    expect(services['homes-11']!.command![2]).toContain('--prosumers=30 --policy=none --steps=3 ');
    expect(services.report!.command![2]).toContain('--url http://n01:8645 --steps=3 --out');
    expect(files.get('prometheus.yml')).toContain('homes-11:8654');
    await expect(composeFiles({ prices, date: '2024-08-15' })).rejects.toMatchObject({
      code: 'PRICE_FILE_MISSING',
    });
  });

  it('contain valid JSON and YAML', () => {
    for (const [name, text] of FILES) {
      if (/\.ya?ml$/.test(name)) expect(readYaml(text), name).toHaveLength(1);
      if (name.endsWith('.json')) expect(JSON.parse(text), name).toHaveProperty('panels');
    }
    const [{ scrape_configs: jobs }] = readYaml(FILES.get('prometheus.yml')!) as [
      { scrape_configs: { static_configs: { targets: string[] }[] }[] },
    ];
    expect(jobs[0]!.static_configs[0]!.targets).toEqual(nodes.map(([name]) => `${name}:8645`));
  });
});

const COMPOSE = ['docker-compose', 'docker compose'].find(
  (program) => spawnSync('sh', ['-c', `${program} version`]).status === 0,
);

it.skipIf(COMPOSE === undefined)(
  'are accepted by Compose, which requires a genesis time (skipped if it is not installed)',
  () => {
    const config = (WATTMESH_GENESIS_TIME?: string) =>
      spawnSync('sh', ['-c', `${COMPOSE} --file ${FOLDER}compose.yaml config --format json`], {
        env: { PATH: process.env.PATH, ...(WATTMESH_GENESIS_TIME && { WATTMESH_GENESIS_TIME }) },
        encoding: 'utf8',
      });
    const { status, stdout, stderr } = config('2026-06-01T10:00:00Z');
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
    const { services } = JSON.parse(stdout) as Compose;
    expect(Object.keys(services).sort()).toEqual(Object.keys(compose.services).sort());
    expect(config().stderr).toContain('WATTMESH_GENESIS_TIME');
  },
);

it('has the current options in the Helm chart (otherwise run node scripts/compose.mjs)', () => {
  for (const [path, text] of helmFiles(join(import.meta.dirname, '../..')))
    expect(readFileSync(path, 'utf8'), path).toBe(text);
});

describe('the dashboard', () => {
  const LABELS = ['author', 'member', 'code', 'state', 'version', 'build'];
  const WORDS = new Set(['sum', 'max', 'min', 'rate', 'increase', 'by', 'up', ...LABELS]);
  const expressions = PANELS.flatMap(({ title, queries }) =>
    queries.map(([, text]) => [title, text] as const),
  );

  it('queries only existing metrics, and counters by their rate', async () => {
    const values = Object.fromEntries(
      Object.entries(METRICS).map(([name, metric]) => [name, 'label' in metric ? { 'p-0001': 1 } : 1]),
    );
    const scrape = await createMetrics().render(values as unknown as MetricValues);
    const kinds = new Map(
      [...scrape.matchAll(/^# TYPE (\S+) (\S+)$/gm)].map(([, name, kind]) => [name, kind]),
    );
    expect(kinds.size).toBeGreaterThan(Object.keys(METRICS).length);
    for (const [title, expression] of expressions) {
      const bare = expression.replace(/\{[^}]*\}/g, '');
      const words = [...bare.matchAll(/(?<![\w[])[a-z_]\w*/g)].map(([word]) => word);
      const names = words.filter((word) => !WORDS.has(word));
      if (!words.includes('up')) expect(names.length, title).toBeGreaterThan(0);
      for (const name of names) {
        expect(kinds.has(name), `${title}: ${name}`).toBe(true);
        const isRate = new RegExp(`(?:rate|increase)\\(${name}\\[\\d+[ms]\\]\\)`).test(bare);
        const isCounter = kinds.get(name) === 'counter';
        // Per-author counts cover the whole chain, so their absolute value is meaningful.
        if (name !== 'wattmesh_miner_omitted_transactions_total')
          expect(isRate, `${title}: ${name}`).toBe(isCounter);
      }
    }
  });

  it('limits every metric to the chosen job', () => {
    const { panels } = JSON.parse(FILES.get('grafana-dashboard.json'));
    for (const { expr } of panels.flatMap(({ targets }) => targets))
      expect(expr.replace(/\w+\{job="\$job"\}/g, ''), expr).not.toMatch(/_|\bup\b/);
  });

  it('has balanced queries, and panels that fit', () => {
    for (const [title, text] of expressions) {
      let depth = 0;
      for (const [mark] of text.matchAll(/[()]/g)) {
        depth += mark === '(' ? 1 : -1;
        expect(depth, title).toBeGreaterThanOrEqual(0);
      }
      expect(depth, title).toBe(0);
    }
    const { panels } = JSON.parse(FILES.get('grafana-dashboard.json')!) as {
      panels: { gridPos: { x: number; y: number; w: number; h: number } }[];
    };
    const cells = new Set<string>();
    for (const { gridPos } of panels) {
      const { x, y, w, h } = gridPos;
      expect(x + w).toBeLessThanOrEqual(24);
      for (let i = x; i < x + w; i++) {
        for (let j = y; j < y + h; j++) {
          expect(cells.has(`${i} ${j}`), JSON.stringify(gridPos)).toBe(false);
          cells.add(`${i} ${j}`);
        }
      }
    }
  });
});
