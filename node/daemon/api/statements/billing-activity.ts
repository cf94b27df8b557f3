/** Sums the statement lines of several members over one page of blocks. */

import { setImmediate } from 'node:timers/promises';
import { LineTally } from '../../../chain/accounting/statement.ts';
import type { StepOutcome } from '../../../chain/accounting/step-outcome.ts';
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { accountName, FUND } from '../../../chain/protocol/accounts.ts';
import { ACTION_KINDS } from '../../../chain/protocol/action-kinds.ts';
import { amountsToJson } from '../../rpc/codec.ts';
import type { Params, Result } from '../../rpc/schema/methods.ts';
import { narrowToMember, readOutcomes, sumOutcomes } from '../history/outcomes.ts';
import { readEntries } from '../history/statement-entries.ts';
import type { PolicyHistory } from '../history/statement-policies.ts';
import { addOutcome, describeOutcome, type Sums, zeroSums } from '../history/sums.ts';
import type { Queries } from '../queries.ts';
import type { KeptStep } from './kept-steps.ts';
import { describeLine, describeReading, type Posted } from './statement-rows.ts';
import { createLabeller } from './statement-simulated.ts';

type Asked = Params<'billing_getActivity'>;
type Activity = Omit<Result<'billing_getActivity'>['items'][number], 'balanceNanoEur' | 'laterNanoEur'>;
type Reading = Activity['readings'][number];

/** Members that are described before yielding to the event loop. */
const MEMBERS_PER_TURN = 100;

/** A member's part of the page. It keeps only the rows that the answer lists or labels. */
interface Account {
  readonly member: number;
  readonly tally: LineTally;
  readonly lines: Posted[];
  readonly postings: Posted[];
  /** All readings if the page is itemised, else the first and last actual one of each stretch. */
  readonly readings: Reading[];
  /** The number of readings in earlier stretches. */
  earlierReadings: number;
  readonly metered: Activity['metered'];
  importWh: number;
  exportWh: number;
  substitutedSteps: number;
  firstReadingStep: number | null;
  joinedStep: number | null;
  departedStep: number | null;
}

interface Outcomes {
  readonly sums: Sums;
  /** Empty unless the page is itemised. */
  readonly steps: StepOutcome[];
}

function createAccount(member: number): Account {
  return {
    member,
    tally: new LineTally(),
    lines: [],
    postings: [],
    readings: [],
    earlierReadings: 0,
    metered: [],
    importWh: 0,
    exportWh: 0,
    substitutedSteps: 0,
    firstReadingStep: null,
    joinedStep: null,
    departedStep: null,
  };
}

function describeMetered({ step, importWh, exportWh, sharing }: Reading): Activity['metered'] {
  if (sharing === undefined) return [];
  const { metering, buyMicroEurPerKwh, sellMicroEurPerKwh } = sharing;
  return [
    { step, isCatchUp: metering === 'catch-up', importWh, exportWh, buyMicroEurPerKwh, sellMicroEurPerKwh },
  ];
}

/** Adds a line from `fromStep` on. A payment or correction counts for the bill even if it was booked later. */
function addLine(account: Account, posted: Posted, { untilStep, detail }: Asked): void {
  const { line } = posted;
  if (line.posting !== undefined && line.counterparty !== FUND) account.postings.push(posted);
  if (line.step >= untilStep) return;

  account.tally.add(line);
  if (detail === 'lines') account.lines.push(posted);
}

function addReading(account: Account, reading: Reading, { detail }: Asked): void {
  const { readings } = account;
  account.importWh += reading.importWh - reading.correctedWh;
  account.exportWh += reading.exportWh;
  if (detail === 'lines') readings.push(reading);

  if (reading.substituted) {
    account.substitutedSteps++;
    return;
  }

  account.firstReadingStep ??= reading.step;
  if (detail === 'meters') account.metered.push(...describeMetered(reading));
  if (detail === 'lines') return;

  // Labelling reads block bodies, so only a sample is kept: a third reading replaces the second.
  readings[Math.min(readings.length, account.earlierReadings + 1)] = reading;
}

