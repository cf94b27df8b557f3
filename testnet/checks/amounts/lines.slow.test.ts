/** Random chains with outages, sealed orders, newcomers, postings and decrees, which a testnet rarely has. */
import { expect, it } from 'vitest';
import { LINE_KINDS } from '../../../node/chain/accounting/statement-kinds.ts';
import {
  buildDepositLines,
  buildPostingLines,
  buildSharingLines,
  buildTradeLines,
} from '../../../node/chain/accounting/statement-lines.ts';
import { computeMemberOutcomes } from '../../../node/chain/accounting/step-outcome.ts';
import { accountName } from '../../../node/chain/protocol/accounts.ts';
import { compareTransactions } from '../../../node/chain/protocol/codec.ts';
import { Receipts } from '../../../node/chain/protocol/receipts.ts';
import { describeReceipts } from '../../../node/daemon/api/blocks.ts';
import { narrowToMember, sumOutcomes } from '../../../node/daemon/api/history/outcomes.ts';
import {
  describeLine,
  describeReading,
  describeTotals,
} from '../../../node/daemon/api/statements/statement-rows.ts';
import { describeTransaction } from '../../../node/daemon/api/transactions.ts';
import {
  executeReferenceBlock,
  referenceClockMs,
  referenceGenesis,
} from '../../../node/lab/simulation/reference/model.ts';
import { balanceNanoEur } from '../../../node/lab/simulation/reference/money.ts';
import { duePhases } from '../../../node/lab/simulation/reference/phases.ts';
import { noteRevealAuthor } from '../../../node/lab/simulation/reference/sealed-rules.ts';
import { findStepPolicy, listReferenceLines } from '../../../node/lab/simulation/reference/statement.ts';
import { randomGenesis, randomTimestamps } from '../../../node/lab/simulation/reference/testing/genesis.ts';
import { randomTraffic } from '../../../node/lab/simulation/reference/testing/traffic.ts';
import {
  randomGenesisV6,
  randomTrafficV6,
  withMembership,
} from '../../../node/lab/simulation/reference/testing/version-6.ts';
import { randomGenesisV7, withVersion7 } from '../../../node/lab/simulation/reference/testing/version-7.ts';
import { applied, brokenRules } from '../../../node/lab/simulation/reference/transactions.ts';
import { activateDueUpgrade } from '../../../node/lab/simulation/reference/upgrade-rules.ts';
import { createRng } from '../../../node/platform/util/rng.ts';
import { expectReceipts, parseTransactions } from './blocks.ts';
import { findDifference } from './difference.ts';
import { compareStatement } from './expected-statement.ts';

const BLOCKS = 160;
/** Protocol version and seed. */
const CHAINS = [
  [5, 1],
  [6, 302],
  [7, 401],
  [7, 404],
];
/** Random readings hardly ever match their trades, which these lines need. */
const RARE_KINDS = ['delivery-bonus', 'sharing-incentive', 'relief-received', 'relief-paid'];

function selectValid(genesis, input, candidates) {
  const begun = activateDueUpgrade({ genesis, ...input, receipts: Receipts.defaultValue() });
  let progress = noteRevealAuthor(duePhases(begun));

  const sorted = candidates.toSorted(compareTransactions);
  const unique = sorted.filter((each, i) => i === 0 || compareTransactions(sorted[i - 1], each) < 0);
  return unique.slice(0, genesis.params.maxBlockTransactions).filter(({ body }) => {
    const isValid = brokenRules(progress, body).length === 0;
    if (isValid) progress = applied(progress, body);
    return isValid;
  });
}

function drawChain(version, seed) {
  const rng = createRng(BigInt(seed));
  const drawn = { 5: randomGenesis, 6: randomGenesisV6, 7: randomGenesisV7 }[version](rng);
  const genesis = { ...drawn, params: { ...drawn.params, maxBlockBytes: 2 ** 22 } };
  const timestamps = randomTimestamps(rng, genesis, BLOCKS);
  const older = version === 5 ? randomTraffic(rng, genesis) : randomTrafficV6(rng, genesis, BLOCKS / 4);
  const market = version === 7 ? withVersion7(rng, genesis, older, BLOCKS / 5) : older;
  const traffic = version === 5 ? market : withMembership(rng, genesis, market, { isShortRun: false });

  let state = referenceGenesis(genesis);
  const blocks = Array.from({ length: BLOCKS }, (_, i) => {
    const author = genesis.miners[rng.below(genesis.miners.length)].member;
    const input = { clockMs: referenceClockMs(timestamps.slice(0, i + 1)), height: i + 1, author, state };
    const transactions = selectValid(genesis, input, traffic(input));
    const executed = executeReferenceBlock(genesis, state, { ...input, transactions });
    state = executed.state;
    return { ...executed, transactions, node: { height: i + 1, idHex: `block ${i + 1}` } };
  });
  return { genesis, blocks, state };
}

