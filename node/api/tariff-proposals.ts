/** Turns a proposed tariff or calendar into the payload of a `policy` transaction. */
import { sharingTerms } from '../market/sharing/terms.ts';
import { calendarMs } from '../market/windows.ts';
import { type Locale, localeOf } from '../protocol/locale.ts';
import type { Payloads, Policy, Tariff } from '../protocol/types.ts';
import { invalidParams } from '../rpc/errors.ts';
import type { Params } from '../rpc/schema/methods.ts';
import { genesisOf, type NodeAccess, tipState } from '../services/node-access.ts';
import { buildCalendar } from '../tariffs/calendar.ts';
import { toChainTariff } from '../tariffs/convert.ts';
import { firstStepOfDate } from '../tariffs/periods.ts';
import { currencyProblemOf } from '../tariffs/schema.ts';
import { localDateAt, nextDate } from '../time/local-time.ts';
import { DAY_MS } from '../util/time.ts';
import { policyAt } from './policy-json.ts';

type Proposal = Extract<Params<'regulator_propose'>['action'], { kind: 'tariff' | 'calendar' }>;

/** A pending policy cannot be withdrawn, so a mistyped year is refused. */
const MAX_YEARS_AHEAD = 5;

/** The zone and currency can be set once: balances and closed months depend on them. */
function localeFor(policies: readonly Policy[], proposal: Proposal): Locale {
  const fixed = policies.find(({ tariff }) => tariff.local !== undefined);
  const locale = { ...localeOf(fixed ?? policies[0]!) };
  if (proposal.kind === 'calendar') return locale;
  for (const key of ['timeZone', 'currency'] as const) {
    const given = proposal[key] ?? locale[key];
    if (fixed !== undefined && given !== locale[key]) {
      throw invalidParams(`${key}: this community uses ${locale[key]}, not ${given}`);
    }
    locale[key] = given;
  }
  return locale;
}

function startOf(access: NodeAccess, proposal: Proposal, timeZone: string, openStep: number): number {
  const genesis = genesisOf(access);
  const { fromDate, fromStep } = proposal;
  if (fromDate !== undefined && fromStep !== undefined)
    throw invalidParams('give fromDate or fromStep, not both');
  const earliest = openStep + genesis.params.timeLockSteps;
  const step = fromDate === undefined ? (fromStep ?? earliest) : firstStepOfDate(genesis, fromDate, timeZone);
  if (fromDate !== undefined && step < earliest) {
    const first = nextDate(localDateAt(calendarMs(genesis, earliest - 1), timeZone));
    throw invalidParams(`fromDate: ${fromDate} is too early; the time lock allows ${first} or later`);
  }
  if ((step - earliest) * genesis.params.stepNominalMs > MAX_YEARS_AHEAD * 366 * DAY_MS) {
    throw invalidParams(`the start is more than ${MAX_YEARS_AHEAD} years ahead; choose an earlier one`);
  }
  return step;
}

function withNewCalendar(tariff: Tariff, startMs: number, holidays: string[] | undefined): Tariff {
  const { local } = tariff;
  if (local === undefined) {
    throw invalidParams('this chain uses built-in central European time, which does not expire');
  }
  if (holidays === undefined && local.calendar.holidays.length > 0) {
    throw invalidParams('holidays: the tariff has holidays; list them again, for example "IT"');
  }
  const calendar = buildCalendar(localeOf({ tariff }).timeZone, startMs, holidays ?? []);
  return { ...tariff, local: { ...local, calendar } };
}

/** `openStep` is the last step in which the transaction can reach a block. */
export function tariffPayload(access: NodeAccess, proposal: Proposal, openStep: number): Payloads['policy'] {
  const genesis = genesisOf(access);
  const state = tipState(access);
  const pending = state.pendingPolicies();
  const locale = localeFor([state.policy(), ...pending.map(({ policy }) => policy)], proposal);
  const fromStep = startOf(access, proposal, locale.timeZone, openStep);
  const base = policyAt(state.policy(), pending, fromStep);
  const startMs = calendarMs(genesis, fromStep);
  if (proposal.kind === 'calendar') {
    return {
      policy: { ...base, tariff: withNewCalendar(base.tariff, startMs, proposal.holidays) },
      fromStep,
    };
  }
  const problem = currencyProblemOf(proposal.tariff, locale.currency);
  if (problem !== null) throw invalidParams(`tariff.${problem.path.join('.')}: ${problem.message}`);
  const sharing = sharingTerms(genesis, base.tariff);
  const tariff = toChainTariff(proposal.tariff, { ...locale, startMs, sharing });
  const { sharedMicroEurPerKwh } = base.tariff;
  return { policy: { ...base, tariff: { ...tariff, sharedMicroEurPerKwh } }, fromStep };
}
