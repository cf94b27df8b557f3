/** The read commands against a mined chain: their ids can be typed back, and their output fits 80 columns. */
import { afterAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { bid, decree } from '../../../chain/market/testing/helpers.ts';
import { callersOf } from '../../../daemon/api/testing/access.ts';
import { plannedChain } from '../../../daemon/api/testing/planned-chain.ts';
import { BODIES, chain, createNode, getBlock, identify } from '../../../daemon/api/testing/small-market.ts';
import { enterSandbox, runTyped } from '../../testing/sandbox.ts';
import { serve } from '../../testing/served-chain.ts';

const PENDING = bid({ step: 7, account: 2, energyWh: 400, limit: 200_000 });
const node = createNode({ pending: [PENDING] });

const READ_COMMANDS = [
  'chain info',
  'chain blocks --limit 50',
  'chain block 1',
  'chain block 21',
  'chain block 27',
  'chain mempool',
  `chain tx ${identify(BODIES.filledBid)}`,
  'chain show p-0001',
  'member list',
  'market step 1',
  'market book 1',
  'market trades --limit 100',
  'prosumer statement --member p-0001',
  'prosumer balance --member p-0001',
  'prosumer transactions --member p-0001',
  'regulator actions',
  'regulator policy',
  'price history',
  'community kpis',
];

const server = await serve(callersOf(node.access));
afterAll(() => server.close());
beforeEach(() => {
  enterSandbox();
  vi.stubEnv('WATTMESH_RPC', server.url);
});

function useTerminal(columns) {
  const before = { isTTY: process.stdout.isTTY, columns: process.stdout.columns };
  Object.assign(process.stdout, { isTTY: true, columns });
  onTestFinished(() => void Object.assign(process.stdout, before));
}

async function read(typed) {
  const { code, out, err } = await runTyped(typed);
  expect(code, `${typed}: ${err}`).toBe(0);
  return out;
}

it.each([80, 400])('shows every id and name that is printed in %i columns', async (columns) => {
  useTerminal(columns);
  let printed = '';
  for (const typed of READ_COMMANDS) printed += await read(typed);
  const ids = new Set(
    printed.replace(/^(target|nonce|state root)\s+\w+/gm, '').match(/\b([\da-f]{10,}|p-\d{4}|grid|fund)\b/g),
  );

  const kinds = new Set();
  for (const id of ids) {
    const shown = JSON.parse(await read(`chain show ${id} --json`));
    const record = shown[shown.kind];
    expect(record.id ?? record.hash).toMatch(new RegExp(`^${id === 'grid' ? 'aggregator' : id}`));
    kinds.add(shown.kind);
  }

  expect(ids.size).toBeGreaterThan(60);
  expect([...kinds].sort()).toEqual(['account', 'block', 'member', 'trade', 'transaction']);
});

it.each([...READ_COMMANDS, 'audit list'])('fits %s into 80 columns', async (typed) => {
  useTerminal(80);
  const lines = (await read(typed)).split('\n');

  expect(lines.filter((line) => line.length > 80)).toEqual([]);
});

it.each(READ_COMMANDS)("prints %s in the manual's terms", async (typed) => {
  expect(await read(typed)).not.toMatch(/[Aa]ggregator|P2P|[Cc]ontract/);
});

it('accepts "grid" for the account that JSON calls "aggregator"', async () => {
  const trades = await read('market trades --member grid --json');

  expect(trades).toContain('"aggregator"');
  expect(trades).toBe(await read('market trades --member aggregator --json'));
});

it('keeps ids whole in a pipe', async () => {
  expect(await read('chain blocks --limit 1')).toContain(getBlock(45).idHex);
  expect(await read('chain mempool')).toContain(identify(PENDING));
});

it('takes a shortened id wherever it takes a whole one', async () => {
  const [hash, id] = [getBlock(7).idHex, identify(BODIES.filledBid)];

  expect(await read(`chain block 0x${hash.slice(0, 11).toUpperCase()}…`)).toMatch(/^height +7\n/);
  expect(await read('chain block 0007')).toMatch(/^height +7\n/);
  expect(await read(`chain tx ${id.slice(0, 5)}`)).toContain(id);
  expect(await read(`chain proof --tx ${id.slice(0, 8)}`)).toMatch(/verified +yes/);
});

it('leads from the id of a settlement to its amounts', async () => {
  const { lines } = await node.call('prosumer_getStatement', { id: 'p-0001' });
  const { receiptId: id, step } = lines.find(({ kind }) => kind === 'netting-purchase');

  const shown = await read(`chain show ${id.slice(0, 8)}`);
  expect(shown).toMatch(new RegExp(`^settlement +${id}\nmember +p-0001\nstep +${step}\n`));
  expect(await read(/wattmesh (.*)/.exec(shown)[1])).toMatch(/netting/i);
});

it('leads from "chain tx" with the id of a trade to that trade', async () => {
  const [{ id }] = (await node.call('market_listTrades', { step: 1, kind: 'AUCTION' })).items;

  const { code, err } = await runTyped(`chain tx ${id}`);
  const { lines } = await runTyped(/wattmesh (.*)/.exec(err)[1]);

  expect(code).toBe(4);
  expect(lines).toEqual(
    expect.arrayContaining([
      'seller p-0000',
      'buyer p-0001',
      'energy 1.500 kWh',
      'price 0.1700 EUR/kWh',
      'block 21, final',
    ]),
  );
});

it.each([
  ['46', 'newest block has height 45'],
  ['Roof', 'names in a community file'],
  ['p-0004', 'wattmesh member list'],
  ['abc', 'at least 4 hex digits'],
  ['f'.repeat(64), 'Check the id'],
])('finds nothing for %s', async (query, remedy) => {
  expect(await runTyped(`chain show ${query}`)).toMatchObject({
    code: 4,
    err: expect.stringContaining(remedy),
  });
});

describe('on other chains', () => {
  async function show(query, changes) {
    const other = await serve(callersOf(createNode(changes).access));
    onTestFinished(other.close);
    return runTyped(`chain show ${query} --rpc ${other.url}`);
  }

  it('lists the candidates of an ambiguous prefix', async () => {
    const id = identify(BODIES.contract);
    const rival = { idHex: id.slice(0, 8).padEnd(64, '0'), height: 44 };

    const { code, err } = await show(id.slice(0, 8), { chain: { sideBlocks: () => [rival] } });

    expect(code).toBe(2);
    expect(err).toContain(`  ${rival.idHex}  block 44\n  ${id}  transaction\n`);
  });

  it('takes a hash without letters for no height', async () => {
    const rival = { idHex: '0000225123'.padEnd(64, 'a'), height: 44 };
    const { call } = createNode({ chain: { sideBlocks: () => [rival] } });

    expect((await call('chain_search', { query: '0000225123' })).items).toMatchObject([{ id: rival.idHex }]);
    expect((await call('chain_search', { query: '000022' })).items).toMatchObject([
      { blockHeight: 22 },
      { id: rival.idHex },
    ]);
  });

  it('scans no archived header, and says so', async () => {
    const mainChainAt = vi.fn(chain.mainChainAt);
    const aged = { chain: { archivedHeight: () => 30, mainChainAt } };

    expect((await show(getBlock(30).idHex.slice(0, 12), aged)).err).toContain('only blocks from height 31');
    expect(Math.min(...mainChainAt.mock.calls.flat())).toBe(31);

    for (const query of [
      getBlock(31).idHex.slice(0, 12),
      getBlock(30).idHex,
      identify(BODIES.contract).slice(0, 8),
    ]) {
      expect((await show(query, aged)).code).toBe(0);
    }
  });

  it("shows a regulator's action", async () => {
    const payload = { member: 1, untilStep: 9, evidence: new Uint8Array(32).fill(1) };
    const bodies = [decree('suspend', { step: 1, sequence: 0 }, payload)];
    const { access, call } = plannedChain([{ flowsWh: [0, 0], bodies }, { flowsWh: [0, 0] }]);
    const [{ action }] = (await call('regulator_listActions', { kind: 'suspend' })).items;

    const { lines } = await show(action.slice(0, 8), { chain: access.core.chain, store: access.store });

    expect(lines.slice(0, 3)).toEqual([`action ${action}`, 'kind suspend', 'member p-0001']);
  });

  it('names the blocks that a pruned node lacks', async () => {
    const { err } = await show(identify(BODIES.contract).slice(0, 8), { chain: { baseHeight: () => 30 } });

    expect(err).toContain('stores blocks from height 31');
  });
});