/** A member's lines as the node's accounting builds them. */
function postLines({ genesis, blocks }, member) {
  const policies = new Set([genesis.policy]);

  return blocks.flatMap(({ parent, state, receipts, author, node }, i) => {
    policies.add(state.policy);
    const policyAtClearing = (step) => findStepPolicy(parent, step);
    const rules = { genesis, member, policyAtClearing, policies: [...policies].reverse() };
    const sealed = receipts.clearings.filter(
      ({ unrevealed }) => unrevealed > 0 && genesis.params.depositNanoEur > 0n,
    );
    const earlier = () => blocks.slice(0, i).flatMap(({ transactions }) => transactions);

    return [
      ...buildTradeLines({ author, receipts, tradeId: String }, rules),
      ...sealed.flatMap(({ step }) => buildDepositLines(rules, step, earlier())),
      ...receipts.settlements.flatMap((line) =>
        line.member === member ? buildSharingLines(genesis, line) : [],
      ),
      ...buildPostingLines(rules, receipts.actions),
    ].map((line) => ({ node, line }));
  });
}

function compareMembers(chain) {
  const { genesis, blocks, state } = chain;
  const toStep = state.nextToSettle - 1;
  const isSettled = ({ step }) => step <= toStep;
  const [trades, settlements] = ['trades', 'settlements'].map((list) =>
    blocks.flatMap(({ receipts }) => receipts[list]),
  );

  const booked = blocks.flatMap((block) => {
    const place = { blockHeight: block.node.height, blockHash: block.node.idHex };
    return listReferenceLines(genesis, block).map((line) => ({ ...line, ...place }));
  });
  const outcomes = [...new Set(settlements.map(({ step }) => step))].map((step) => {
    const [own, traded] = [settlements, trades].map((list) => list.filter((each) => each.step === step));
    return { step, members: computeMemberOutcomes(own, traded) };
  });

  const differences = state.members.map((_, member) => {
    const all = postLines(chain, member);
    const posted = all.filter(({ line }) => isSettled(line));
    const totals = describeTotals(posted.map(({ line }) => line));
    const later = describeTotals(all.flatMap(({ line }) => (isSettled(line) ? [] : line))).amountNanoEur;
    const readings = settlements.filter((line) => line.member === member);

    const stated = {
      member: accountName(member),
      fromStep: 0,
      toStep,
      totals,
      openingNanoEur: '0',
      residualNanoEur: '0',
      closingNanoEur: totals.amountNanoEur,
      laterNanoEur: later,
      balanceNanoEur: String(balanceNanoEur(state, member)),
      lines: posted.map((each) => describeLine({}, each)),
      readings: readings.map((line) => describeReading({}, {}, line)),
      outcome: sumOutcomes(narrowToMember(outcomes, member)),
    };
    const lines = booked.filter((line) => line.member === member && isSettled(line));
    const account = {
      member,
      toStep,
      lines,
      readings,
      closingNanoEur: balanceNanoEur(state, member) - BigInt(later),
    };
    const hasDecree = blocks.some((block) => block.state.policy !== genesis.policy);
    return compareStatement(stated, account, { params: genesis.params, isLight: false, hasDecree });
  });

  expect(differences.filter((each) => each !== null)).toEqual([]);
  return booked.map(({ kind }) => kind);
}

it('the model reads every transaction, and expects the receipts and statements that a node gives', () => {
  const kinds = CHAINS.flatMap(([version, seed]) => {
    const chain = drawChain(version, seed);
    for (const { transactions, receipts } of chain.blocks) {
      expect(parseTransactions({ transactions: transactions.map(describeTransaction) })).toEqual(
        transactions,
      );
      expect(
        findDifference(describeReceipts(receipts, Object.keys(receipts.trades)), expectReceipts(receipts)),
      ).toBeNull();
    }
    return compareMembers(chain);
  });

  expect(LINE_KINDS.filter((kind) => !kinds.includes(kind))).toEqual(RARE_KINDS);
});
