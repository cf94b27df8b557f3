/** Runs the Grafana dashboard's queries against a real Prometheus that scrapes a real testnet. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { readRunningFile } from '../../../node/inputs/config/running-file.ts';
import { freePort } from '../../../node/platform/util/testing/port.ts';
import { PANELS } from '../../../scripts/deploy/dashboard.ts';
import { composeFiles } from '../../../scripts/deploy/files.ts';
import { yamlText } from '../../../scripts/deploy/yaml.ts';
import { sharedTestnet } from '../../testing/testnet.ts';
import { readYaml } from './testing/yaml.ts';

const LIMIT_MS = 300_000;
const isInstalled = spawnSync('prometheus', ['--version']).status === 0;

type Config = {
  global: Record<string, string>;
  scrape_configs: { relabel_configs: Record<string, string | string[]>[] }[];
};

const { dir, up } = sharedTestnet();
const home = mkdtempSync(join(tmpdir(), 'wattmesh-prometheus-'));
let prometheus: ChildProcess | null = null;
afterAll(async () => {
  if (prometheus !== null) {
    const ended = new Promise((resolve) => prometheus!.once('exit', resolve));
    prometheus.kill();
    await ended;
  }
  rmSync(home, { recursive: true, force: true });
}, LIMIT_MS);

const PROMETHEUS_FILE = (await composeFiles({})).get('prometheus.yml')!;

/** Writes the Compose project's Prometheus config, with service names mapped to the testnet's nodes. */
function writeConfig(): string {
  const [config] = readYaml(PROMETHEUS_FILE) as [Config];
  config.global.scrape_interval = '1s';
  for (const name of readdirSync(join(dir, 'nodes'))) {
    const { host } = new URL(readRunningFile(join(dir, 'nodes', name))!.url);
    const leadTo = { source_labels: ['node'], regex: name, target_label: '__address__', replacement: host };
    config.scrape_configs[0]!.relabel_configs.push(leadTo);
  }
  const path = join(home, 'prometheus.yml');
  writeFileSync(path, yamlText(config));
  return path;
}

/** The current values of a query. Fails if Prometheus rejects it. */
async function valuesOf(url: string, query: string): Promise<number[]> {
  const answer = await fetch(`${url}/api/v1/query?query=${encodeURIComponent(query)}`);
  const body = (await answer.json()) as { error?: string; data?: { result: { value: [number, string] }[] } };
  expect(body.error, query).toBeUndefined();
  return body.data!.result.map(({ value }) => Number(value[1]));
}

it.skipIf(!isInstalled)(
  'every panel of the dashboard has an answer (skipped where prometheus is not installed)',
  async () => {
    await up();
    const port = await freePort();
    const url = `http://127.0.0.1:${port}`;
    const args = [`--config.file=${writeConfig()}`, `--storage.tsdb.path=${join(home, 'data')}`];
    prometheus = spawn('prometheus', [...args, `--web.listen-address=127.0.0.1:${port}`], {
      stdio: 'ignore',
    });
    await expect
      .poll(
        () =>
          fetch(`${url}/-/ready`).then(
            ({ ok }) => ok,
            () => false,
          ),
        { timeout: LIMIT_MS },
      )
      .toBe(true);
    await expect.poll(() => valuesOf(url, 'sum(up)'), { timeout: LIMIT_MS, interval: 500 }).toEqual([12]);
    for (const [title, query] of PANELS.flatMap(({ title, queries }) =>
      queries.map(([, text]) => [title, text]),
    )) {
      await expect
        .poll(() => valuesOf(url, query!), {
          message: `${title}: ${query}`,
          timeout: LIMIT_MS,
          interval: 500,
        })
        .toSatisfy((values: number[]) => values.length > 0 && values.every(Number.isFinite));
    }
  },
  LIMIT_MS,
);
