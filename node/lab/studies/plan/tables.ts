/** A plan as tables and sentences, for the terminal and the report's appendix. */
import type { Table } from '../../../outputs/charts/spec.ts';
import { sum } from '../../../platform/util/sums.ts';
import { tableOf } from '../text-table.ts';
import { annuityFactor, cents, roundTo, YEAR_DAYS } from './finance.ts';
import { IDLE_BATTERY_NOTE } from './notes.ts';
import { byCase } from './summary.ts';
import type {
  PlanCases,
  PlanComparison,
  PlanOutcome,
  PlanReport,
  PlanStake,
  PlanSweep,
  PlanVariant,
  SweepPoint,
} from './types.ts';

const decimals = (digits: number) => {
  const format = new Intl.NumberFormat('en', {
    minimumFractionDigits: digits,
    maximumFractionDigits: digits,
  });
  return (value: number): string => format.format(roundTo(value, digits));
};
const whole = decimals(0);
const tenths = decimals(1);
const money = decimals(2);
const percent = (share: number): string => `${tenths(100 * share)}\u00a0%`;
const years = (value: number | null): string =>
  value === null ? 'never' : value === 0 ? '-' : tenths(value);

/** The netted case, then the optimum if it differs. */
function both<T>(cases: PlanCases<T> | null, text: (value: T) => string): string {
  if (cases === null) return '-';
  const netted = text(cases.netted);
  const optimum = text(cases.optimum);
  return netted === optimum ? netted : `${netted} to ${optimum}`;
}

export const RANGE_NOTE =
  'A range runs from the netted case (devices run as today) to the optimum (perfect coordination).';

export function savingSentence({ currency, days }: PlanReport, { saving, incentive }: PlanVariant): string {
  const amounts = `${both(saving, money)} ${currency} in ${roundTo(days, 1)} days`;
  return `Sharing saves ${amounts}${incentive === undefined ? '' : ', with the incentive'}: netted against uncontrolled, and optimum against best alone.`;
}

export function costsTable({ variants }: PlanReport): Table {
  const hasIncentive = variants.some(({ incentive }) => incentive !== undefined);
  return tableOf(variants, [
    ['variant', ({ name }) => name],
    ['uncontrolled', (row) => money(row.uncontrolledCost)],
    ['best alone', (row) => money(row.bestAloneCost)],
    ['controlled alone', (row) => money(row.controlledAloneCost), variants.some(isControlledBetter)],
    ['netted', (row) => money(row.nettedCost)],
    ['optimum', (row) => money(row.optimumCost)],
    ['incentive, netted', (row) => money(row.incentive ?? 0), hasIncentive],
    ['optimum less incentive', (row) => money(row.optimumLessIncentive ?? row.optimumCost), hasIncentive],
    ['saving from sharing', (row) => both(row.saving, money)],
  ]);
}

const isControlledBetter = (row: PlanVariant): boolean => row.controlledAloneCost !== row.bestAloneCost;

export function costNotes({ variants }: PlanReport): string[] {
  const bounded = variants.filter(({ isOptimumLowerBound }) => isOptimumLowerBound).map(({ name }) => name);
  return [
    variants.some(isControlledBetter) &&
      'At constant prices, best alone is taken to equal uncontrolled. Controlled alone also counts what homes gain by timing their devices to their own PV. That needs no community, so the optimum is compared with it.',
    bounded.length > 0 &&
      `The optimum is a lower bound, which even perfect control may not reach, for: ${bounded.join(', ')}.`,
    variants.length > 1 &&
      'The saving from sharing does not rank variants, because the uncontrolled cost gets the new equipment too. The gain against today does.',
  ].filter((note) => note !== false);
}

export function energyTable({ variants }: PlanReport): Table {
  const atLeast = (row: PlanVariant, text: string) => (row.isLoadKnown ? text : `at least ${text}`);
  return tableOf(variants, [
    ['variant', ({ name }) => name],
    ['load, kWh', (row) => atLeast(row, whole(row.loadKwh))],
    ['PV, kWh', (row) => atLeast(row, whole(row.pvKwh))],
    [
      'curtailed, kWh',
      (row) => whole(row.curtailedKwh),
      variants.some(({ curtailedKwh }) => curtailedKwh > 0),
    ],
    ['shared, kWh', (row) => whole(row.sharedKwh)],
    ['self-sufficiency', (row) => atLeast(row, both(row.selfSufficiency, percent))],
    ['CO2, kg', (row) => both(row.co2Kg, whole)],
  ]);
}

export type ComparedVariant = PlanVariant & { comparison: PlanComparison };
export const comparedVariants = ({ variants }: PlanReport): ComparedVariant[] =>
  variants.filter((variant): variant is ComparedVariant => variant.comparison !== null);

