/** Sums the statement lines of several members over one page of blocks. */

import type { StepOutcome } from '../../../chain/accounting/step-outcome.ts';
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { accountName, FUND } from '../../../chain/protocol/accounts.ts';
import { ACTION_KINDS } from '../../../chain/protocol/action-kinds.ts';
import type { Params, Result } from '../../rpc/schema/methods.ts';
import { narrowToMember, readOutcomes, sumOutcomes } from '../history/outcomes.ts';
import { readEntries } from '../history/statement-entries.ts';
import type { PolicyHistory } from '../history/statement-policies.ts';
import type { Queries } from '../queries.ts';
import type { KeptStep } from './kept-steps.ts';
import { describeLine, describeReading, describeTotals, type Posted } from './statement-rows.ts';
import { labelSimulated } from './statement-simulated.ts';

type Asked = Params<'billing_getActivity'>;
type Activity = Omit<Result<'billing_getActivity'>['items'][number], 'balanceNanoEur' | 'laterNanoEur'>;
type Reading = Activity['readings'][number];

interface Account {
  readonly member: number;
  /** Lines from `fromStep` on. */
  readonly posted: Posted[];
  readonly readings: Reading[];
  joinedStep: number | null;
  departedStep: number | null;
}

function describeMetered({ step, importWh, exportWh, sharing }: Reading): Activity['metered'] {
  if (sharing === undefined) return [];
  const { metering, buyMicroEurPerKwh, sellMicroEurPerKwh } = sharing;
  return [
    { step, isCatchUp: metering === 'catch-up', importWh, exportWh, buyMicroEurPerKwh, sellMicroEurPerKwh },
  ];
}

async function buildActivity(
  queries: Queries,
  { untilStep, detail }: Asked,
  account: Account,
  steps: readonly StepOutcome[],
): Promise<Activity> {
  const { member, posted, readings, joinedStep, departedStep } = account;
  const within = posted.filter(({ line }) => line.step < untilStep);
  const actual = readings.filter(({ substituted }) => !substituted);
  const settled = narrowToMember(steps, member);

  const isItemised = detail === 'lines';
  // Labelling reads block bodies, so for totals only the page's first and last reading are sampled.
  const sample = isItemised ? readings : [...actual.slice(0, 1), ...actual.slice(-1)];
  const labelled = await labelSimulated(queries.access, member, sample);

  const rows = (entries: Posted[]) => entries.map((entry) => describeLine(queries, entry));
  return {
    member: accountName(member),
    totals: describeTotals(within.map(({ line }) => line)),
    outcome: sumOutcomes(settled),
    importWh: readings.reduce((sum, { importWh, correctedWh }) => sum + importWh - correctedWh, 0),
    exportWh: readings.reduce((sum, { exportWh }) => sum + exportWh, 0),
    substitutedSteps: readings.length - actual.length,
    simulated: labelled.readings.some(({ simulated }) => simulated),
    joinedStep,
    firstReadingStep: actual[0]?.step ?? null,
    departedStep,
    postings: rows(posted.filter(({ line }) => line.posting !== undefined && line.counterparty !== FUND)),
    lines: isItemised ? rows(within) : [],
    readings: isItemised
      ? labelled.readings.map((reading, i) => ({ ...reading, outcome: sumOutcomes([settled[i]!]) }))
      : [],
    metered: detail === 'meters' ? actual.flatMap(describeMetered) : [],
  };
}

export function createActivityPage(queries: Queries, asked: Asked, members: readonly number[]) {
  const accounts = new Map<number, Account>(
    members.map((member) => [
      member,
      { member, posted: [], readings: [], joinedStep: null, departedStep: null },
    ]),
  );
  const steps: StepOutcome[] = [];
  const isAsked = ({ step }: { step: number }) => step >= asked.fromStep && step < asked.untilStep;

  function addActions(actions: KeptStep['actions']): void {
    for (const { kind, member, fromStep } of actions) {
      const account = accounts.get(member);
      if (account && ACTION_KINDS[kind] === 'admit') account.joinedStep = fromStep;
      if (account && (ACTION_KINDS[kind] === 'left' || ACTION_KINDS[kind] === 'expelled'))
        account.departedStep ??= fromStep;
    }
  }

  return {
    /** Adds a member's next pruned step to the page. */
    addKept(member: number, kept: KeptStep): void {
      const { posted, readings } = accounts.get(member)!;
      posted.push(...kept.posted);
      addActions(kept.actions);
      if (!isAsked(kept)) return;

      readings.push(...kept.readings);
      steps.push(...kept.settled);
    },
    /** Adds the next block to the page. */
    async add(node: HeaderNode, history: PolicyHistory): Promise<void> {
      const entries = await readEntries(queries, node, history);
      for (const { member, posted } of accounts.values()) {
        for (const line of entries.linesOf(member))
          if (line.step >= asked.fromStep) posted.push({ node, line });
      }

      const { settlements, actions } = entries.receipts;
      addActions(actions);
      const settled = settlements.filter(isAsked);
      for (const line of settled)
        accounts.get(line.member)?.readings.push(describeReading(queries, node, line));
      if (settled.length > 0) {
        steps.push(...(await readOutcomes(queries, node, () => history)).filter(isAsked));
      }
    },
    async items(): Promise<Activity[]> {
      const items: Activity[] = [];
      for (const account of accounts.values())
        items.push(await buildActivity(queries, asked, account, steps));
      return items;
    },
  };
}
