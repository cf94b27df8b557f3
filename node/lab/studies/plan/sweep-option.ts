/** Parses the sizes to sweep, such as `pv=0:40:10,battery=0:60:20,pvCost=1200,batteryCost=500,member=Farm`. */
import { MemberSection } from '../../../inputs/community/file/member-schema.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { roundTo } from './finance.ts';
import type { PlanSweep } from './types.ts';

export interface SweepRequest extends Omit<PlanSweep, 'points'> {
  /** Ascending, without 0 unless it was asked for. */
  readonly pvKwp: readonly number[];
  /** Ascending from 0, against which a battery's own gain is measured. */
  readonly batteryKwh: readonly number[];
}

const KEYS = [
  'pv',
  'battery',
  'pvCost',
  'batteryCost',
  'pvYears',
  'batteryYears',
  'pvUpkeep',
  'batteryUpkeep',
  'kwhPerKwp',
  'member',
];
const MAX_POINTS = 400;
const MAX_SIZE = 20_000;
const EXAMPLE = 'write sizes as FROM:TO:STEP, such as pv=0:40:10,battery=0:60:20,pvCost=1200,batteryCost=500';

const invalid = (problem: string, remedy = EXAMPLE) => usageError(`invalid sweep: ${problem}`, remedy);

function numberOf(key: string, text: string): number {
  if (!/^\d+(\.\d+)?$/.test(text.trim())) throw invalid(`${key} has "${text}" where a number belongs`);
  return Number(text);
}

function sizesOf(key: string, text = '0'): number[] {
  const parts = text.split(':').map((part) => numberOf(key, part));
  const [from = 0, to = from, step = 1] = parts;
  if (![1, 3].includes(parts.length) || step === 0 || to < from)
    throw invalid(`${key}=${text} is not a range`);
  if (to > MAX_SIZE) throw invalid(`${key} reaches ${to}`, `give at most ${MAX_SIZE}, in kWp or kWh`);
  const count = Math.floor((to - from) / step + 1e-9) + 1;
  if (count > MAX_POINTS) throw invalid(`${key} has ${count} sizes`, 'use a larger step');
  return Array.from({ length: count }, (_, i) => roundTo(from + i * step, 3));
}

function valuesOf(text: string): Map<string, string> {
  const values = new Map<string, string>();
  // A member's name may contain a comma.
  for (const part of text.split(/,(?=\s*\w+=)/)) {
    const [, key = '', value = ''] = /^\s*(\w+)=(.*)$/.exec(part) ?? [];
    if (key === '') throw invalid(`"${part}" is not KEY=VALUE`);
    if (!KEYS.includes(key)) throw invalid(`unknown key "${key}"`, `use: ${KEYS.join(', ')}`);
    if (values.has(key)) throw invalid(`${key} is given twice`);
    values.set(key, value);
  }
  return values;
}

/** Throws USAGE. */
export function parseSweep(text: string): SweepRequest {
  const values = valuesOf(text);
  const pvKwp = sizesOf('pv', values.get('pv'));
  const batteryKwh = [...new Set([0, ...sizesOf('battery', values.get('battery'))])];
  const isSwept = { pv: pvKwp.at(-1)! > 0, battery: batteryKwh.at(-1)! > 0 };
  if (!isSwept.pv && !isSwept.battery) throw invalid('neither pv nor battery has a size above 0');

  const points = pvKwp.length * batteryKwh.length;
  if (points > MAX_POINTS) throw invalid(`${points} combinations exceed ${MAX_POINTS}`, 'use larger steps');
  const hasCosts = values.has('pvCost') || values.has('batteryCost');

  const readTerm = (asset: keyof typeof isSwept, key: string): number | null => {
    if (!values.has(key)) return null;
    if (!isSwept[asset])
      throw invalid(`${key} has no effect without sizes for ${asset}`, 'add them, or remove it');
    return numberOf(key, values.get(key)!);
  };

  const termsOf = (asset: keyof typeof isSwept, usualYears: number) => {
    const cost = readTerm(asset, `${asset}Cost`);
    const years = readTerm(asset, `${asset}Years`);
    if (years !== null && !hasCosts)
      throw invalid(`${asset}Years has no effect without costs`, `add ${asset}Cost`);
    if (hasCosts && isSwept[asset] && cost === null)
      throw invalid(`${asset}Cost is missing`, 'give both costs or neither');
    if (years === 0) throw invalid(`${asset}Years is 0`, 'give the lifetime in years');
    return { cost, years: years ?? usualYears, upkeep: readTerm(asset, `${asset}Upkeep`) ?? 0 };
  };
  const pv = termsOf('pv', 25);
  const battery = termsOf('battery', 15);

  const kwhPerKwp = readTerm('pv', 'kwhPerKwp');
  if (kwhPerKwp !== null && !MemberSection.shape.pv.safeParse({ kwp: 1, kwhPerKwp }).success) {
    throw invalid(`kwhPerKwp=${kwhPerKwp} is implausible`, 'give the yearly kWh of one kWp, such as 950');
  }

  return {
    pvKwp,
    batteryKwh,
    member: values.get('member')?.trim() ?? null,
    pvCostPerKwp: pv.cost,
    batteryCostPerKwh: battery.cost,
    kwhPerKwp,
    pvUpkeepPerKwp: pv.upkeep,
    batteryUpkeepPerKwh: battery.upkeep,
    pvLifetimeYears: pv.years,
    batteryLifetimeYears: battery.years,
  };
}
