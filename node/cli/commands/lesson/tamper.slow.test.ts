import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { createTestChain, mineBlock, signTransaction } from '../../../chain/consensus/testing/helpers.ts';
import { checkBundle } from '../../../chain/market/prediction/bundle.ts';
import { reading } from '../../../chain/market/testing/helpers.ts';
import { NOBODY } from '../../../chain/protocol/accounts.ts';
import { encode } from '../../../chain/protocol/codec.ts';
import { FACTOR_NAMES, Prediction, type Receipts } from '../../../chain/protocol/receipts.ts';
import { exportPredictions } from '../../../daemon/store/chain/audit-bundle.ts';
import { checkBlock } from '../../../daemon/store/chain/verify-predictions.ts';
import { proofRules } from '../../../outputs/proofs/verify.ts';
import { verifyBundleFile } from '../audit/verify.ts';
import { brokenSeedBlock, seedLedger } from './seed-ledger.ts';
import { seedLesson } from './tamper.ts';

/** A chain that has settled a step: the settling block's header and receipts. */
function settledChain(): { node: HeaderNode; receipts: Receipts; chain: ReturnType<typeof createTestChain> } {
  const chain = createTestChain({ members: 12, miners: 10 });
  // Rejected before their window opens, and after they are included.
  const readings = Array.from({ length: 12 }, (_, member) =>
    signTransaction(chain.rules, reading(0, member, 300 + member)),
  );
  let parent = chain.genesisNode;
  let state = chain.genesisState;
  for (let i = 0; i < 60; i++) {
    const mined = mineBlock(
      chain.rules,
      { parent, state, author: i % 10, timestampMs: parent.timestampMs + 2000 },
      readings,
    );
    parent = mined.node;
    state = mined.execution.state;
    if (mined.execution.receipts.predictions.length > 0) {
      return { node: parent, receipts: mined.execution.receipts, chain };
    }
  }
  throw new Error('no step was settled');
}

let settled: ReturnType<typeof settledChain>;
let bundle: string;
const rules = proofRules();

beforeAll(() => {
  settled = settledChain();
  const { chain, node, receipts } = settled;
  const issuedStep = receipts.predictionInputs[0]!.issuedStep;
  bundle = exportPredictions(chain.rules, { node, receipts }, { issuedStep, member: null })!.text;
});

/** The receipts with one prediction changed. */
function withPrediction(index: number, change: (of: Prediction) => Partial<Prediction>): Receipts {
  const { receipts } = settled;
  const predictions = receipts.predictions.map((of, i) => (i === index ? { ...of, ...change(of) } : of));
  return { ...receipts, predictions };
}

const EDITS: readonly (readonly [string, number, (of: Prediction) => Partial<Prediction>, number])[] = [
  [
    'pricesMicroEurPerKwh[0]',
    0,
    ({ pricesMicroEurPerKwh: [price, ...rest] }) => ({ pricesMicroEurPerKwh: [price! - 1, ...rest] }),
    56,
  ],
  [
    'pricesMicroEurPerKwh[23]',
    4,
    ({ pricesMicroEurPerKwh: prices }) => ({ pricesMicroEurPerKwh: prices.with(23, prices[23]! + 1) }),
    56 + 4 * 23,
  ],
  [
    'confidencesBps[2]',
    0,
    ({ confidencesBps }) => ({ confidencesBps: confidencesBps.with(2, 9999) }),
    56 + 96 + 2 * 2,
  ],
  [
    'factorsBps[heating]',
    3,
    ({ factorsBps }) => ({ factorsBps: factorsBps.with(FACTOR_NAMES.indexOf('heating'), 11_000) }),
    56 + 96 + 48 + 4 * 3,
  ],
  ['firstTargetStep', 2, ({ firstTargetStep }) => ({ firstTargetStep: firstTargetStep + 1 }), 8],
];

