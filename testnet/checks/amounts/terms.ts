/**
 * Compares the chain's tariff with the testnet's description. A community file's tariff is read again here, because the
 * genesis and a check that shared its conversion would share its faults.
 */

import { type Genesis, Policy, type Tariff } from '../../../node/chain/protocol/types.ts';
import { presetOf } from '../../../node/inputs/community/configured.ts';
import type { CommunityPlan } from '../../../node/inputs/community/file/plan.ts';
import type { Manifest } from '../../../node/inputs/community/manifest.ts';
import { referenceGenesis } from '../../../node/lab/simulation/reference/model.ts';
import { localMsOf } from '../../../node/lab/simulation/reference/prices.ts';
import { referenceStateRoot } from '../../../node/lab/simulation/reference/roots.ts';
import type { Findings } from '../../../node/outputs/reports/chain/check.ts';
import { formatTimeOfDay, localDateAt } from '../../../node/platform/time/local-time.ts';
import { offsetMsAt } from '../../../node/platform/time/time-zone.ts';
import { WattmeshError } from '../../../node/platform/util/errors.ts';
import { DAY_MS } from '../../../node/platform/util/time.ts';
import type { MarketEvidence } from '../causes.ts';
import type { Witness } from './blocks.ts';
import { findDifference } from './difference.ts';

type Written = CommunityPlan['file']['tariff'];

const DAYS = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];
const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const DAY_MINUTES = 1440;
/** A holiday that is written as `12-25` or `2027-03-17`. */
const PLAIN_DATE = /^(\d{4}-)?\d\d-\d\d$/;

const toMicro = (perKwh = 0): number => Math.round(perKwh * 1_000_000);

const expectCharges = ({ networkPerKwh, leviesPerKwh, vatPercent = 0 }: Written['shared'] = {}) => ({
  networkMicroEurPerKwh: toMicro(networkPerKwh),
  leviesMicroEurPerKwh: toMicro(leviesPerKwh),
  vatBps: Math.round(vatPercent * 100),
});

function compareComponents(
  { tariff, aggregatorFeeBps, networkFeeBps }: Policy,
  written: Written,
): string | null {
  const { wholesale } = written;
  const toBps = (factor: number): number => Math.round(factor * ((wholesale?.exchangeRate ?? 1) * 10_000));
  const suspendsFeedIn = tariff.local?.pricing?.suspendsFeedIn ?? false;

  return findDifference(
    { ...tariff, suspendsFeedIn, aggregatorFeeBps, networkFeeBps },
    {
      ...expectCharges(written),
      feedInMicroEurPerKwh: toMicro(written.feedInPerKwh),
      sharedMicroEurPerKwh: 0,
      sharing: expectCharges(written.shared),
      local: {
        buyIndexBps: wholesale ? toBps(wholesale.buyFactor ?? 1) : 0,
        feedInIndexBps: toBps(wholesale?.feedInFactor ?? 0),
        feedInFeeMicroEurPerKwh: toMicro(wholesale?.feedInFeePerKwh),
      },
      suspendsFeedIn: written.feedInAtNegativePrices === false,
      aggregatorFeeBps: 0,
      networkFeeBps: 0,
    },
  );
}

/** Whether `mon-fri`, `nov-mar` or a list of such includes the name at `index`. A range may wrap around. */
function isListed(ranges: string | string[] | undefined, names: readonly string[], index: number): boolean {
  if (ranges === undefined) return true;

  const parts = String(ranges).toLowerCase().split(',');
  return parts.some((range) => {
    const [first = 0, last = first] = range.split('-').map((name) => names.indexOf(name.trim()));
    return first <= last ? first <= index && index <= last : index >= first || index <= last;
  });
}

const parseMinute = (time: string): number =>
  time.split(':').reduce((sum, part) => 60 * sum + Number(part), 0);