export function variantsTable(report: PlanReport): Table {
  const outcome = (text: (outcome: PlanOutcome) => string) => (row: ComparedVariant) =>
    both(row.comparison, text);
  return tableOf(comparedVariants(report), [
    ['variant', ({ name }) => name],
    ['investment', (row) => money(row.comparison.investment)],
    ["owners' payback, years", outcome(({ ownersPaybackYears }) => years(ownersPaybackYears))],
    ['pessimistic', (row) => years(row.comparison.pessimistic.ownersPaybackYears)],
    ['gain of all a year', outcome(({ yearlyGain }) => money(yearlyGain))],
    ['payback of all', outcome(({ paybackYears }) => years(paybackYears))],
    ['net present value', outcome(({ netPresentValue: value }) => (value === null ? '-' : money(value)))],
    ['CO2 avoided, kg a year', outcome(({ co2AvoidedKgPerYear }) => whole(co2AvoidedKgPerYear))],
  ]);
}

export function membersTable({ members, incentive }: PlanVariant): Table {
  return tableOf(members, [
    ['member', ({ name }) => name],
    ['uncontrolled', (row) => money(row.uncontrolledCost)],
    ['best alone', (row) => money(row.bestAloneCost)],
    ['netted', (row) => money(row.nettedCost)],
    ['incentive', (row) => money(row.incentive ?? 0), incentive !== undefined],
    ['saving, netted', (row) => money(row.saving)],
  ]);
}

/** Every step from the two costs to payback and net present value. */
export function calculationTable({ days, discountPercent }: PlanReport, comparison: PlanComparison): Table {
  const { investment, lifetimeYears, runningCostPerYear } = comparison;
  const line = (label: string, cell: (outcome: PlanOutcome) => string) => [
    label,
    cell(comparison.netted),
    cell(comparison.optimum),
  ];

  const rows = [
    line('A: cost today', (outcome) => money(outcome.costToday)),
    line('B: cost with the variant', (outcome) => money(outcome.costWithVariant)),
    line('C: running cost a year', () => money(runningCostPerYear)),
    line(`G: gain a year = (A - B) × ${YEAR_DAYS} / ${days} - C`, (outcome) => money(outcome.yearlyGain)),
  ];

  if (lifetimeYears !== null) {
    const factor = annuityFactor(discountPercent, lifetimeYears).toFixed(6);
    rows.push(
      line('I: investment', () => money(investment)),
      line("O: the owners' part of G", (outcome) => money(outcome.ownersYearlyGain)),
      line("owners' payback in years = I / O", ({ ownersPaybackYears }) =>
        ownersPaybackYears === null ? 'never' : money(ownersPaybackYears),
      ),
      line('payback of all in years = I / G', ({ paybackYears }) =>
        paybackYears === null ? 'never' : money(paybackYears),
      ),
      line(
        `net present value = PV(${discountPercent}%, ${lifetimeYears}, -G) - I ≈ ${factor} × G - I`,
        (outcome) => money(outcome.netPresentValue!),
      ),
    );
  }

  return { columns: ['', 'netted', 'optimum'], rows };
}

export function stakesTable(comparison: PlanComparison): Table {
  const { members, netted, optimum, investment, lifetimeYears } = comparison;
  const sumCase = (name: keyof PlanCases<number>) =>
    cents(sum(members.map((row) => row.netPresentValue?.[name] ?? 0)));

  const row = { role: 'member', ownerPercent: 0, investment: 0, netPresentValue: null } as const;
  const unallocated = { netted: netted.unallocatedYearlyGain, optimum: optimum.unallocatedYearlyGain };
  const rows = [
    ...members.filter(({ role }) => role !== 'new'),
    ...(unallocated.optimum === 0
      ? []
      : [{ ...row, name: 'From coordination, not divided', yearlyGain: unallocated }]),
    {
      ...row,
      name: 'Total',
      investment,
      yearlyGain: { netted: netted.yearlyGain, optimum: optimum.yearlyGain },
      netPresentValue: { netted: sumCase('netted'), optimum: sumCase('optimum') },
    },
  ];

  return tableOf(rows, [
    ['member', ({ name, role }) => (role === 'member' ? name : `${name} (${role})`)],
    ['share', ({ ownerPercent }) => (ownerPercent === 0 ? '' : `${ownerPercent} %`), investment > 0],
    ['investment', (each) => money(each.investment), investment > 0],
    ['gain a year', (each) => both(each.yearlyGain, money)],
    ['net present value', (each) => both(each.netPresentValue, money), lifetimeYears !== null],
  ]);
}

