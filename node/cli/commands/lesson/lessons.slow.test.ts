/** The commands that read a stopped node's chain, and the marking of labs. */

import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import * as launcher from '../../../../testnet/launcher/state.ts';
import { type MadeChain, makeChain, writeChainFolder } from '../../../../testnet/testing/chain-folder.ts';
import * as proofs from '../../../outputs/proofs/verify.ts';
import { isOpenToOthers } from '../../../platform/files/private-folder.ts';
import { ask, failWith } from '../../testing/fake-node.ts';
import { enterSandbox, runTyped, writeFiles } from '../../testing/sandbox.ts';
import { stoppedFolder } from './folder.ts';

beforeEach(enterSandbox);

const listMarks = ({ out }) => JSON.parse(out).marks.map(({ ok }) => ok);

describe("a stopped node's chain", () => {
  const TIP = 30;
  let made: MadeChain;

  beforeAll(async () => {
    made = await makeChain(5, TIP);
  });
  beforeEach(() => writeChainFolder(resolve('node'), made, { seeds: [], peerKey: 1 }));

  async function exportChain(flags) {
    const { out } = await runTyped(`export chain --data-dir node --out chain.jsonl --json ${flags}`);
    const lines = readFileSync('chain.jsonl', 'utf8').trimEnd().split('\n');
    expect(isOpenToOthers('chain.jsonl')).toBe(false);

    return { result: JSON.parse(out), records: lines.map((line) => JSON.parse(line)) };
  }

  it.each([
    ['', TIP],
    ['--to 2', 2],
    [`--to ${TIP + 1}`, TIP],
  ])('is exported with "%s" from block 1 to %i', async (flags, height) => {
    const { result, records } = await exportChain(flags);

    expect(result).toMatchObject({ height, hash: made.blocks[height - 1].idHex, withoutReceipts: 0 });
    expect(records).toMatchObject([
      { format: 'wattmesh-chain', version: 1 },
      ...Array.from({ length: height }, (_, i) => ({ height: i + 1, receipts: expect.any(String) })),
    ]);
  });

  it('passes the block lab once a block is edited and the rule is named', async () => {
    const check = (answer) => ask(`lesson check block --file chain.jsonl --answer ${answer}`);
    const { records } = await exportChain('--to 3');
    expect(await check('BLOCK_ENCODING')).toMatchObject({ code: 7, calls: [] });

    records[3].block = '00';
    writeFiles({ 'chain.jsonl': records.map((record) => JSON.stringify(record)).join('\n') });

    expect(await check('BLOCK_ENCODING')).toMatchObject({
      code: 0,
      calls: [['chain_getBlock', { height: 3 }]],
    });
    expect((await check('OTHER')).code).toBe(7);
  });

  it('shows tampering that a ledger without content hashes misses', async () => {
    const { code, out, err } = await runTyped('lesson tamper --data-dir node --json');

    expect({ code, err }).toEqual({ code: 0, err: '' });
    const { edit, ...lesson } = JSON.parse(out);
    expect(lesson).toMatchObject({ found: true, soundBefore: true, seed: { broken: null } });
    expect(edit.afterMicroEurPerKwh / edit.beforeMicroEurPerKwh).toBeCloseTo(0.9);
  });
});

it("takes a testnet's named node, or else its first stopped one, and never one that runs", () => {
  const nodes = ['n01', 'n02', 'n03'].map((name) => ({ name }));
  vi.spyOn(launcher, 'findTestnet').mockImplementation((dir) => ({ dir: resolve(dir), manifest: { nodes } }));
  vi.spyOn(launcher, 'runningNodes').mockReturnValue(new Map([['n01', {}]]));

  expect(stoppedFolder({ dir: 'net' })).toBe(resolve('net/nodes/n02'));
  expect(stoppedFolder({ dir: 'net', node: 'n03' })).toBe(resolve('net/nodes/n03'));
  expect(() => stoppedFolder({ dir: 'net', node: 'n01' })).toThrow('n01 is running');
});

it('lists the labs, and numbers the steps of one', async () => {
  expect((await runTyped('lesson list')).out.match(/^\S+(?= +\d)/gm)).toEqual([
    'double-sell',
    'bill',
    'block',
    'finality',
  ]);
  expect((await runTyped('lesson start bill')).out.match(/^\d/gm)).toEqual(['1', '2', '3', '4']);
  expect((await runTyped('lesson start nothing')).code).toBe(4);
});

it.each([
  ['RPC_UNAUTHORISED', 0],
  ['OTHER', 7],
])(
  "the double-sell lab offers a step's capacity and one more Wh, and answers %s with %i",
  async (answer, code) => {
    const result = await ask(`lesson check double-sell --answer ${answer}`, {
      prosumer_get: { connectionW: 3003 },
      market_getStep: ({ step = 3 }) => ({ step, calendarMs: step * 900_000 }),
      market_submitOrder: ({ step }) => (step === undefined ? { step: 5 } : failWith('RPC_UNAUTHORISED')),
    });

    const orders = result.calls
      .filter(([method]) => method === 'market_submitOrder')
      .map(([, order]) => order);
    expect(orders).toMatchObject([
      { side: 'sell', energyWh: 750 },
      { side: 'sell', energyWh: 1, step: 5 },
    ]);
    expect(result.code).toBe(code);
  },
);

it.each([
  [30, 'aab', 1, true],
  [31, 'abc', 2, false],
])(
  'the finality lab marks final block %i, authors %s and answer %i as %s',
  async (finalHeight, authors, answer, ok) => {
    const infos = [
      { height: 42, finalHeight: 30 },
      { height: 48, finalHeight, finality: { quorum: 3 } },
    ];

    const result = await ask(`lesson check finality --answer ${answer} --json`, {
      chain_getInfo: () => infos.shift() ?? failWith('RPC_TIMEOUT'),
      chain_getBlocks: { items: [...authors].map((author) => ({ author })) },
      prosumer_list: { items: [true, true, true, true, false].map((miner) => ({ miner })) },
    });

    expect(listMarks(result)).toEqual([true, ok, ok, ok]);
  },
);

it.each([
  ['aa', 1, true],
  ['bb', 2, false],
])('the bill lab marks block hash %s and answer %i as %s', async (hash, answer, ok) => {
  const facts = [2, 4].map((step) => ({ subject: 'settlement', value: { step, member: 3 } }));
  const lines = ['-1', '-5', '9'].map((amountNanoEur, blockHeight) => ({ amountNanoEur, blockHeight }));
  vi.spyOn(proofs, 'requireProof').mockReturnValue({
    facts,
    headers: [{ height: 1, id: Uint8Array.of(0xaa) }],
  });
  writeFiles({ 'bill.json': {} });

  const result = await ask(`lesson check bill --file bill.json --answer ${answer} --json`, {
    chain_getBlock: { hash },
    prosumer_getStatement: { lines },
  });

  expect(result.calls.at(-1)[1]).toEqual({ id: '3', fromStep: 2, toStep: 4 });
  expect(listMarks(result)).toEqual([true, ok, ok]);
});
