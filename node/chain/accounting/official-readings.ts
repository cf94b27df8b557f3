/** Puts the grid operator's values in place of the readings that a chain recorded. */

import { sum } from '../../platform/util/sums.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import { apportion } from '../market/sharing/keys.ts';
import type { StepReading } from './period-types.ts';
import type { RecordedReading } from './recorder.ts';

export const DIRECTIONS = ['import', 'export'] as const;
export type Direction = (typeof DIRECTIONS)[number];
/** `received` and `supplied` are the grid operator's own allocation. */
export const QUANTITIES = [...DIRECTIONS, 'received', 'supplied'] as const;
export type Quantity = (typeof QUANTITIES)[number];

/** One value per step of the period; null: unknown. */
export type StepValues = (number | null)[];
/** A member's official energies in Wh. `spreadMs` is the length of the longer interval that a value is a part of. */
export type OfficialValues = Partial<Record<Quantity | 'spreadMs', StepValues | undefined>>;
/** A member's recorded reading in each step of the period; undefined outside its membership. */
export type OwnReadings = readonly (RecordedReading | undefined)[];

const isMeasured = (reading: RecordedReading | undefined): boolean =>
  reading !== undefined && (reading.gap?.metering ?? 'exact') === 'exact';
const splitEvenly = (totalWh: number, count: number): number[] => apportion(totalWh, Array(count).fill(1));

/**
 * Divides the total of an interval among its steps. Steps without a reading share evenly what the others leave;
 * if there are none, or nothing is left, the member's own readings are scaled.
 */
export function spreadInterval(totalWh: number, own: OwnReadings, direction: Direction): number[] {
  const knownWh = own.map((reading) => (isMeasured(reading) ? reading![`${direction}Wh`] : 0));
  const unknown = [...own.keys()].filter((i) => !isMeasured(own[i]));
  const restWh = totalWh - sum(knownWh);
  if (unknown.length === 0 || restWh < 0)
    return sum(knownWh) === 0 ? splitEvenly(totalWh, own.length) : apportion(totalWh, knownWh);

  for (const [k, wh] of splitEvenly(restWh, unknown.length).entries()) knownWh[unknown[k]!] = wh;
  return knownWh;
}

/** Consecutive steps without a reading of their own, as positions [from, until). */
export interface Outage {
  readonly from: number;
  readonly until: number;
  /** It may have begun before the period. */
  readonly isInherited: boolean;
  /** Its last step has the late reading that covers all of it. */
  readonly isClosed: boolean;
}

function findOutages(own: OwnReadings, hasPast: boolean): Outage[] {
  const outages: Outage[] = [];
  let from = -1;
  for (const [i, reading] of own.entries()) {
    if (reading === undefined || isMeasured(reading)) continue;
    if (from < 0) from = i;

    const isClosed = reading.gap!.metering === 'catch-up';
    if (!isClosed && own[i + 1] !== undefined && !isMeasured(own[i + 1])) continue;

    outages.push({ from, until: i + 1, isInherited: hasPast && from === 0, isClosed });
    from = -1;
  }

  return outages;
}

/**
 * One direction of an outage. The late reading's excess over the official values is divided evenly among the
 * other steps. Without that total, or if it includes earlier months, they stay unknown; a direction that the files
 * lack altogether is then 0.
 */
function fillOutage(
  own: OwnReadings,
  outage: Outage,
  values: StepValues | undefined,
  direction: Direction,
): StepValues {
  const { from, until, isInherited, isClosed } = outage;
  const known: StepValues = values?.slice(from, until) ?? Array(until - from).fill(null);
  const holes = [...known.keys()].filter((i) => known[i] === null);
  const isLacking = holes.length === known.length;
  if (holes.length === 0 || (!isLacking && (isInherited || !isClosed))) return known;

  const totalWh = isClosed && !isInherited ? own[until - 1]![`${direction}Wh`] : 0;
  const restWh = Math.max(0, totalWh - sum(known.map((wh) => wh ?? 0)));
  for (const [k, wh] of splitEvenly(restWh, holes.length).entries()) known[holes[k]!] = wh;
  return known;
}

export interface FinalReadings {
  /** By step of the period; undefined outside the membership. */
  readonly readings: (StepReading | undefined)[];
  /** Outages that official data replace, wholly or in part. */
  readonly replaced: Outage[];
}

/** `hasPast`: the chain has steps before the period. */
export function buildFinalReadings(
  own: OwnReadings,
  official: OfficialValues,
  hasPast: boolean,
): FinalReadings {
  const replace = (i: number, importWh: number, exportWh: number, isSpread = false): StepReading => {
    const { member, bonusBps, penaltyBps } = own[i]!;
    const receivedWh = official.received?.[i] ?? null;
    const suppliedWh = official.supplied?.[i] ?? null;
    const isAllocated = receivedWh !== null || suppliedWh !== null;
    const allocation = isAllocated ? { receivedWh: receivedWh ?? 0, suppliedWh: suppliedWh ?? 0 } : undefined;

    // Night import must not cancel against noon export: beyond an hour, only what the member's own reading cancelled.
    const isLong = isSpread || (official.spreadMs?.[i] ?? 0) > HOUR_MS;
    const ownWh = isMeasured(own[i]) ? Math.min(own[i]!.importWh, own[i]!.exportWh) : 0;
    const simultaneousWh = isLong ? ownWh : undefined;
    return { member, importWh, exportWh, bonusBps, penaltyBps, allocation, simultaneousWh };
  };

  const isOfficial = (i: number): boolean => (official.import?.[i] ?? official.export?.[i] ?? null) !== null;
  const readings = own.map((reading, i): StepReading | undefined =>
    isMeasured(reading) && isOfficial(i)
      ? replace(i, official.import?.[i] ?? reading!.importWh, official.export?.[i] ?? reading!.exportWh)
      : reading,
  );

  const result: FinalReadings = { readings, replaced: [] };
  for (const outage of findOutages(own, hasPast)) {
    const { from, until, isClosed } = outage;
    const steps = Array.from({ length: until - from }, (_, k) => from + k);
    const imports = fillOutage(own, outage, official.import, 'import');
    const exports = fillOutage(own, outage, official.export, 'export');
    const isKnown = (i: number): boolean => imports[i - from] !== null && exports[i - from] !== null;
    if (!steps.some(isOfficial)) continue;

    const known = steps.filter(isKnown);
    if (isClosed && !isKnown(until - 1)) {
      // The late reading would bill the replaced steps a second time.
      const late = own[until - 1]!;
      const gap = { ...late.gap!, metering: 'substituted', correctedWh: 0 } as const;
      readings[until - 1] = { ...late, importWh: 0, exportWh: 0, gap };
    }

    for (const i of known) {
      const isSpread = DIRECTIONS.some((direction) => (official[direction]?.[i] ?? null) === null);
      readings[i] = replace(i, imports[i - from]!, exports[i - from]!, isSpread);
    }
    if (known.length > 0) result.replaced.push(outage);
  }

  return result;
}