/** An owner's loss appears only after deducting its share of the investment. */
function lossText({ name, investment, yearlyGain, netPresentValue }: PlanStake): string {
  if (investment === 0 && Math.min(yearlyGain.netted, yearlyGain.optimum) >= 0) {
    return `${name} (a part of the undivided loss)`;
  }
  return investment > 0
    ? `${name} (net present value ${both(netPresentValue, money)})`
    : `${name} (${both(yearlyGain, money)} a year)`;
}

export function loserSentences({ members, comparison }: PlanVariant): string[] {
  const named = (text: string, losers: readonly string[]) =>
    losers.length === 0 ? [] : [`${text}: ${losers.join(', ')}.`];
  const stakes = (names: readonly string[] = []) =>
    (comparison?.members ?? []).filter(({ name }) => names.includes(name)).map(lossText);
  const paying = members.filter(({ saving }) => saving < 0);
  return [
    ...named(
      'Would pay more than alone',
      paying.map(({ name, saving }) => `${name} (by ${money(-saving)})`),
    ),
    ...named('Worse off than today', stakes(comparison?.losers)),
    ...named('Worse off than today at one end of the range', stakes(comparison?.possibleLosers)),
  ];
}

export function sweepTable({ points, member }: PlanSweep, { isLoadKnown }: PlanVariant): Table {
  const hasCosts = points[0]!.investment !== null;
  return tableOf(points, [
    ['added PV, kWp', ({ pvKwp }) => `${pvKwp}`],
    ['added battery, kWh', ({ batteryKwh }) => `${batteryKwh}`],
    ['gain a year', (row) => both(row.yearlyGain, money)],
    [
      isLoadKnown ? 'self-sufficiency' : 'self-sufficiency, at least',
      (row) => both(row.selfSufficiency, percent),
    ],
    ['investment', (row) => money(row.investment ?? 0), hasCosts],
    ['payback, years', (row) => both(row.paybackYears, years), hasCosts],
    ['net present value', (row) => both(row.netPresentValue, money), hasCosts],
    ["owner's payback", (row) => both(row.ownersPaybackYears, years), hasCosts && member !== null],
    [
      "owner's net present value",
      (row) => both(row.ownersNetPresentValue, money),
      hasCosts && member !== null,
    ],
  ]);
}

type Value = 'netPresentValue' | 'ownersNetPresentValue';

function bestSentence(
  { points }: PlanSweep,
  value: Value,
  name: keyof PlanCases<number>,
  currency: string,
): string {
  const valueAt = (point: SweepPoint) => point[value]![name];
  const best = points.reduce((a, b) => (valueAt(b) > valueAt(a) ? b : a));
  if (valueAt(best) <= 0) return 'no size pays';
  const isAtEdge = (['pvKwp', 'batteryKwh'] as const).some(
    (key) => best[key] > 0 && best[key] === points.at(-1)![key],
  );
  const size = `${best.pvKwp} kWp and ${best.batteryKwh} kWh`;
  return `${size} have the highest net present value, ${money(valueAt(best))} ${currency}${isAtEdge ? '; larger sizes may be better still' : ''}`;
}

export function sweepSentences(sweep: PlanSweep, currency: string): string[] {
  const { member, pvCostPerKwp, batteryCostPerKwh } = sweep;
  const place = `The sizes are added ${member === null ? 'on a meter of their own' : `behind the meter of ${member}`}; a battery's power is half its capacity per hour.`;
  const upkeep = `Yearly upkeep is ${sweep.pvUpkeepPerKwp} ${currency} per kWp (pvUpkeep) and ${sweep.batteryUpkeepPerKwh} per kWh (batteryUpkeep).`;
  const idle = member === null && sweep.points.at(-1)!.batteryKwh > 0 ? [IDLE_BATTERY_NOTE] : [];

  if (pvCostPerKwp === null && batteryCostPerKwh === null) {
    return [
      place,
      upkeep,
      ...idle,
      'Add pvCost and batteryCost to the sweep for payback and net present value.',
    ];
  }

  const costs = [
    pvCostPerKwp !== null &&
      `PV costs ${pvCostPerKwp} ${currency} per kWp and earns for ${sweep.pvLifetimeYears} years.`,
    batteryCostPerKwh !== null &&
      `A battery costs ${batteryCostPerKwh} ${currency} per kWh and earns what it adds for ${sweep.batteryLifetimeYears} years.`,
  ].filter(Boolean);

  const results = (who: string, value: Value) => {
    const { netted, optimum } = byCase((name) => bestSentence(sweep, value, name, currency));
    return netted === optimum
      ? [`For ${who}: ${netted}.`]
      : [`For ${who}, netted: ${netted}.`, `For ${who}, optimum: ${optimum}.`];
  };

  return [
    `${place} ${costs.join(' ')}`,
    upkeep,
    ...idle,
    ...(member === null ? [] : results(`${member}, who pays`, 'ownersNetPresentValue')),
    ...results('all members together', 'netPresentValue'),
  ];
}