describe("a tampered prediction in a node's receipts", () => {
  it('is not reported when nothing was changed', () => {
    const { chain, node, receipts } = settled;
    const checked = checkBlock(chain.rules.genesis, node, receipts);
    expect(checked.failures).toEqual([]);
    expect(checked.predictions).toBe(13);
  });

  it.each(EDITS)(
    'is detected and located in %s, by recomputation and by the root',
    (field, index, change, byte) => {
      const { chain, node } = settled;
      const { failures } = checkBlock(chain.rules.genesis, node, withPrediction(index, change));
      expect(failures.map(({ check }) => check)).toEqual(['recomputed', 'receiptsRoot']);
      const member = index === 0 ? NOBODY : index - 1;
      expect(failures[0]).toMatchObject({
        blockHeight: node.height,
        receipt: `predictions[${index}]`,
        member,
        field,
        byte: expect.any(Number),
      });
      expect(Math.abs(failures[0]!.byte! - byte)).toBeLessThan(4);
    },
  );

  it('with consistently changed dependents is detected by the root alone', () => {
    const { chain, node, receipts } = settled;
    const lower = receipts.settlements.map((line) => ({ ...line, importWh: line.importWh + 1 }));
    const { failures } = checkBlock(chain.rules.genesis, node, { ...receipts, settlements: lower });
    expect(failures.map(({ check }) => check)).toEqual(['receiptsRoot']);
  });
});

describe('a bundle', () => {
  const folder = mkdtempSync(join(tmpdir(), 'wattmesh-bundle-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it('verifies as exported, for the community and for one household', () => {
    const { chain, node, receipts } = settled;
    expect(checkBundle(bundle, rules)).toMatchObject({ ok: true, predictions: 13, failures: [] });
    const issuedStep = receipts.predictionInputs[0]!.issuedStep;
    const one = exportPredictions(chain.rules, { node, receipts }, { issuedStep, member: 4 })!;
    expect(one.predictions).toBe(2);
    expect(checkBundle(one.text, rules)).toMatchObject({ ok: true, predictions: 2 });
    expect(exportPredictions(chain.rules, { node, receipts }, { issuedStep: 999, member: null })).toBeNull();
  });

  it.each(EDITS)('with %s changed is refused, with the location', (field, index, change) => {
    const of = settled.receipts.predictions[index]!;
    const before = encode(Prediction, of).toHex();
    const after = encode(Prediction, { ...of, ...change(of) }).toHex();
    const checked = checkBundle(bundle.replace(before, after), rules);
    expect(checked.ok).toBe(false);
    expect(checked.failures[0]).toMatchObject({ check: 'branch', receipt: `predictions[${index}]`, field });
  });

  it('with any of its bytes changed is refused', () => {
    for (let at = 5; at < bundle.length; at += 997) {
      const changed = bundle[at] === '0' ? '1' : '0';
      const text = bundle.slice(0, at) + changed + bundle.slice(at + 1);
      expect([at, checkBundle(text, rules).ok]).toEqual([at, false]);
    }
    for (const text of ['', '{}', 'null', '[]', bundle.slice(0, -2), `${bundle} `]) {
      expect(checkBundle(text, rules).ok).toBe(false);
    }
  });

  it('of another community is refused when the reader specifies its own', async () => {
    const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    onTestFinished(() => write.mockRestore());
    const file = join(folder, 'bundle.json');
    writeFileSync(file, bundle);
    const { genesisRoot } = settled.chain.rules;
    await verifyBundleFile(file, genesisRoot.toHex(), true);
    await expect(verifyBundleFile(file, '0'.repeat(64), true)).rejects.toMatchObject({
      code: 'AUDIT_INVALID',
    });
    writeFileSync(file, bundle.replace('"tip": null', '"tip": "00"'));
    await expect(verifyBundleFile(file, undefined, true)).rejects.toMatchObject({ code: 'AUDIT_INVALID' });
  });
});

describe('the ledger that hashes no contents', () => {
  const predictions = Array.from({ length: 5 }, (_, id) => ({
    id,
    meterId: `household_${id}`,
    price: '0.1234',
    confidence: 92,
    timestamp: `2026-01-01T0${id}:00:00Z`,
  }));

  it('detects a changed time, number or transaction count', () => {
    const blocks = seedLedger(predictions);
    expect(brokenSeedBlock(blocks)).toBeNull();
    expect(blocks[0]!.number).toBe(15_000_000);
    const at = (change: object) =>
      brokenSeedBlock(blocks.map((of, i) => (i === 2 ? { ...of, ...change } : of)));
    expect(at({ timestamp: '2026-01-01T02:00:01Z' })).toBe(15_000_002);
    expect(at({ number: 7 })).toBe(7);
    expect(at({ transactions: [] })).toBe(15_000_002);
    expect(at({ prevHash: '0x00' })).toBe(15_000_002);
  });

  it('misses a changed price, which the chain detects', () => {
    const { receipts } = settled;
    const edit = { index: 3, afterMicroEurPerKwh: 1000 };
    expect(seedLesson(receipts.predictions, edit)).toEqual({ blocks: 13, broken: null, shows: '0.0010' });
  });
});
