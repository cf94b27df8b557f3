import { describe, expect, it } from 'vitest';
import { createSimCommunity } from '../../lab/simulation/engine/community.ts';
import { GOOD_LINKS } from '../../lab/simulation/engine/network.ts';
import { createSimulation } from '../../lab/simulation/engine/simulation.ts';
import { claimedWork } from '../../lab/simulation/engine/work.ts';
import type { Adversary } from '../../lab/simulation/engine/world.ts';
import { loadVerifier, signerFromSeed } from '../../platform/crypto/ed25519.ts';
import { installHasher } from '../../platform/crypto/hasher.ts';
import type { Execution } from '../consensus/apply-block.ts';
import type { HeaderNode } from '../consensus/header-chain.ts';
import { createTestChain, mineBlock, signTransaction } from '../consensus/testing/helpers.ts';
import { bid } from '../market/testing/helpers.ts';
import { transactionIdHex } from '../protocol/codec.ts';
import type { Transaction } from '../protocol/types.ts';
import type { PendingTransaction } from './mempool.ts';
import { createOmissions, type Omissions } from './omissions.ts';

const { rules, genesisNode, genesisState } = createTestChain();
const { spacingMs } = rules.genesis.params;
const AUTHOR = 3;

const orderOf = (account: number, energyWh = 100, sequence = 0): Transaction =>
  signTransaction(rules, bid({ step: 0, account, sequence, energyWh, limit: 100_000 }));

const pendingOf = (transaction: Transaction, receivedMs: number, bytes = 200): PendingTransaction => ({
  transaction,
  idHex: transactionIdHex(transaction),
  bytes,
  receivedMs,
});

interface Noted {
  block?: readonly Transaction[];
  /** Age at the block's timestamp, ms. */
  ages: readonly { transaction: Transaction; ageMs: number; bytes?: number }[];
}

/** Records a block at height 1 that includes some transactions while others are pending. */
function note(omissions: Omissions, { block = [], ages }: Noted): HeaderNode {
  const {
    block: mined,
    node,
    execution,
  } = mineBlock(rules, { parent: genesisNode, state: genesisState, author: AUTHOR }, block);
  expect(mined.transactions).toHaveLength(block.length);
  noteMined(omissions, { node, execution, transactions: mined.transactions }, ages);
  return node;
}

function noteMined(
  omissions: Omissions,
  { node, execution, transactions }: { node: HeaderNode; execution: Execution; transactions: Transaction[] },
  ages: Noted['ages'],
): void {
  const pending = ages.map(({ transaction, ageMs, bytes }) =>
    pendingOf(transaction, node.timestampMs - ageMs, bytes),
  );
  omissions.note(node, { transactions, ...execution }, () => pending);
}

/** The omissions attributed to the author. */
function countOf(given: Noted): number {
  const omissions = createOmissions(rules);
  note(omissions, given);
  const [total, ...others] = omissions.totals();
  expect(others).toEqual([]);
  expect(total).toMatchObject({ author: AUTHOR, blocks: 1 });
  expect(total!.blocksWithOmissions).toBe(total!.omittedTransactions > 0 ? 1 : 0);
  return total!.omittedTransactions;
}

const OLD = 2 * spacingMs;

describe('an omission', () => {
  it('is a transaction received at least two spacings before the block', () => {
    const transaction = orderOf(1);
    expect(createOmissions(rules).toleranceMs).toBe(OLD);
    expect(countOf({ ages: [{ transaction, ageMs: OLD }] })).toBe(1);
    expect(countOf({ ages: [{ transaction, ageMs: OLD - 1 }] })).toBe(0);
    expect(countOf({ ages: [] })).toBe(0);
  });

  it('is not counted when the block includes the transaction', () => {
    const [held, left] = [orderOf(1), orderOf(2)];
    const ages = [held, left].map((transaction) => ({ transaction, ageMs: OLD }));
    expect(countOf({ block: [held], ages })).toBe(1);
    expect(countOf({ block: [held, left], ages })).toBe(0);
  });

  it("is not counted when the block's contents make the transaction invalid", () => {
    const { orderWindowMs, firstStepDelayMs, stepMs } = rules.genesis.params;
    const later = Math.ceil((orderWindowMs - firstStepDelayMs) / stepMs) + 5;
    const early = signTransaction(rules, bid({ step: later, account: 1, energyWh: 1, limit: 1 }));
    expect(countOf({ ages: [{ transaction: early, ageMs: OLD }] })).toBe(0);
    // Two orders for one slot: the block included the other one.
    const ages = [{ transaction: orderOf(1, 200), ageMs: OLD }];
    expect(countOf({ block: [orderOf(1, 100)], ages })).toBe(0);
    expect(countOf({ block: [orderOf(2, 100)], ages })).toBe(1);
  });

  it('is not counted when the transaction is not signed by the current key', () => {
    const transaction = orderOf(1);
    const forged = { ...transaction, signatures: orderOf(2).signatures };
    expect(countOf({ ages: [{ transaction: forged, ageMs: OLD }] })).toBe(0);
  });

  it('is not counted when the transaction would not have fitted', () => {
    const { maxBlockBytes } = rules.genesis.params;
    const ages = (bytes: number) => [{ transaction: orderOf(1), ageMs: OLD, bytes }];
    expect(countOf({ ages: ages(maxBlockBytes - 512) })).toBe(1);
    expect(countOf({ ages: ages(maxBlockBytes - 511) })).toBe(0);
    const both = [1, 2].map((account) => ({
      transaction: orderOf(account),
      ageMs: OLD,
      bytes: Math.ceil((maxBlockBytes - 511) / 2),
    }));
    expect(countOf({ ages: both })).toBe(1);
    const small = createTestChain({ params: { maxBlockTransactions: 1 } });
    const omissions = createOmissions(small.rules);
    const mined = mineBlock(small.rules, { parent: small.genesisNode, state: small.genesisState });
    const two = [1, 2].map((account) =>
      signTransaction(small.rules, bid({ step: 0, account, energyWh: 1, limit: 1 })),
    );
    noteMined(
      omissions,
      { ...mined, transactions: [] },
      two.map((transaction) => ({ transaction, ageMs: OLD })),
    );
    expect(omissions.totals()).toMatchObject([{ omittedTransactions: 1 }]);
  });

  it('does not touch the state of the block', () => {
    const mined = mineBlock(rules, { parent: genesisNode, state: genesisState, author: AUTHOR });
    const before = mined.execution.state.root();
    const omissions = createOmissions(rules);
    noteMined(omissions, { ...mined, transactions: [] }, [{ transaction: orderOf(1), ageMs: OLD }]);
    expect(omissions.totals()).toMatchObject([{ omittedTransactions: 1 }]);
    expect(mined.execution.state.root()).toEqual(before);
  });
});

