/** The labs on a real node: each lists its open tasks, and is graded from node state and files. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { initNode } from '../../node/daemon/setup/init.ts';
import { build, type Daemon, wattmesh } from '../testing/daemon.ts';
import { editGenesis, withWideWindows } from '../testing/edit-genesis.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { paceDaemons } from '../testing/paced-daemons.ts';

const LIMIT_MS = 600_000;
const { startMs, startDaemon, untilChain, atRealSpeed } = paceDaemons(1);
const home = mkdtempSync(join(tmpdir(), 'wattmesh-lessons-'));
const dataDir = join(home, 'node');
let node: Daemon;

beforeAll(async () => {
  await build();
  // This seed's home has no battery, which could keep the bill empty for hours on a sunny day.
  await initNode({ preset: 'demo', seed: 3, dataDir, rpcPort: 0, p2pPort: 0, p2pHost: '127.0.0.1' });
  editGenesis(dataDir, (genesis) => ({ ...withWideWindows(genesis), timeMs: startMs }));
  node = await startDaemon(dataDir);
}, LIMIT_MS);
afterAll(async () => {
  await node?.stop();
  removeNetworkFolder(home);
});

interface Marked {
  passed: boolean;
  marks: { ok: boolean; text: string }[];
}

async function check(lab: string, ...argv: string[]): Promise<Marked> {
  const command = ['lesson', 'check', lab, ...argv, '--data-dir', dataDir, '--json'];
  const { code, out, err } = await atRealSpeed(() => wattmesh(...command));
  const marked = JSON.parse(out || '{}') as Marked;
  expect({ code, err: code === 0 || code === 7 ? '' : err }).toEqual({
    code: marked.passed ? 0 : 7,
    err: '',
  });
  return marked;
}

it(
  'double-sell: the second order is refused by the rule that the student names',
  async () => {
    await untilChain(node, 'a step to trade in', async () => (await node.call('chain_getInfo')).height > 2);
    expect(await check('double-sell')).toMatchObject({ passed: false });
    expect(await check('double-sell', '--answer', 'ORDER_ENERGY')).toMatchObject({ passed: true });
    expect(await check('double-sell', '--answer', 'ORDER_CREDIT')).toMatchObject({ passed: false });
  },
  LIMIT_MS,
);

it(
  'bill: the proofs lead to blocks of the chain, and the answer is one of them',
  async () => {
    await untilChain(
      node,
      'a settled step',
      async () => (await node.call('market_getStep', { step: 0 })).settled,
    );
    const bill = join(home, 'bill.json');
    const argv = ['prosumer', 'statement', '--data-dir', dataDir, '--proofs', bill, '--json'];
    let lines: { amountNanoEur: string; blockHeight: number }[] = [];
    // On a busy machine the first reading may miss its step, which then has nothing to pay.
    await untilChain(node, 'a line on the bill', async () => {
      ({ lines } = JSON.parse((await wattmesh(...argv)).out) as { lines: typeof lines });
      return lines.length > 0;
    });
    const [dearest] = [...lines].sort((a, b) => Number(a.amountNanoEur) - Number(b.amountNanoEur));
    expect(await check('bill', '--file', bill)).toMatchObject({ passed: false });
    const answers = [dearest!.blockHeight, dearest!.blockHeight + 1].map(String);
    const passed: boolean[] = [];
    for (const answer of answers)
      passed.push((await check('bill', '--file', bill, '--answer', answer)).passed);
    expect(passed).toEqual([true, false]);
  },
  LIMIT_MS,
);

it(
  'finality: goes on where nobody failed',
  async () => {
    const { marks, passed } = await check('finality', '--answer', '0');
    expect(passed).toBe(false);
    expect(marks.some(({ ok, text }) => !ok && text.startsWith('finality advanced'))).toBe(true);
  },
  LIMIT_MS,
);

it(
  'block: a changed digit is refused, by another rule in each part of the block',
  async () => {
    await node.stop();
    const file = join(home, 'chain.jsonl');
    const exported = await wattmesh('export', 'chain', '--data-dir', dataDir, '--out', file);
    expect(exported).toMatchObject({ code: 0 });
    node = await startDaemon(dataDir);
    expect(await check('block', '--file', file)).toMatchObject({ passed: false });
    const lines = readFileSync(file, 'utf8').split('\n');
    const third = JSON.parse(lines[3]!) as { block: string };
    const seen = new Set<string>();
    for (const at of [third.block.length - 9, 40, 500]) {
      const digit = third.block[at] === '0' ? '1' : '0';
      const block = third.block.slice(0, at) + digit + third.block.slice(at + 1);
      writeFileSync(file, lines.with(3, JSON.stringify({ ...third, block })).join('\n'));
      const { marks } = await check('block', '--file', file, '--answer', 'NOTHING');
      const [, code] = /^block 3 is rejected: .+ \(([A-Z_]+)\)$/.exec(marks[0]!.text)!;
      expect(await check('block', '--file', file, '--answer', code!)).toMatchObject({ passed: true });
      seen.add(code!);
    }
    expect(seen.size).toBeGreaterThan(1);
  },
  LIMIT_MS,
);
