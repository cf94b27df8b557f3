import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it, onTestFinished, vi } from 'vitest';
import { presetOf } from '../../node/inputs/community/configured.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { gatherEvidence } from '../checks/evidence.ts';
import { concludeRun } from './results.ts';

vi.mock('../checks/evidence.ts', { spy: true });
vi.mock('../../node/daemon/rpc/client-pool.ts', async (original) => ({
  ...(await original()),
  callOf: () => async () => {
    throw new WattmeshError({ code: 'NODE_UNREACHABLE', message: 'the node is gone', remedy: 'start it' });
  },
}));

it('writes a failed summary when nodes die after their verification', async () => {
  const recording = new URL('../checks/testing/recording.json.gz', import.meta.url);
  const healthy = JSON.parse(gunzipSync(readFileSync(recording)).toString());
  gatherEvidence.mockResolvedValueOnce(healthy);

  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-results-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));

  const { manifest, steps, finality, verification } = healthy;
  const run = {
    testnet: { dir, manifest },
    addresses: verification.nodes.map(({ name }) => ({ name, url: name })),
    preset: presetOf(manifest),
    steps,
    output: { line: vi.fn(), isVerbose: false },
    listStopped: () => [],
    startOptions: { signal: new AbortController().signal },
  };
  const finished = { name: 'finished', status: 'passed', passed: true, detail: '' };
  await concludeRun(run, {
    finished,
    finality,
    usage: null,
    clockRate: 1,
    wasLaunched: true,
    restartLimitMs: 0,
  });

  const { checks } = JSON.parse(readFileSync(join(dir, 'summary.json'), 'utf8'));
  expect(checks.find(({ name }) => name === 'every node answers').status).toBe('failed');
  expect(run.output.line).toHaveBeenCalledWith('A node stopped answering while the results were read.');
});