function addActions(accounts: ReadonlyMap<number, Account>, actions: KeptStep['actions']): void {
  for (const { kind, member, fromStep } of actions) {
    const account = accounts.get(member);
    if (account && ACTION_KINDS[kind] === 'admit') account.joinedStep = fromStep;
    if (account && (ACTION_KINDS[kind] === 'left' || ACTION_KINDS[kind] === 'expelled'))
      account.departedStep ??= fromStep;
  }
}

async function describeAccounts(
  queries: Queries,
  { detail }: Asked,
  accounts: ReadonlyMap<number, Account>,
  { sums, steps }: Outcomes,
): Promise<Activity[]> {
  const label = createLabeller(queries.access, [...accounts.keys()]);
  const rows = (entries: Posted[]) => entries.map((entry) => describeLine(queries, entry));

  const items: Activity[] = [];
  for (const account of accounts.values()) {
    if (items.length % MEMBERS_PER_TURN === MEMBERS_PER_TURN - 1) await setImmediate();

    const { member } = account;
    const { readings } = await label(member, account.readings);
    const settled = narrowToMember(steps, member);

    items.push({
      member: accountName(member),
      totals: amountsToJson(account.tally.finish()),
      outcome: describeOutcome(sums, member),
      importWh: account.importWh,
      exportWh: account.exportWh,
      substitutedSteps: account.substitutedSteps,
      simulated: readings.some(({ simulated }) => simulated),
      joinedStep: account.joinedStep,
      firstReadingStep: account.firstReadingStep,
      departedStep: account.departedStep,
      postings: rows(account.postings),
      lines: rows(account.lines),
      readings:
        detail === 'lines'
          ? readings.map((reading, i) => ({ ...reading, outcome: sumOutcomes([settled[i]!]) }))
          : [],
      metered: account.metered,
    });
  }
  return items;
}

export function createActivityPage(queries: Queries, asked: Asked, members: readonly number[]) {
  const accounts = new Map(members.map((member) => [member, createAccount(member)]));
  const outcomes: Outcomes = { sums: zeroSums(), steps: [] };
  const clearedIn = new Map<number, HeaderNode>();
  const isItemised = asked.detail === 'lines';
  const isAsked = ({ step }: { step: number }) => step >= asked.fromStep && step < asked.untilStep;

  function addOutcomes(settled: readonly StepOutcome[]): void {
    for (const step of settled) addOutcome(outcomes.sums, step);
    if (isItemised) outcomes.steps.push(...settled);
  }

  return {
    /** Adds a member's next pruned step to the page. */
    addKept(member: number, kept: KeptStep): void {
      const account = accounts.get(member)!;
      for (const posted of kept.posted) addLine(account, posted, asked);
      addActions(accounts, kept.actions);
      if (!isAsked(kept)) return;

      for (const reading of kept.readings) addReading(account, reading, asked);
      addOutcomes(kept.settled);
    },
    /** Adds the next block to the page. */
    async add(node: HeaderNode, history: PolicyHistory): Promise<void> {
      const { linesOf, receipts } = await readEntries(queries, node, history);
      for (const account of accounts.values()) {
        for (const line of linesOf(account.member, { hasIds: isItemised }))
          if (line.step >= asked.fromStep) addLine(account, { node, line }, asked);
      }
      addActions(accounts, receipts.actions);
      for (const { step } of receipts.clearings) clearedIn.set(step, node);

      const settled = receipts.settlements.filter(isAsked);
      if (settled.length === 0) return;
      for (const line of settled) {
        const account = accounts.get(line.member);
        if (account) addReading(account, describeReading(queries, node, line), asked);
      }
      addOutcomes((await readOutcomes(queries, node, () => history, clearedIn)).filter(isAsked));

      // Cached receipts need no read, which would let other work in.
      await setImmediate();
    },
    /** Ends a stretch of blocks. Totals are labelled as simulated by the first and last reading of each. */
    endStretch(): void {
      for (const account of accounts.values()) account.earlierReadings = account.readings.length;
    },
    items: (): Promise<Activity[]> => describeAccounts(queries, asked, accounts, outcomes),
  };
}
