/** `decisions.csv`: one row per decision of a home, with its reason. */

import { accountFromName } from '../../../chain/protocol/accounts.ts';
import type { RecordedPlan, RecordedTalk, StepRecord } from '../../../daemon/roles/member/decision-record.ts';
import { SUSPENDED } from '../../../home/agent/reasons.ts';
import type { Sanction } from '../../../home/analytics/kpi/sanctions.ts';
import type { StepCalendar } from '../../../outputs/reports/chain/csv.ts';
import { defineCsvTable } from '../csv-table.ts';

const DECISIONS = defineCsvTable<{ entry: Entry; step: number; startUtc: string; names: readonly string[] }>({
  step: ({ step }) => step,
  step_start_utc: ({ startUtc }) => startUtc,
  time_utc: ({ entry }) => (entry.atMs === undefined ? null : new Date(entry.atMs).toISOString()),
  home: ({ entry }) => entry.home,
  partner: ({ entry }) => entry.partner,
  event: ({ entry }) => entry.kind,
  energy_wh: ({ entry }) => entry.energyWh,
  price_micro_eur_per_kwh: ({ entry }) => entry.priceMicroEurPerKwh,
  reason: ({ entry }) => entry.reason,
  trade_id: ({ entry }) => entry.tradeId,
  home_name: ({ entry, names }) => names[accountFromName(entry.home)!],
  partner_name: ({ entry, names }) => entry.partner && names[accountFromName(entry.partner)!],
});

export const DECISIONS_HEADER = DECISIONS.header;

const PLAN_EVENTS = { bid: 'plan-buy', ask: 'plan-sell', none: 'plan-none' } as const;
const MISSING_REASON =
  'the record lacks decisions of this step: the node stopped, restarted, was removed or could not write';

/** A home's record of one step, with the trades' ids. */
export interface HomeStep extends Omit<StepRecord, 'step' | 'controller'> {
  home: string;
  /** The final chain's suspension of the home in that step, and the energy of the contracts that it kept. */
  suspension?: (Sanction & { tradedWh: number }) | undefined;
}

interface Entry {
  home: string;
  kind: string;
  reason: string;
  atMs?: number | undefined;
  partner?: string | null;
  energyWh?: number | null;
  priceMicroEurPerKwh?: number | null;
  tradeId?: string | undefined;
}

function describePlan(home: string, plan: RecordedPlan): Entry {
  const { atMs, side, energyWh, limitMicroEurPerKwh, reason } = plan;
  const priceMicroEurPerKwh = side === 'none' ? null : limitMicroEurPerKwh;
  return { home, atMs, kind: PLAN_EVENTS[side], energyWh, priceMicroEurPerKwh, reason };
}

function describeSuspension({ member: home, fromStep, untilStep }: Sanction): Entry {
  const steps = untilStep === fromStep + 1 ? `step ${fromStep}` : `steps ${fromStep} to ${untilStep! - 1}`;
  const reason = `${SUSPENDED} in ${steps}: only contracts that were mined earlier stand`;
  return { home, kind: 'suspended', reason };
}

function describeTalk({ home, plan, suspension }: HomeStep, talk: RecordedTalk): Entry {
  if (talk.kind !== 'end' || suspension === undefined || plan === null) return { ...talk, home };

  // The home may have heard of its suspension only after it signed contracts or sent its order, so the chain decides.
  const leftWh = Math.max(0, plan.energyWh - suspension.tradedWh);
  return { ...talk, home, reason: `${leftWh} of ${plan.energyWh} Wh are not traded, as ${SUSPENDED}` };
}

function listEntries(record: HomeStep): Entry[] {
  const { home, isWhole, plan, negotiations, suspension } = record;
  return [
    ...(suspension === undefined ? [] : [describeSuspension(suspension)]),
    ...(isWhole ? [] : [{ home, kind: 'missing', reason: MISSING_REASON }]),
    ...(plan === null ? [] : [describePlan(home, plan)]),
    ...negotiations.map((talk) => describeTalk(record, talk)),
  ];
}

/** The rows of one step in the order of time, without the header. `names` are by member number. */
export function formatStepDecisions(
  step: number,
  homes: readonly HomeStep[],
  { calendar, names }: { calendar: StepCalendar; names: readonly string[] },
): string {
  const startUtc = new Date(calendar.startMs + step * calendar.stepMs).toISOString();
  const entries = homes.flatMap(listEntries).sort((a, b) => (a.atMs ?? 0) - (b.atMs ?? 0));
  return DECISIONS.formatRows(entries.map((entry) => ({ entry, step, startUtc, names })));
}
