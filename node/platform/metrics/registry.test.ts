import { expect, it } from 'vitest';
import { createMetrics, METRICS, type MetricValues } from './registry.ts';

const values = Object.fromEntries(
  Object.entries(METRICS).map(([name, metric]) => [name, 'label' in metric ? {} : 1]),
) as MetricValues;

it('exports process metrics under their standard and their prefixed names', async () => {
  const text = await createMetrics().render(values);
  for (const name of [
    'process_cpu_seconds_total',
    'process_resident_memory_bytes',
    'nodejs_heap_size_used_bytes',
  ]) {
    expect(text).toContain(`\n${name} `);
    expect(text).toContain(`\nwattmesh_${name} `);
  }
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
