/** What `chain`, `audit` and `proof` print for a node's answers, and their exit codes. */

import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { beforeEach, describe, expect, it } from 'vitest';
import { ask, readExample } from '../../testing/fake-node.ts';
import { enterSandbox } from '../../testing/sandbox.ts';

beforeEach(enterSandbox);

const HEADER = { hash: 'aa', author: 'p-0002', timestampMs: 1000, stateRoot: 'bb' };

it('prints the tip and the final block', async () => {
  const info = { ...HEADER, finalHash: 'cc', leadingZeros: 4, reorgs: 6, maxReorgDepth: 5 };
  const health = {
    sync: { detail: 'in sync at block 42' },
    warnings: [{ code: 'NETWORK_SPLIT', message: 'split', remedy: 'heal' }],
  };

  expect((await ask('chain info', { chain_getInfo: info, node_health: health })).lines).toEqual([
    'height 42',
    'hash aa',
    'author n03 (p-0002)',
    'time 1970-01-01 00:00:01 UTC',
    'state root bb',
    'final 30 cc',
    'finality 12 blocks behind the tip',
    'sync in sync at block 42',
    'block interval 2010 ms on average',
    'leading zeros 4',
    'step 3 delivery',
    'reorganisations 6 (deepest 5), stale blocks 2',
    'safe mode no',
    'warning: split (NETWORK_SPLIT)',
    'heal',
  ]);

  const stalled = { finality: { reached: false, quorum: 7 }, safeMode: 'deep fork' };
  expect((await ask('chain info', { chain_getInfo: stalled })).out).toMatch(
    /waiting for blocks from 7 different miners.*deep fork/s,
  );
});

it('prints a block with all its transactions and trades', async () => {
  const [trade] = readExample('chain_getBlock').receipts.trades;
  const receipts = { trades: ['t1', 't2'].map((id) => ({ ...trade, id })) };
  const transactions = [{ ...readExample('tx_get'), id: 'x1' }];
  const block = {
    ...HEADER,
    transactions,
    parent: 'cc',
    targetHex: 'dd',
    confirmations: 13,
    final: true,
    receipts,
  };

  expect((await ask('chain block', { chain_getBlock: block })).lines).toEqual([
    'height 42',
    'hash aa',
    'parent cc',
    'author n03 (p-0002)',
    'time 1970-01-01 00:00:01 UTC',
    'target dd',
    `nonce ${'7'.padStart(64, '0')}`,
    'state root bb',
    'transactions 1',
    'confirmations 13, final',
    'main chain yes',
    'TRANSACTION FROM STEP CONTENT',
    'x1 p-0003 3 buy 0.750 kWh at up to 0.1800 CHF/kWh',
    'TRADE STEP KIND SELLER BUYER kWh CHF/kWh',
    't1 3 auction p-0007 p-0003 0.750 0.1425',
    't2 3 auction p-0007 p-0003 0.750 0.1425',
  ]);
  expect((await ask('chain block', { chain_getBlock: { mainChain: false } })).out).toMatch(
    / 1\nmain chain +no/,
  );
});

it.each([
  [2, /^2 pending, 242 bytes$/],
  [3, /^3 pending, .*first 2 /],
])('prints two of %i pending transactions', async (count, total) => {
  const order = readExample('tx_get');
  const items = [
    { ...order, id: 'aa', receivedMs: 1000 },
    { ...order, id: 'bb', kind: 'reading', account: 'p-0002' },
  ];

  const { lines } = await ask('chain mempool', { tx_getPending: { items, count, bytes: 242 } });

  expect(lines.slice(1)).toEqual([
    'aa 1970-01-01 00:00:01 UTC p-0003 3 buy 0.750 kWh at up to 0.1800 CHF/kWh',
    'bb - n03 (p-0002) 3 reading',
    expect.stringMatching(total),
  ]);
});

it('prints a checkpoint and the command that uses it', async () => {
  const { out } = await ask('chain checkpoint', {
    chain_getCheckpoint: { checkpoint: '64:aa', height: 64, blockHash: 'bb' },
  });

  expect(out).toMatch(/^checkpoint +64:aa\nblock +64 bb\n.*--from-checkpoint 64:aa\n$/s);
});

