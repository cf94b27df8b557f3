import { expect, it, onTestFinished, vi } from 'vitest';
import { createMetrics, METRICS, type MetricValues } from './registry.ts';

const values = Object.fromEntries(
  Object.entries(METRICS).map(([name, metric]) => [name, 'label' in metric ? {} : 1]),
) as MetricValues;

const readValue = (text, name) => Number(new RegExp(`^${name} (\\S+)$`, 'm').exec(text)[1]);

it('exports process metrics under their standard names only', async () => {
  const text = await createMetrics().render(values);

  expect(readValue(text, 'process_resident_memory_bytes')).toBeGreaterThan(1e6);
  expect(text).not.toMatch(/wattmesh_(process|nodejs)_/);
});

it('counts the CPU time that was used before the first scrape', async () => {
  const before = process.cpuUsage();
  const text = await createMetrics().render(values);
  const after = process.cpuUsage();

  for (const [name, read] of [
    ['process_cpu_user_seconds_total', ({ user }) => user],
    ['process_cpu_system_seconds_total', ({ system }) => system],
    ['process_cpu_seconds_total', ({ user, system }) => user + system],
  ]) {
    const microseconds = Math.round(readValue(text, name) * 1e6);
    expect(microseconds, name).toBeGreaterThanOrEqual(read(before));
    expect(microseconds, name).toBeLessThanOrEqual(read(after));
  }
});

it("reports the event loop's lag as unknown until it has been measured", async () => {
  const metrics = createMetrics();
  const readLags = async () => {
    const text = await metrics.render(values);
    return ['min', 'p99', 'max'].map((name) => readValue(text, `nodejs_eventloop_lag_${name}_seconds`));
  };

  expect(await readLags()).toEqual([Number.NaN, Number.NaN, Number.NaN]);
  await expect.poll(readLags, { timeout: 30_000 }).toSatisfy(([min, , max]) => min > 0 && min <= max);
});

it('samples the event loop so rarely that a night of sleep leaves few samples to make up for', () => {
  const timers = vi.spyOn(globalThis, 'setInterval');
  onTestFinished(() => timers.mockRestore());
  createMetrics();

  expect(timers.mock.calls.map(([, everyMs]) => everyMs)).toEqual([5000]);
});

it('keeps apart the values of two nodes in one process that are scraped at once', async () => {
  const metrics = createMetrics();
  const texts = await Promise.all(
    [7, 8].map((peers) => metrics.render({ ...values, wattmesh_peers: peers })),
  );

  expect(texts.map((text) => readValue(text, 'wattmesh_peers'))).toEqual([7, 8]);
});

it('gives a counter several labels', async () => {
  const text = await createMetrics().render({
    ...values,
    wattmesh_gossip_messages_total: { 'tx,ignore,MEMPOOL_FULL': 3 },
  });
  expect(text).toContain(
    'wattmesh_gossip_messages_total{topic="tx",verdict="ignore",reason="MEMPOOL_FULL"} 3\n',
  );
});

it('sets labelled gauges and unknown values at every scrape', async () => {
  const metrics = createMetrics();
  for (const active of [1, 0]) {
    const text = await metrics.render({
      ...values,
      wattmesh_warning: { PRICE_STALE: active },
      wattmesh_fund_euros: Number.NaN,
    });
    expect(text).toContain(`wattmesh_warning{code="PRICE_STALE"} ${active}\n`);
    expect(text).toMatch(/^wattmesh_fund_euros nan$/im);
  }
});
