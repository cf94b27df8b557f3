/** An acknowledgement is a promise. The verdicts come from the final chain and the fault log, not from the outbox. */
import { beforeAll, expect, it } from 'vitest';
import { buildBody } from '../../../chain/consensus/apply-block.ts';
import { marketClockMs } from '../../../chain/consensus/header-chain.ts';
import { isSignedBy } from '../../../chain/core/light/scope.ts';
import { windowOf } from '../../../chain/core/mempool.ts';
import { kindOf, transactionIdHex } from '../../../chain/protocol/codec.ts';
import { TRANSACTION_KINDS } from '../../../chain/protocol/types.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { runWithFaults, SPACING_MS } from './testing/promise-run.ts';

/** They run until every kind has become final. Seeds 2 and 12 draw sealed orders. */
const SEEDS = [2n, 4n, 6n, 8n, 12n, 14n];

/** Without any fault for this long, and with this many blocks in a row that could take it, a miner was reachable. */
const CALM_MS = 6 * SPACING_MS;
const CHANCES = 4;

beforeAll(() => installHasher());

function readFinalChain({ simulation, blocks }) {
  const { chain } = simulation.machines[0].core;
  return Array.from({ length: chain.final().height }, (_, i) => blocks.get(chain.mainChainAt(i + 1).idHex));
}

/** Whether a block would still be valid with one more transaction. */
function couldInclude({ simulation, blocks }, { node, block }, transaction) {
  const parentState = blocks.get(node.parent.idHex)?.execution.state;
  if (parentState === undefined) return false;

  const input = {
    parentState,
    clockMs: marketClockMs(node.parent),
    height: node.height,
    author: node.author,
  };
  const candidates = [...block.transactions, transaction];
  return (
    buildBody(simulation.world.rules, input, candidates, () => false).transactions.length ===
    candidates.length
  );
}

/** For a transaction that is in no block: whether it had its chance, and whether any block had to refuse it. */
function judgeAbsence(run, chain, { transaction, atMs }) {
  const { untilMs } = windowOf(run.simulation.world.rules, transaction.body);
  const later = chain.filter(({ node }) => node.timestampMs > atMs && marketClockMs(node.parent) < untilMs);
  const fits = later.map((block) => couldInclude(run, block, transaction));

  const hadChance = later.some((_, index) => {
    const streak = later.slice(index, index + CHANCES);
    const [fromMs, endMs] = [streak[0].node.timestampMs - CALM_MS, streak.at(-1).node.timestampMs];
    const isCalm =
      fromMs >= atMs && run.faults.every((fault) => fault.untilMs < fromMs || fault.fromMs > endMs);
    return isCalm && fits.slice(index, index + CHANCES).filter(Boolean).length === CHANCES;
  });
  return { hadChance, wasRefused: later.length === 0 || fits.includes(false) };
}

/** Returns the broken promises, and the kinds that became final. */
function judge(run) {
  const chain = readFinalChain(run);
  const included = chain.flatMap(({ node, block }) =>
    block.transactions.map((held) => [transactionIdHex(held), node]),
  );
  const broken = [];
  const finalKinds = [];

  for (const promise of run.acknowledged) {
    const { node, transaction } = promise;
    const id = transactionIdHex(transaction);
    const kind = kindOf(transaction.body);
    const report = (what) => broken.push(`${what}: ${kind} of step ${transaction.body.step} at node ${node}`);

    const { core, options } = run.simulation.machines[node];
    const entry = core.outbox?.get(id);
    const holders = included.filter(([other]) => other === id).map(([, block]) => block.idHex);
    const isVisible = options.light === undefined || isSignedBy(transaction.body, node);
    if (holders.length > 1) report('final twice');
    if (holders.length === 1) finalKinds.push(kind);

    if (holders.length === 0) {
      const { hadChance, wasRefused } = judgeAbsence(run, chain, promise);
      if (entry?.status !== 'invalid' && hadChance) report('lost');
      if (entry?.status === 'invalid' && !(wasRefused && entry.refusal)) report('invalid without a reason');
    }

    if (core.outbox === undefined) continue;
    const fates = holders.length > 0 ? ['final'] : ['expired', 'invalid'];
    if (!(isVisible ? fates : ['unknown']).includes(entry?.status)) report(`wrong fate ${entry?.status}`);
    else if (!entry.isSettled) report('not settled');
    else if (entry.status === 'final' && entry.block.idHex !== holders[0]) report('wrong block');
  }

  return { broken, finalKinds };
}

it('finds lost transactions when the outbox is disabled', async () => {
  // A loss needs a calm spell within the transaction's window, which not every run has.
  const lost = [];
  for (const seed of SEEDS) {
    const { broken } = judge(await runWithFaults(seed, { hasOutbox: false }));
    lost.push(...broken.filter((line) => line.startsWith('lost')));
    if (lost.length > 0) break;
  }

  expect(lost).not.toEqual([]);
});

it('keeps every promise, for every kind of transaction, under cuts, kills and lost unsynced writes', async () => {
  const missing = new Set(TRANSACTION_KINDS);
  for (const seed of SEEDS) {
    const { broken, finalKinds } = judge(await runWithFaults(seed));
    expect({ seed, broken }).toEqual({ seed, broken: [] });

    for (const kind of finalKinds) missing.delete(kind);
    if (missing.size === 0) break;
  }

  expect([...missing]).toEqual([]);
});
