import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { askPolicyReport, wasDecidedByFile } from '../../../../testnet/run/policy.ts';
import { buildNodeConfig, deriveNodeKeys } from '../../../../testnet/setup/folders.ts';
import { buildGenesis } from '../../../inputs/community/genesis.ts';
import { createManifest } from '../../../inputs/community/manifest.ts';
import { writeTestnetFile } from '../../../inputs/community/testnet-file.ts';
import { watchHistory } from '../../testnet-support/history.ts';
import { openJournal } from '../../testnet-support/journal.ts';
import { gatedDevHandlers } from '../dev-gate.ts';
import type { Queries } from '../queries.ts';

const manifest = createManifest({ preset: 'demo', seed: '42', timeMs: 0, portBase: 1 });
const genesis = buildGenesis(manifest);
const node = manifest.nodes[0]!;
const log = { warn: () => expect.unreachable() };
const context = { access: 'read' } as const;

/** A node as in a container, which has mined one block since its last start. */
function createNode({ hasFile = true, membersOnly = false, lab = null as string | null } = {}) {
  const dataDir = mkdtempSync(join(tmpdir(), 'wattmesh-records-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const urls = manifest.nodes.map(({ name }) => `http://${name}:8645`);
  if (hasFile) writeTestnetFile(dataDir, node, { manifest, urls, metersUrl: null });

  const config = { ...buildNodeConfig(manifest, node, []), feeds: { seed: '1' }, dev: false, lab };
  const core = {
    chain: { rules: { genesis: { ...genesis, membersOnly } }, finalOnDisk: () => ({ height: 0 }) },
    clockMs: () => 60_000,
    stats: () => ({ blocksMined: 1, blocksStale: 0 }),
  };
  const handlers = gatedDevHandlers({ access: { dataDir, config, core } } as unknown as Queries);
  const getRecord = async () => handlers.lab_getRecord({ steps: 2, history: true }, context);
  const askAll = () => [
    getRecord(),
    handlers.lab_getTestnet({}, context),
    handlers.lab_getPolicyResults({ steps: 2 }, context),
    handlers.lab_getHomes({ fromStep: 0, steps: 2 }, context),
  ];
  return { dataDir, core, handlers, getRecord, askAll };
}

it.each([
  ['a node outside a testnet', { hasFile: false }],
  ["a founded community's node with a testnet's file", { membersOnly: true }],
  ["a founded community's node with a lab folder", { membersOnly: true, lab: '..' }],
])('%s serves no records', async (_, options) => {
  const { handlers, askAll } = createNode(options);
  const answers = await Promise.allSettled([...askAll(), handlers.lab_getNodes({}, context)]);
  expect(answers.map((answer) => answer.status === 'rejected' && answer.reason.code)).toEqual(
    Array(5).fill('LAB_DISABLED'),
  );
});

it('a testnet node serves its records without a key, and injects no faults', async () => {
  const { handlers, askAll } = createNode();
  const served = JSON.stringify(await Promise.all(askAll()));
  expect(served).toContain('http://n12:8645');
  for (const key of Object.values(deriveNodeKeys(manifest, node))) if (key) expect(served).not.toContain(key);

  const heal = handlers.lab_act({ verb: 'heal', oneWay: false, wait: false }, context);
  await expect(heal).rejects.toMatchObject({ code: 'LAB_DISABLED' });
});

it('the record outlives restarts and a torn line', async () => {
  const { dataDir, getRecord } = createNode();
  const expired = (step: number) => ({ id: `t${step}`, kind: 'order', step }) as const;

  const first = openJournal(dataDir, 100, log);
  first.note({ event: 'tip', hash: 'a', atMs: 110, blocksMined: 2, blocksStale: 0 });
  first.note({ event: 'tip', hash: 'b', atMs: 120, blocksMined: 4, blocksStale: 1 });
  first.note({ event: 'expired', transaction: expired(1) });
  appendFileSync(join(dataDir, 'journal.jsonl'), '{"event":"ti');
  openJournal(dataDir, 200, log);
  const third = openJournal(dataDir, 300, log);
  third.note({ event: 'tip', hash: 'c', atMs: 310, blocksMined: 1, blocksStale: 0 });
  third.note({ event: 'expired', transaction: expired(2) });

  expect(await getRecord()).toMatchObject({
    startsMs: [100, 200, 300],
    blocksMined: 5,
    blocksStale: 1,
    expired: [expired(1)],
  });
  expect(await getRecord()).not.toHaveProperty('mining');
});

it('serves the time at which mining was stopped, once it has resumed', async () => {
  const { dataDir, core, handlers } = createNode();
  const history = watchHistory(openJournal(dataDir, 100, log), core, { isLight: true });
  const mining = history.recordAnswers({ mining_stop() {}, mining_start() {} });

  const beforeMs = Date.now();
  await mining.mining_stop();
  await mining.mining_start();

  const activity = await handlers.lab_getActivity({ fromStep: 0, steps: 2 }, context);
  expect(activity.history.miningStopsMs).toEqual([expect.toSatisfy((ms) => ms >= beforeMs - 1000)]);
});

it('serves the refusal of a transaction of a later step, and says that it does', async () => {
  const { dataDir, handlers } = createNode();
  const refusal = { id: 'aa', kind: 'order', step: 9, code: 'ORDER_CREDIT' };
  openJournal(dataDir, 100, log).note({ event: 'refused', refusal });

  expect(await handlers.lab_getActivity({ fromStep: 0, steps: 2 }, context)).toMatchObject({
    refused: [refusal],
  });
});

it('tells whether one version of the policy file decided the reported steps', async () => {
  const { dataDir, handlers } = createNode();
  const journal = openJournal(dataDir, 100, log);
  const SHA256_OF_ABC = 'ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad';
  for (const [step, fileHash] of [SHA256_OF_ABC, SHA256_OF_ABC, 'edited'].entries()) {
    journal.note({ event: 'policy', policy: 'mine', measure: null, fileHash, result: { step } as never });
  }

  const check = (text: string, steps: number) => {
    const path = join(dataDir, 'policy.mjs');
    writeFileSync(path, text);
    const addresses = manifest.nodes.map(({ name }) => ({ name, url: '' }));
    const call = async () => handlers.lab_getPolicyResults({ steps }, context);
    return wasDecidedByFile({ testnet: { manifest }, addresses, steps }, path, () => call as never);
  };
  expect(await check('abc', 2)).toBe(true);
  expect(await check('abc', 3)).toBe(false);
  expect(await check('abd', 2)).toBe(false);
});

it('reports a policy file under the name and measure that it declared', async () => {
  const addresses = manifest.nodes.map(({ name }) => ({ name, url: '' }));
  const run = { testnet: { manifest: { ...manifest, policyFile: 'policy.mjs' } }, addresses, steps: 2 };
  const call = async () => ({ policy: 'mine', measure: 'peakImport', results: [] });

  const report = await askPolicyReport(run, () => call as never);

  expect(report).toMatchObject({ name: 'mine', measure: 'peakImport', currency: 'EUR' });
});

it('skips and counts damaged lines, and reads each line once', async () => {
  const { dataDir, getRecord, handlers } = createNode();
  const path = join(dataDir, 'journal.jsonl');
  const journal = openJournal(dataDir, 100, log);
  appendFileSync(path, `{"event":\nnull\n{"event":"policy"}\n${'\0'.repeat(3e6)}\n`);
  journal.note({ event: 'started', atMs: 200 });
  expect(await getRecord()).toMatchObject({ startsMs: [100, 200], damagedLines: 4 });

  writeFileSync(path, 'already read', { flag: 'r+' });
  journal.note({ event: 'started', atMs: 300 });
  expect(await getRecord()).toMatchObject({ startsMs: [100, 200, 300], damagedLines: 4 });
  expect(await handlers.lab_getPolicyResults({ steps: 2 }, context)).toMatchObject({ damagedLines: 4 });
});

it('counts the blocks beyond the tips that it lists, for concurrent callers', async () => {
  const { dataDir, getRecord } = createNode();
  const tips = Array.from({ length: 20_010 }, (_, i) => ({
    event: 'tip',
    hash: 'a'.repeat(64),
    atMs: i,
    blocksMined: i + 1,
    blocksStale: 0,
  }));
  writeFileSync(join(dataDir, 'journal.jsonl'), tips.map((tip) => `${JSON.stringify(tip)}\n`).join(''));
  openJournal(dataDir, 30_000, log);

  for (const record of await Promise.all([getRecord(), getRecord()])) {
    expect([record.tips.at(-1)!.atMs, record.blocksMined, record.damagedLines]).toEqual([19_999, 20_011, 0]);
  }
});

it('the record holds an own block that never became the tip, and each change of the final height', async () => {
  const { dataDir, getRecord } = createNode();
  const journal = openJournal(dataDir, 100, log);
  const noteTip = (atMs, finalHeight) =>
    journal.note({ event: 'tip', hash: `t${atMs}`, atMs, finalHeight, blocksMined: 0, blocksStale: 0 });

  noteTip(110, 3);
  journal.note({ event: 'mined', height: 16, hash: 'lost', atMs: 115 });
  noteTip(120, 3);
  noteTip(130, 5);

  expect((await getRecord()).mining).toEqual({
    mined: [{ height: 16, hash: 'lost', minedMs: 115 }],
    finalHeights: [
      { height: 3, atMs: 110 },
      { height: 5, atMs: 130 },
    ],
  });
});
