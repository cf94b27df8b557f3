/** A real Prometheus scrapes a real testnet, as Compose does and as the monitoring guide says. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readRunningFile } from '../../../node/inputs/config/running-file.ts';
import { composeFiles } from '../../../scripts/deploy/files.ts';
import { sharedTestnet } from '../../testing/testnet.ts';
import { hasPrometheus, listDashboardQueries, PATIENCE, startPrometheus } from './testing/prometheus.ts';
import { readYaml } from './testing/yaml.ts';

type Config = {
  global: Record<string, string>;
  rule_files: string[];
  scrape_configs: { relabel_configs: Record<string, string | string[]>[] }[];
};

const ROOT = join(import.meta.dirname, '../../..');
const { dir, up } = sharedTestnet();
const PROMETHEUS_FILE = (await composeFiles({})).get('prometheus.yml')!;

/** The Compose project's Prometheus config, with service names mapped to the testnet's nodes. */
function buildComposeConfig(): Config {
  const [config] = readYaml(PROMETHEUS_FILE) as [Config];
  config.global.scrape_interval = '1s';
  config.rule_files = config.rule_files.map((name) => join(import.meta.dirname, name));
  for (const name of readdirSync(join(dir, 'nodes'))) {
    const { host } = new URL(readRunningFile(join(dir, 'nodes', name))!.url);
    const leadTo = { source_labels: ['node'], regex: name, target_label: '__address__', replacement: host };
    config.scrape_configs[0]!.relabel_configs.push(leadTo);
  }
  return config;
}

/** The guide's config, with the folders of this checkout and this testnet. */
function buildGuideConfig() {
  const [, text] = /```yaml\n(.*?)```/s.exec(readFileSync(join(ROOT, 'docs/guides/monitoring.md'), 'utf8'));
  const [config] = readYaml(text.replace('- docs/', `- ${ROOT}/docs/`).replace('[watched/', `[${dir}/`));
  return { ...config, global: { scrape_interval: '1s', evaluation_interval: '1s' } };
}

it.skipIf(!hasPrometheus)(
  "starts with Compose's config and rules, and reaches every node (needs prometheus)",
  async () => {
    await up();
    const ask = await startPrometheus(buildComposeConfig());
    await expect.poll(() => ask('sum(up)'), PATIENCE).toMatchObject([{ value: 12 }]);
  },
  300_000,
);

it.skipIf(!hasPrometheus)(
  'finds the nodes by name in the target file, and has data for every panel (needs prometheus)',
  async () => {
    const nodes = await up();
    const ask = await startPrometheus(buildGuideConfig());
    const listAnswering = async () => (await ask('up == 1')).map(({ labels }) => labels.instance).sort();
    await expect.poll(listAnswering, PATIENCE).toEqual(nodes.map(({ name }) => name));

    // A healthy network has no line by code.
    const queries = listDashboardQueries('wattmesh').filter(({ legend }) => !legend.includes('{{code}}'));
    for (const { title, query } of queries) {
      await expect
        .poll(() => ask(query), { message: `${title}: ${query}`, ...PATIENCE })
        .toSatisfy((series) => series.length > 0 && series.every(({ value }) => Number.isFinite(value)));
    }

    expect(await ask('ALERTS{alertstate="firing"}')).toEqual([]);
  },
  300_000,
);
