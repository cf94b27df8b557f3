/** A report on the recorded evidence of a sound network, to which a home is added that joins in step 2 of 4. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { parse } from 'csv-parse/sync';
import { afterEach, expect, it, vi } from 'vitest';
import { readExample } from '../../node/cli/testing/fake-node.ts';
import * as pool from '../../node/daemon/rpc/client-pool.ts';
import { presetOf } from '../../node/inputs/community/configured.ts';
import { renderReport } from '../../node/lab/studies/report/page.ts';
import { readReportInput } from '../../node/lab/studies/report/read.ts';
import * as proofs from '../../node/outputs/reports/chain/kpis-proofs.ts';
import { scratchFile } from '../../node/platform/files/testing/scratch.ts';
import * as amounts from '../checks/amounts/index.ts';
import * as evidence from '../checks/evidence.ts';
import { concludeRun } from './results.ts';

afterEach(() => vi.restoreAllMocks());

/** The new home, x01, is a copy of n05. */
function addHome(seen) {
  const { manifest, data, nodes, lines } = seen;
  const node = { ...manifest.nodes[4], name: 'x01', member: 5, joined: true };
  manifest.nodes.push(node);
  nodes.push({ ...nodes[4], node, config: { ...nodes[4].config, name: 'x01', member: 5 } });
  for (const { homes } of lines) homes['p-0005'] = homes['p-0004'];

  data.memberChanges = [{ member: 'p-0005', kind: 'joined', step: 2 }];
  data.prosumers.push({ ...data.prosumers[4], id: 'p-0005' });
  const copied = data.settlements.filter(({ member, step }) => member === 'p-0004' && step >= 2);
  data.settlements.push(...copied.map((line) => ({ ...line, member: 'p-0005' })));
  return seen;
}

/** The recording has no whole blocks, so the two audits that read them are left out. */
function serve(seen) {
  vi.spyOn(evidence, 'gatherEvidence').mockResolvedValue(seen);
  vi.spyOn(amounts, 'checkAmounts').mockResolvedValue([]);
  vi.spyOn(proofs, 'auditProofs').mockResolvedValue(seen.audit);

  const answers = {
    prosumer_get: () => ({ ...seen.manifest.nodes[5].home, ...seen.data.prosumers[5] }),
    market_getStep: ({ step }) => ({ calendarMs: step * 3_600_000 }),
    regulator_listActions: () => ({ items: [], nextCursor: null }),
    price_getHistory: () => ({ items: [], nextToStep: null }),
    billing_getActivity: () => ({ items: [], nextCursor: null }),
  };
  vi.spyOn(pool, 'callOf').mockReturnValue(async (method, params) => ({
    ...readExample(method),
    ...answers[method]?.(params),
  }));
}

it('reports on a home that joined, under the name of its node', async () => {
  const recording = readFileSync(new URL('../checks/testing/recording.json.gz', import.meta.url));
  const seen = addHome(JSON.parse(gunzipSync(recording).toString()));
  const { manifest, steps, finality, verification } = seen;
  seen.nodes[1].activity.disturbances.push({ cause: 'down', fromMs: 0, untilMs: manifest.timeMs + 60_000 });
  seen.data.settlements.find(({ member }) => member === 'p-0001').substituted = true;
  serve(seen);

  const { dir } = scratchFile();
  const summary = await concludeRun(
    {
      testnet: { dir, manifest },
      addresses: verification.nodes.map(({ name }) => ({ name, url: name })),
      preset: presetOf(manifest),
      steps,
      output: { line() {}, isVerbose: true },
      listStopped: () => [],
      startOptions: { signal: new AbortController().signal },
    },
    {
      finished: { name: 'finished', status: 'passed', ok: true, detail: '' },
      finality,
      usage: null,
      clockRate: 1,
    },
  );

  expect(summary).toMatchObject({ members: 6, outcome: { members: 6, basis: 'own-home' } });
  expect(summary.coverage.memberChanges).toMatchObject([{ member: 'p-0005', kind: 'joined', step: 2 }]);

  const readRows = (name) => parse(readFileSync(join(dir, name)), { columns: true });
  expect(readRows('prosumer_stats.csv').filter(({ id }) => id === 'p-0005')).toMatchObject([
    { step: '2', name: 'x01', pv_capacity_wp: '2250' },
    { step: '3', name: 'x01', import_wh: '131' },
  ]);
  expect(readRows('savings.csv').at(-1).member).toBe('p-0005');

  // The page opens with the verdict, and with what weighs on it.
  const [top] = renderReport(readReportInput(dir), '').html.split('<h2');
  expect(top).toMatch(/All 5 nodes agree on 61 final blocks.*Checks: /);
  expect(top).toMatch(
    /Faults during this run: n02 was down\..*1 of 22 readings was estimated: 1 \(n02 was down\)/,
  );
  expect(top).toContain('Not checked: whether no node met a bug (');
});
