/** Runs the Grafana dashboard's queries against a real Prometheus that scrapes a real testnet as Compose does. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readRunningFile } from '../../../node/inputs/config/running-file.ts';
import { composeFiles } from '../../../scripts/deploy/files.ts';
import { sharedTestnet } from '../../testing/testnet.ts';
import { hasPrometheus, listDashboardQueries, PATIENCE, startPrometheus } from './testing/prometheus.ts';
import { readYaml } from './testing/yaml.ts';

type Config = {
  global: Record<string, string>;
  scrape_configs: { relabel_configs: Record<string, string | string[]>[] }[];
};

const { dir, up } = sharedTestnet();
const PROMETHEUS_FILE = (await composeFiles({})).get('prometheus.yml')!;

/** The Compose project's Prometheus config, with service names mapped to the testnet's nodes. */
function buildConfig(): Config {
  const [config] = readYaml(PROMETHEUS_FILE) as [Config];
  config.global.scrape_interval = '1s';
  for (const name of readdirSync(join(dir, 'nodes'))) {
    const { host } = new URL(readRunningFile(join(dir, 'nodes', name))!.url);
    const leadTo = { source_labels: ['node'], regex: name, target_label: '__address__', replacement: host };
    config.scrape_configs[0]!.relabel_configs.push(leadTo);
  }
  return config;
}

it.skipIf(!hasPrometheus)(
  'every panel of the dashboard has an answer (skipped where prometheus is not installed)',
  async () => {
    await up();
    const ask = await startPrometheus(buildConfig());
    const readValues = async (query: string) => (await ask(query)).map(({ value }) => value);
    await expect.poll(() => readValues('sum(up)'), PATIENCE).toEqual([12]);

    // A healthy network has no line by code.
    const queries = listDashboardQueries('wattmesh').filter(({ legend }) => !legend.includes('{{code}}'));
    for (const { title, query } of queries) {
      await expect
        .poll(() => readValues(query), { message: `${title}: ${query}`, ...PATIENCE })
        .toSatisfy((values: number[]) => values.length > 0 && values.every(Number.isFinite));
    }
  },
  300_000,
);