/** Compares the energy price of every minute of the week. A chain holds the bands of the month in which it began. */
function compareBands({ bands }: Tariff, written: Written, month: number): string | null {
  for (const [day, dayName] of DAYS.entries()) {
    const ofDay = (written.bands ?? [])
      .filter(({ days, months }) => isListed(days, DAYS, day) && isListed(months, MONTHS, month))
      .map(({ from = '0:00', until = '24:00', buyPerKwh }) => {
        return { from: parseMinute(from), until: parseMinute(until), buyPerKwh };
      });
    const onChain = bands.filter(({ weekdays }) => (weekdays >> day) % 2 === 1);

    for (let minute = 0; minute < DAY_MINUTES; minute++) {
      const { buyPerKwh } =
        ofDay.find(({ from, until }) =>
          from < until ? from <= minute && minute < until : minute >= from || minute < until,
        ) ?? written;
      const band = onChain.find(
        ({ fromMinute, untilMinute }) => fromMinute <= minute && minute < untilMinute,
      );
      if (band?.energyMicroEurPerKwh === toMicro(buyPerKwh)) continue;

      const time = formatTimeOfDay(minute * 60_000, 'UTC');
      const path = `energyMicroEurPerKwh on ${dayName} at ${time}`;
      return findDifference(band?.energyMicroEurPerKwh, toMicro(buyPerKwh), path);
    }
  }

  return null;
}

/** Compares local time and holidays on each day of the run. Holidays of a country or of Easter are taken as given. */
function compareCalendar({ params, policy }: Genesis, { file }: CommunityPlan, steps: number): string | null {
  const { calendarStartMs, stepNominalMs } = params;
  const rules = file.tariff.holidays ?? [];

  for (let elapsedMs = 0; elapsedMs < steps * stepNominalMs + DAY_MS; elapsedMs += DAY_MS) {
    const utcMs = calendarStartMs + elapsedMs;
    const localMs = utcMs + offsetMsAt(utcMs, file.timeZone);
    const date = localDateAt(localMs, 'UTC');
    if (localMsOf(policy, utcMs) !== localMs) return `local time on ${date} is not that of ${file.timeZone}`;

    const isHoliday = policy.tariff.local!.calendar.holidays.includes(Math.floor(localMs / DAY_MS));
    const isWritten = rules.some((rule) => PLAIN_DATE.test(rule) && date.endsWith(rule));
    const isKnown = isWritten || rules.every((rule) => PLAIN_DATE.test(rule));
    if (isKnown && isHoliday !== isWritten) return `${date} is ${isHoliday ? 'a' : 'no'} holiday`;
  }

  return null;
}

function compareDescription(manifest: Manifest, genesis: Genesis, steps: number): string | null {
  const { community } = manifest;
  const { policy, params } = genesis;
  if (community === undefined)
    return findDifference(Policy.toJson(policy), Policy.toJson(presetOf(manifest).policy));

  const { tariff: written, timeZone } = community.file;
  const month = new Date(community.startMs + offsetMsAt(community.startMs, timeZone)).getUTCMonth();
  return (
    findDifference(params.calendarStartMs, community.startMs, 'calendarStartMs') ??
    compareComponents(policy, written) ??
    compareBands(policy.tariff, written, month) ??
    compareCalendar(genesis, community, steps)
  );
}

type Subject = Pick<MarketEvidence, 'manifest' | 'genesis' | 'steps'> & { witnesses: readonly Witness[] };

/** Compares the genesis with the description, and with the chain by the state root of block 0. */
export async function auditTerms({ manifest, genesis, steps, witnesses }: Subject): Promise<Findings> {
  const source = manifest.community ? 'the community file' : `the preset ${manifest.preset}`;
  const difference = compareDescription(manifest, genesis, steps);
  if (difference !== null) return { failure: `unlike in ${source}, ${difference}` };

  let unread = 'no full node answered';
  for (const { name, call } of witnesses.filter(({ isLight }) => !isLight)) {
    try {
      const { stateRoot } = await call('chain_getBlock', { height: 0 });
      const isOther = stateRoot !== referenceStateRoot(referenceGenesis(genesis)).toHex();
      const failure = isOther && `the genesis of ${name} is not the one that follows from ${source}`;
      return {
        observed: 1,
        evidence: `the genesis has the terms of ${source}${manifest.community ? '' : ', which are assumed to be correct'}`,
        failure,
        nodes: [name],
        heights: [0],
      };
    } catch (error) {
      if (!(error instanceof WattmeshError)) throw error;
      unread = `${name}: ${error.message}`;
    }
  }

  return { unread };
}
