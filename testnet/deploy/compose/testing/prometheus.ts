/** A real Prometheus for one test, and the queries of the Grafana dashboard as Grafana would send them. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { freePort } from '../../../../node/platform/util/testing/port.ts';
import { type Yaml, yamlText } from '../../../../scripts/deploy/yaml.ts';

export interface Series {
  readonly labels: Record<string, string>;
  readonly value: number;
}

interface Dashboard {
  panels: { title: string; targets: { expr: string; legendFormat: string }[] }[];
}

interface QueryAnswer {
  error?: string;
  data: { result: { metric: Record<string, string>; value: [number, string] }[] };
}

export const PATIENCE = { timeout: 120_000, interval: 500 };
export const hasPrometheus = spawnSync('prometheus', ['--version']).status === 0;

export function listDashboardQueries(job: string): { title: string; query: string; legend: string }[] {
  const file = new URL('../grafana-dashboard.json', import.meta.url);
  const { panels } = JSON.parse(readFileSync(file, 'utf8')) as Dashboard;

  return panels.flatMap(({ title, targets }) =>
    targets.map(({ expr, legendFormat }) => ({
      title,
      query: expr.replaceAll('$job', job),
      legend: legendFormat,
    })),
  );
}

/** Returns the function that reads a query's current series, and fails if Prometheus rejects it. */
export async function startPrometheus(config: Yaml): Promise<(query: string) => Promise<Series[]>> {
  const home = mkdtempSync(join(tmpdir(), 'wattmesh-prometheus-'));
  writeFileSync(join(home, 'prometheus.yml'), yamlText(config));

  const address = `127.0.0.1:${await freePort()}`;
  const child = spawn('prometheus', [`--web.listen-address=${address}`], { cwd: home, stdio: 'ignore' });
  const ended = once(child, 'exit');
  onTestFinished(async () => {
    child.kill();
    await ended;
    rmSync(home, { recursive: true, force: true });
  });

  await expect.poll(async () => (await fetch(`http://${address}/-/ready`)).ok, PATIENCE).toBe(true);

  return async (query) => {
    const answer = await fetch(`http://${address}/api/v1/query?query=${encodeURIComponent(query)}`);
    const { error, data } = (await answer.json()) as QueryAnswer;
    expect(error, query).toBeUndefined();
    return data.result.map(({ metric, value }) => ({ labels: metric, value: Number(value[1]) }));
  };
}