it('fails a verification that found damage outside the blocks, also with --json', async () => {
  const damage = [
    { what: 'receipts', height: 0, hash: 'aa', reason: 'missing', repaired: true },
    { what: 'index', height: null, hash: null, reason: 'corrupt', repaired: false },
  ];
  const range = { from: 2, to: 9, checked: 8, durationMs: 5, stateRoot: 'bb' };
  const answers = { chain_verify: { ok: false, firstFailure: null, damage, ...range } };

  expect(await ask('chain verify', answers)).toMatchObject({
    code: 7,
    lines: [
      '8 blocks from 2 to 9 in 5 ms: CORRUPT',
      'state root bb',
      'receipts 0 aa: missing; repaired',
      'index: corrupt; not repaired yet',
    ],
  });
  expect((await ask('chain verify --json', answers)).code).toBe(7);
});

it.each([
  ['2', true, 0],
  ['3', false, 7],
])('checks a branch with index %s itself', async (gindex, verified, code) => {
  const blockHash = createHash('sha256').update(Buffer.from('aabb', 'hex')).digest('hex');
  const answers = { chain_getProof: { leaf: 'aa', branch: ['bb'], gindex, blockHash } };

  const [text, json] = [
    await ask('chain proof aaaa', answers),
    await ask('chain proof aaaa --json', answers),
  ];

  expect([text.code, json.code, JSON.parse(json.out).verified]).toEqual([code, code, verified]);
  expect(text.lines.at(-1)).toMatch(verified ? 'verified yes' : 'verified NO');
});

// The documented examples have the right form, but no valid signature.
it.each(['trade aaaa', 'clearing'])('proof %s saves nothing that does not verify', async (typed) => {
  const { code } = await ask(`proof ${typed} --out proof.json`);

  expect([code, existsSync('proof.json')]).toEqual([7, false]);
});

describe('audit', () => {
  it('lists predictions, and offers a next page that ends at step 0', async () => {
    const prices = { settledMicroEurPerKwh: 110_000, priceMicroEurPerKwh: 120_000 };
    const row = {
      ...prices,
      calendarMs: 0,
      firstTargetStep: 4,
      predictions: 13,
      blockHeight: 42,
      inputsRoot: 'aa',
    };
    const items = [2, 1].map((issuedStep) => ({ ...row, issuedStep, final: issuedStep === 1 }));

    expect((await ask('audit list', { audit_list: { items, nextToStep: 0 } })).lines.slice(1)).toEqual([
      '2 1970-01-01 01:00:00+01:00 0.1100 0.1200 4 13 42 aa',
      '1 1970-01-01 01:00:00+01:00 0.1100 0.1200 4 13 42 aa final',
      'more: --to 0',
    ]);
  });

  it('locates each failure, and exits with 7', async () => {
    const failure = {
      check: 'root',
      receipt: 'r',
      member: 'p-0003',
      field: 'f',
      byte: 0,
      message: 'differs',
    };
    const failures = [8, 9].map((blockHeight) => ({ ...failure, blockHeight }));

    const { code, out, err, lines } = await ask('audit verify', { audit_verify: { ok: false, failures } });

    expect([code, err]).toEqual([7, expect.stringContaining('block 8, r')]);
    expect(out).toMatch(/0 to 3, 4 checked\npredictions +52 .*\nresult +INVALID/);
    expect(lines.slice(3)).toEqual(
      [8, 9].flatMap((height) => [
        `block ${height}, receipt r, p-0003, field f, byte 0:`,
        'differs (check: root)',
      ]),
    );
  });

  it('exports the bundle unchanged, to the output or to a file', async () => {
    const answers = { audit_export: { bundle: '{}\n' } };
    expect(await ask('audit export', answers)).toMatchObject({ out: '{}\n', err: '' });

    const { out } = await ask('audit export --out a.json --json', answers);

    expect(readFileSync('a.json', 'utf8')).toBe('{}\n');
    expect(JSON.parse(out)).toMatchObject({ file: 'a.json', bytes: 3 });
    expect(await ask('audit verify a.json')).toMatchObject({ code: 7, calls: [] });
    expect((await ask('audit export --out a.json/b', answers)).err).toContain('FILE_UNWRITABLE');
  });
});
