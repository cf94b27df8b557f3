/**
 * A second, deliberately simple implementation of block execution, following docs/protocol.md. It shares types,
 * encodings and ids with the node but no rules, so a defect in either shows as a root mismatch.
 */

import { encode, kindOf } from '../../../chain/protocol/codec.ts';
import { Receipts } from '../../../chain/protocol/receipts.ts';
import { Genesis, STEP_RING, Transaction, type TransactionBody } from '../../../chain/protocol/types.ts';
import { brokenBounds } from './invariants.ts';
import { withOffsetTotals } from './money.ts';
import { duePhases } from './phases.ts';
import { referenceStateRoot } from './roots.ts';
import { noteRevealAuthor } from './sealed-rules.ts';
import { emptyBook, newAccount, type Progress, type ReferenceResult, type ReferenceState } from './state.ts';
import { applied, brokenRules } from './transactions.ts';
import { activateDueUpgrade, newExtension } from './upgrade-rules.ts';
import { ReferenceViolation } from './violation.ts';

export { referenceInvariants } from './invariants.ts';
export type { ReferenceResult, ReferenceState } from './state.ts';
export { ReferenceViolation } from './violation.ts';

/** Blocks whose timestamps make the market clock. */
const CLOCK_BLOCKS = 5;
const BLOCK_OVERHEAD_BYTES = 512;

/** The state of block 0; docs/protocol.md, section 6. Does not validate the genesis. */
export function referenceGenesis(genesis: Genesis): ReferenceState {
  const nothing = { creditNanoEur: 0n, debitNanoEur: 0n };
  return {
    genesisRoot: Genesis.hashTreeRoot(genesis),
    nextToClear: 0,
    nextToSettle: 0,
    wholesaleMicroEurPerKwh: BigInt(genesis.params.defaultWholesaleMicroEurPerKwh),
    wholesaleStepPlus1: 0,
    temperatureCentiC: BigInt(genesis.params.defaultTemperatureCentiC),
    temperatureStepPlus1: 0,
    adminSequence: 0,
    feederImportRegisterWh: 0n,
    feederExportRegisterWh: 0n,
    feederNextStep: 0,
    members: genesis.members,
    miners: genesis.miners,
    policy: genesis.policy,
    accounts: genesis.members.map(() => newAccount(0)),
    reservedNanoEur: genesis.members.map(() => 0n),
    systemBalances: [
      nothing,
      nothing,
      { creditNanoEur: genesis.grantNanoEur, debitNanoEur: 0n },
      { creditNanoEur: 0n, debitNanoEur: genesis.grantNanoEur },
    ],
    books: Array.from({ length: STEP_RING }, () => emptyBook(0)),
    usageWh: [],
    registrations: [],
    pendingPolicies: [],
    pendingChanges: [],
    offences: [],
    priceRows: [],
    forecasts: [],
    priceErrorsBps: Array.from({ length: 24 }, () => BigInt(genesis.params.prediction.startErrorBps)),
    referenceForecast: null,
    extension: genesis.version === undefined ? null : newExtension(genesis.version, 0),
  };
}

/**
 * The market clock of the block after a chain, from the chain's timestamps in ms, genesis first: the lower median of
 * the last five. Throws where there is none.
 */
export function referenceClockMs(timestamps: readonly number[]): number {
  const last = timestamps.slice(-CLOCK_BLOCKS);
  // The lower median: the number of values below it equals the number above, or is one fewer.
  const ascending = [...last].sort((a, b) => a - b);
  while (ascending.length > 2) {
    ascending.pop();
    ascending.shift();
  }
  const [clockMs] = ascending;
  if (clockMs === undefined) throw new Error('reference: a chain without blocks has no clock');
  return clockMs;
}

function ascends(before: TransactionBody, after: TransactionBody): boolean {
  const key = (body: TransactionBody) => [body.payload.selector, body.step, body.account, body.sequence];
  const a = key(before);
  const b = key(after);
  const different = a.findIndex((part, i) => part !== b[i]);
  return different >= 0 && a[different]! < b[different]!;
}

/** The rules of section 8 on a block's transactions as a whole. */
function checkTransactions(genesis: Genesis, transactions: readonly Transaction[]): void {
  const { maxBlockTransactions, maxBlockBytes } = genesis.params;
  const sizes = transactions.map((transaction) => encode(Transaction, transaction).length + 4);
  const bytes = sizes.reduce((sum, size) => sum + size, BLOCK_OVERHEAD_BYTES);
  const sorted = transactions.every(({ body }, i) => i === 0 || ascends(transactions[i - 1]!.body, body));
  const codes: string[] = [];
  if (transactions.length > maxBlockTransactions) codes.push('BLOCK_TOO_MANY');
  if (bytes > maxBlockBytes) codes.push('BLOCK_BYTES');
  if (!sorted) codes.push('BLOCK_ORDER');
  const [first, ...more] = codes;
  if (first !== undefined) throw new ReferenceViolation([first, ...more], 'the block');
}

function applyAll(begun: Progress, transactions: readonly Transaction[]): Progress {
  let progress = begun;
  for (const [i, { body }] of transactions.entries()) {
    const [first, ...more] = brokenRules(progress, body);
    if (first !== undefined) {
      throw new ReferenceViolation([first, ...more], `transaction ${i} (${kindOf(body)})`);
    }
    progress = applied(progress, body);
  }
  return progress;
}

interface BlockInput {
  clockMs: number;
  height: number;
  author: number;
  transactions: readonly Transaction[];
}

/** A block's result before hashing, which is much of the cost of a replay. */
export type ExecutedBlock = Omit<ReferenceResult, 'stateRoot' | 'receiptsRoot'>;

/**
 * Executes one block's transactions at its market clock (ms); does not check signatures or the header.
 *
 * @throws ReferenceViolation if the transactions break a rule; Error if the receipts exceed their list limits
 */
export function executeReferenceBlock(
  genesis: Genesis,
  parent: ReferenceState,
  block: BlockInput,
): ExecutedBlock {
  const { clockMs, height, author, transactions } = block;
  checkTransactions(genesis, transactions);

  const nothing = {
    trades: [],
    clearings: [],
    settlements: [],
    predictions: [],
    feederChecks: [],
    actions: [],
    emptyRanges: [],
    predictionInputs: [],
  };

  const begun = { genesis, clockMs, height, author, state: parent, receipts: nothing };
  const phased = duePhases(activateDueUpgrade(begun));
  const { state: after, receipts } = applyAll(noteRevealAuthor(phased), transactions);

  const state = withOffsetTotals(after);
  const tooLong = brokenBounds(receipts);
  if (tooLong.length > 0) throw new Error(`reference: ${tooLong.join(', ')}`);
  return { state, receipts, parent, author };
}

/** As `executeReferenceBlock`, with the roots that the block's header must have. */
export function referenceBlock(genesis: Genesis, parent: ReferenceState, block: BlockInput): ReferenceResult {
  const executed = executeReferenceBlock(genesis, parent, block);
  return {
    ...executed,
    stateRoot: referenceStateRoot(executed.state),
    receiptsRoot: Receipts.hashTreeRoot(executed.receipts),
  };
}
