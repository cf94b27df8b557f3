import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { SAMPLE_REORGANISATION } from '../../node/daemon/rpc/schema/samples.ts';
import { openJournal } from '../../node/daemon/testnet-support/journal.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { readEnding } from './ending.ts';

const BILLS = { basis: 'own-home', savingsNanoEur: '7', membersWorseOff: 0, leastSavingNanoEur: '1' };
const SUMMARY = { steps: 24, blocksMined: 238, blocksStale: 21, nodes: [{ height: 200 }], outcome: BILLS };

function createRun(summary: object | string) {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-ending-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const folder = nodeFolder(dir, 'n01');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(dir, 'summary.json'), typeof summary === 'string' ? summary : JSON.stringify(summary));

  const notes: string[] = [];
  const read = (finalHeight = 200) =>
    readEnding({ dir, name: 'n01', finalHeight, finalityDepth: 12 }, (note) => notes.push(note));
  return { folder, notes, read };
}

it("gives the summary's saving, which counts the energy in stores", async () => {
  const withUnusedEnergy = {
    savingsNanoEur: '5',
    membersWorseOff: 1,
    leastSavingNanoEur: '-2',
    memberSavingsNanoEur: { 'p-0000': '-2' },
  };
  const { run } = await createRun({ ...SUMMARY, outcome: { ...BILLS, withUnusedEnergy } }).read();

  expect(run).toEqual({
    steps: 24,
    blocksMined: 238,
    blocksStale: 21,
    saving: {
      savingNanoEur: '5',
      membersWorseOff: 1,
      leastSavingNanoEur: '-2',
      members: [{ member: 'p-0000', savingNanoEur: '-2' }],
    },
  });
});

it("passes on the parts of every home's saving", async () => {
  const amounts = { sharingNanoEur: '5', leviesNanoEur: '3', rewardsNanoEur: '1', refundsNanoEur: '4' };
  const homeSavings = [{ member: 'p-0000', savingNanoEur: '7', ...amounts }];
  const { run } = await createRun({ ...SUMMARY, worseOff: [], homeSavings }).read();

  expect(run).toMatchObject({ worseOff: [], homeSavings });
});

it.each([undefined, null, { ...BILLS, basis: 'metered' }])(
  'has no saving for the outcome %j',
  async (outcome) => {
    expect((await createRun({ ...SUMMARY, outcome }).read()).run).toMatchObject({ steps: 24, saving: null });
  },
);

it('ignores the summary of a testnet that went on', async () => {
  const { read } = createRun(SUMMARY);
  expect([(await read(212)).run?.steps, (await read(213)).run]).toEqual([24, null]);
});

it('warns of a damaged summary, and still opens the chain', async () => {
  const { read, notes } = createRun('{"steps": 2');
  expect((await read()).run).toBeNull();
  expect(notes).toEqual([expect.stringContaining('summary.json')]);
});

it('lists reorganisations over restarts, and knows that release 0.4.0 recorded none', async () => {
  const { folder, read } = createRun(SUMMARY);
  const reorgs = [1, 2].map((depth) => ({ ...SAMPLE_REORGANISATION, depth }));
  for (const reorg of reorgs) openJournal(folder, 0, console).note({ event: 'reorganised', reorg });
  expect(await read()).toMatchObject({ areReorgsKnown: true, reorgs: reorgs.toReversed() });

  writeFileSync(join(folder, 'journal.jsonl'), '{"event":"started","atMs":0}\n');
  expect(await read()).toMatchObject({ areReorgsKnown: false, reorgs: [] });
});