describe('the totals', () => {
  it('count a block once even if it returns after a reorganisation', () => {
    const omissions = createOmissions(rules);
    const mined = mineBlock(rules, { parent: genesisNode, state: genesisState, author: AUTHOR });
    const ages = [{ transaction: orderOf(1), ageMs: OLD }];
    for (let i = 0; i < 2; i++) noteMined(omissions, { ...mined, transactions: [] }, ages);
    expect(omissions.totals()).toEqual([
      { author: AUTHOR, blocks: 1, blocksWithOmissions: 1, omittedTransactions: 1 },
    ]);
  });

  it('are listed in author order', () => {
    const omissions = createOmissions(rules);
    for (const author of [5, 2]) {
      const mined = mineBlock(rules, { parent: genesisNode, state: genesisState, author });
      const ages =
        author === 2 ? [] : [1, 2].map((account) => ({ transaction: orderOf(account), ageMs: OLD }));
      noteMined(omissions, { ...mined, transactions: [] }, ages);
    }
    expect(omissions.totals()).toEqual([
      { author: 2, blocks: 1, blocksWithOmissions: 0, omittedTransactions: 0 },
      { author: 5, blocks: 1, blocksWithOmissions: 1, omittedTransactions: 2 },
    ]);
  });
});

describe('a simulated community', () => {
  const NODES = 5;
  const CENSOR = 4;
  /** Mines blocks with only the transactions received in the last second. */
  const censor: Adversary = {
    kind: 'censor',
    tick({ core }) {
      for (const { idHex } of core!.mempool.list()) core!.mempool.remove(idHex);
    },
  };

  async function totalsOf(adversary: Adversary | undefined, durationMs: number) {
    await installHasher();
    const community = createSimCommunity({ seed: 11n, members: NODES, miners: NODES, signerFromSeed });
    const simulation = await createSimulation({
      seed: 11n,
      document: community.document,
      verifier: loadVerifier().verifier,
      nodes: community.members.map(({ account }, member) => ({
        miner: { member, signer: account },
        hashesPerSecond: 4096 / 2 / NODES,
        adversary: member === CENSOR ? adversary : undefined,
      })),
      conditions: GOOD_LINKS,
      traffic: community.traffic,
      work: claimedWork,
    });
    await simulation.run(durationMs);
    const { chain, omissions } = simulation.machines[0]!.core!;
    const { authors } = omissions();
    expect(authors.reduce((sum, { blocks }) => sum + blocks, 0)).toBeGreaterThanOrEqual(chain.tip().height);
    return new Map(authors.map((entry) => [entry.author, entry]));
  }

  it("exposes a miner that omits others' transactions, and no honest miner", async () => {
    const totals = await totalsOf(censor, 600_000);
    const censored = totals.get(CENSOR)!;
    expect(censored.blocksWithOmissions).toBeGreaterThan(2);
    expect(censored.omittedTransactions).toBeGreaterThan(20);
    for (const [author, { omittedTransactions }] of totals) {
      if (author !== CENSOR) expect(omittedTransactions).toBe(0);
    }
  });

  it('finds no omissions when all miners are honest', async () => {
    const totals = await totalsOf(undefined, 240_000);
    expect(totals.size).toBe(NODES);
    for (const { omittedTransactions } of totals.values()) expect(omittedTransactions).toBe(0);
  });
});
