/** Turns a proposed tariff or calendar into the payload of a `policy` transaction. */

import { sharingTerms } from '../../../chain/market/sharing/terms.ts';
import { calendarMs } from '../../../chain/market/windows.ts';
import { type Locale, localeOf } from '../../../chain/protocol/locale.ts';
import type { Payloads, Policy, Tariff } from '../../../chain/protocol/types.ts';
import { stepVersion } from '../../../chain/protocol/versions.ts';
import { JsonTextError, readJsonText } from '../../../inputs/config/json-text.ts';
import { buildCalendar } from '../../../inputs/tariffs/calendar.ts';
import { tariffOfVersion, toChainTariff } from '../../../inputs/tariffs/convert.ts';
import { firstStepOfDate } from '../../../inputs/tariffs/periods.ts';
import {
  currencyProblemOf,
  offChainKeyOf,
  type TariffSpec,
  tariffSchema,
} from '../../../inputs/tariffs/schema.ts';
import { localDateAt, nextDate } from '../../../platform/time/local-time.ts';
import { isSameTimeZone } from '../../../platform/time/time-zone.ts';
import { findZoneProblem } from '../../../platform/time/zone-names.ts';
import { DAY_MS } from '../../../platform/util/time.ts';
import { genesisOf, type NodeAccess, tipState } from '../../access/node-access.ts';
import type { PolicySchedule } from '../../roles/policy/schedule.ts';
import { invalidParams } from '../../rpc/errors.ts';
import type { Params } from '../../rpc/schema/methods.ts';
import { policyAt } from '../policy-json.ts';

type Proposal = Extract<Params<'regulator_propose'>['action'], { kind: 'tariff' | 'calendar' }>;

/** How far ahead a tariff may start. A pending policy cannot be withdrawn, so a mistyped year is refused. */
const MAX_YEARS_AHEAD = 5;

/** Chooses a tariff's time zone and currency. They can be set only once: balances and closed months depend on them. */
function chooseLocale(policies: readonly Policy[], proposal: Proposal): Locale {
  const fixed = policies.find(({ tariff }) => tariff.local !== undefined);
  const locale = localeOf(fixed ?? policies[0]!);
  if (proposal.kind === 'calendar') return locale;

  const { timeZone = locale.timeZone, currency = locale.currency } = proposal;
  if (fixed === undefined) {
    const found = findZoneProblem(timeZone);
    if (found !== null) throw invalidParams(`timeZone: ${found.problem}: ${found.remedy}`);
    return { ...locale, timeZone, currency };
  }

  if (!isSameTimeZone(timeZone, locale.timeZone)) {
    throw invalidParams(`timeZone: this community uses ${locale.timeZone}, not ${timeZone}`);
  }
  if (currency !== locale.currency) {
    throw invalidParams(`currency: this community uses ${locale.currency}, not ${currency}`);
  }

  return locale;
}

function chooseStart(access: NodeAccess, proposal: Proposal, timeZone: string, openStep: number): number {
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

function parseTariff(text: string, currency: string): TariffSpec {
  const refusal = ({ path, message }: { path: PropertyKey[]; message: string }) =>
    invalidParams(`${['tariff', ...path].join('.')}: ${message}`);

  let value: unknown;
  try {
    ({ value } = readJsonText(text));
  } catch (error) {
    throw error instanceof JsonTextError ? invalidParams(`tariff: invalid JSON5: ${error.message}`) : error;
  }

  const parsed = tariffSchema.safeParse(value);
  if (!parsed.success) throw refusal(parsed.error.issues[0]!);

  const problem = currencyProblemOf(parsed.data, currency);
  if (problem !== null) throw refusal(problem);
  const offChain = offChainKeyOf(parsed.data);
  if (offChain !== null) throw refusal({ ...offChain, message: `${offChain.message}; ${offChain.remedy}` });
  return parsed.data;
}

function renewCalendar(tariff: Tariff, startMs: number, holidays: string[] | undefined): Tariff {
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

/** Builds the new policy and its first step. `openStep` is the last step in which the transaction can reach a block. */
export function buildTariffPayload(
  access: NodeAccess,
  proposal: Proposal,
  openStep: number,
  { current, entries }: PolicySchedule,
): Payloads['policy'] {
  const genesis = genesisOf(access);
  const locale = chooseLocale([current, ...entries.map(({ policy }) => policy)], proposal);
  const fromStep = chooseStart(access, proposal, locale.timeZone, openStep);
  const base = policyAt(current, entries, fromStep);
  const startMs = calendarMs(genesis, fromStep);

  if (proposal.kind === 'calendar') {
    return {
      policy: { ...base, tariff: renewCalendar(base.tariff, startMs, proposal.holidays) },
      fromStep,
    };
  }

  const sharing = sharingTerms(genesis, base.tariff);
  const written = toChainTariff(parseTariff(proposal.tariff, locale.currency), {
    ...locale,
    startMs,
    sharing,
  });

  const tariff = tariffOfVersion(written, stepVersion(tipState(access), fromStep));
  const { sharedMicroEurPerKwh } = base.tariff;
  return { policy: { ...base, tariff: { ...tariff, sharedMicroEurPerKwh } }, fromStep };
}
