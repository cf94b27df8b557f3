/** Evaluates today's community, its variants and a sweep of sizes, without a chain or agents. */
import { type OpenCommunity, openCommunity } from '../../../inputs/community/file/load.ts';
import type { LoadedCommunity } from '../../../inputs/community/file/plan.ts';
import type { CommunityFile } from '../../../inputs/community/file/schema.ts';
import {
  invoiceTermWarnings,
  tariffsOf,
  unusedKeyWarnings,
} from '../../../inputs/community/file/unused-keys.ts';
import { TODAY, type Variant } from '../../../inputs/community/file/variant-schema.ts';
import { isNewInstallation, resolveVariant } from '../../../inputs/community/file/variants.ts';
import { localDateAt } from '../../../platform/time/local-time.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { DAY_MS, MINUTE_MS } from '../../../platform/util/time.ts';
import type { CaseBasis, PlanBasis } from '../savings/first-page-types.ts';
import { describeCase, listMissingInputs } from './basis.ts';
import { type Alternatives, type Assumptions, compare } from './compare.ts';
import { createEvaluator, type Evaluation, type Evaluator } from './evaluate.ts';
import { paybackYears, roundTo, YEAR_DAYS } from './finance.ts';
import { assumptionNotes, changeNotes } from './notes.ts';
import { type Party, partiesOf } from './owners.ts';
import { createPessimisticCase } from './pessimistic.ts';
import { type PlanPeriod, planPeriod } from './prices.ts';
import { summaryOf } from './summary.ts';
import { sweep, sweepHost } from './sweep.ts';
import { parseSweep, type SweepRequest } from './sweep-option.ts';
import type { PlanComparison, PlanProgress, PlanReport, PlanVariant } from './types.ts';

export interface PlanRequest {
  /** Path of the community file. */
  readonly community: string;
  readonly sweep?: string | undefined;
  readonly onProgress?: ((progress: PlanProgress) => void) | undefined;
}

const DEFAULT_DISCOUNT_PERCENT = 3;
/** Approximately the intensity of EU electricity generation in 2023, according to the European Environment Agency. */
const DEFAULT_CO2_KG_PER_KWH = 0.21;

/** An assumed stress test: the yield model's tolerance, and a marked fall in prices. */
const DEFAULT_PESSIMISTIC = { lessYieldPercent: 10, lowerPricesPercent: 20 };

/** The loader warns of a missing location. */
const MISSING_INPUT_WARNINGS: Partial<Record<PlanBasis['missing'][number], string>> = {
  noTariff:
    'the tariff is still the placeholder of "community init"; enter your prices, or delete its comment if they are right',
  noCharges:
    'shared energy is taken to pay no network charges or levies; enter them, or 0, as tariff.shared: {networkPerKwh: ...}',
};

/** A variant, or the best size of a sweep. */
export interface PlanOption {
  readonly name: string;
  readonly isBestSize: boolean;
  readonly comparison: PlanComparison;
  readonly basis: CaseBasis;
}

/** The report, and what its first page needs besides. */
export interface Plan {
  readonly report: PlanReport;
  readonly today: Evaluation;
  readonly options: readonly PlanOption[];
  readonly basis: PlanBasis;
}

interface Prepared {
  readonly variant: Variant;
  readonly index: number;
  readonly community: LoadedCommunity;
  readonly parties: readonly Party[];
}

/** Validates all variants before any is evaluated. */
function prepare(open: OpenCommunity): Prepared[] {
  return (open.source.file.variants ?? []).map((variant, index) => ({
    variant,
    index,
    community: resolveVariant(open, variant, ['variants', index]),
    parties: partiesOf(open.source, variant, ['variants', index]),
  }));
}

function commandOf(path: string, variant?: { name: string; index: number }): string {
  const word = (option: string, text: string) =>
    `${option}${text.startsWith('-') ? '=' : ' '}${shellWord(text)}`;
  const chosen = variant ? ` ${word('--variant', variant.name)}` : '';
  const out = variant ? `variant-${variant.index + 1}` : TODAY;
  return `wattmesh simulate run ${word('--community', path)}${chosen} --market-only --out ${out}`;
}

/** The neighbours who join, under today's tariff. */
async function joiningOf(open: OpenCommunity, evaluator: Evaluator, { variant, index }: Prepared) {
  const { addMembers = [] } = variant;
  if (addMembers.every((added) => isNewInstallation(variant, added))) return [];
  const alone = await evaluator.alone(
    resolveVariant(open, { name: variant.name, addMembers }, ['variants', index]),
  );
  return alone.slice(-addMembers.length).filter((_, i) => !isNewInstallation(variant, addMembers[i]!));
}

function variantWarnings({ variant, community }: Prepared, comparison: PlanComparison): string[] {
  const { investment, lifetimeYears, changeMembers = [], addMembers = [] } = variant;
  const { netted, optimum } = comparison;
  const builds =
    changeMembers.some(({ pv, battery }) => pv || battery) || addMembers.some(({ isNew }) => isNew);
  const plant = addMembers.find(({ load, isNew }) => load === null && isNew === undefined && !investment);
  const isIdle = [netted, optimum].every(({ costToday, costWithVariant }) => costToday === costWithVariant);

  return [
    ...community.warnings,
    isIdle && 'it changes no cost',
    builds &&
      investment === undefined &&
      'the equipment is taken to be free; add investment and lifetimeYears',
    plant &&
      `"${plant.name}" is taken to exist already; if it is to be built, add an investment or isNew: true`,
    lifetimeYears === undefined &&
      variant.owners &&
      !builds &&
      !variant.runningCostPerYear &&
      'owners has no effect without equipment, an investment or a running cost',
  ]
    .filter((warning) => typeof warning === 'string')
    .map((warning) => `variant "${variant.name}": ${warning}`);
}

function periodOf({ plan: { file, startMs, steps } }: LoadedCommunity) {
  const stepMs = file.stepMinutes * MINUTE_MS;
  const days = roundTo((steps * stepMs) / DAY_MS, 4);
  return {
    from: localDateAt(startMs, file.timeZone),
    to: localDateAt(startMs + (steps - 1) * stepMs, file.timeZone),
    days,
    // A clock change can make a whole year an hour shorter.
    isSeasonal: Math.round(days) < YEAR_DAYS,
  };
}

function periodWarnings({ days, isSeasonal }: ReturnType<typeof periodOf>): string[] {
  const covered = `the data cover ${roundTo(days, 1)} days`;
  if (isSeasonal)
    return [`${covered}, so yearly figures, payback and net present value are seasonal and may be far off`];
  const beyondYears = Math.abs(days - YEAR_DAYS * Math.round(days / YEAR_DAYS));
  return beyondYears > 31
    ? [`${covered}, so some seasons count more than others; set period to whole years`]
    : [];
}

/** In shorter periods, one battery charge is a significant part of the total stored energy. */
const SHORT_BATTERY_DAYS = 28;

function batteryWarnings(days: number, prepared: readonly Prepared[], sizes: SweepRequest | null): string[] {
  const addsBattery =
    sizes?.batteryKwh.some((kwh) => kwh > 0) ||
    prepared.some(({ variant: { changeMembers = [], addMembers = [] } }) =>
      [...changeMembers, ...addMembers].some(({ battery }) => battery),
    );
  return addsBattery && days < SHORT_BATTERY_DAYS
    ? [
        'energy left in a battery when the data end counts as lost, which can understate its gain in so short a period; use more data',
      ]
    : [];
}

interface Run {
  readonly open: OpenCommunity;
  readonly evaluator: Evaluator;
  readonly today: Evaluation;
  readonly assumptions: Assumptions;
  readonly prices: PlanPeriod;
  readonly warnings: Set<string>;
  readonly options: PlanOption[];
  worsen(alternatives: Alternatives): Alternatives;
  /** Counts a variant or a size as done. */
  advance(): void;
}

/** Compares an option with today, also in the pessimistic case, and lists it for the first page. */
function addOption(run: Run, alternatives: Alternatives, isBestSize = false): PlanComparison {
  const { assumptions, prices, today } = run;
  const expected = compare(alternatives, assumptions);

  // Lower prices help a heat pump or a car, for which the expected case is the worse one.
  const outcomes = [expected.netted, expected.optimum];
  if (alternatives.parties.some(({ share }) => share > 0))
    outcomes.push(compare(run.worsen(alternatives), assumptions).netted);
  const ownersYearlyGain = Math.min(...outcomes.map((outcome) => outcome.ownersYearlyGain));
  const ownersPaybackYears = paybackYears(expected.investment, ownersYearlyGain);
  const comparison = { ...expected, pessimistic: { ownersYearlyGain, ownersPaybackYears } };

  const basis = describeCase(prices, assumptions.days, alternatives.changed, today);
  run.options.push({ name: alternatives.variant.name, isBestSize, comparison, basis });
  return comparison;
}

async function variantOf(run: Run, prepared: Prepared): Promise<PlanVariant> {
  const { open, evaluator, today, assumptions } = run;
  const { variant, index, community, parties } = prepared;
  const changed = await evaluator.evaluate(community);
  const joining = await joiningOf(open, evaluator, prepared);

  const comparison = addOption(run, { variant, parties, today, changed, joining });
  comparison.notes.unshift(...changeNotes(variant, today, changed, assumptions.days));
  for (const warning of [...variantWarnings(prepared, comparison), ...changed.notices])
    run.warnings.add(warning);

  run.advance();
  const { name } = variant;
  const command = commandOf(open.source.path, { name, index });
  return { name, ...summaryOf(changed, assumptions.co2KgPerKwh), command, comparison };
}

/** If warnings differ only in their numbers, keeps the one for the largest size. */
async function sweepOf(run: Run, request: SweepRequest) {
  const warnings = new Map<string, string>();
  const { result, best } = await sweep(request, run.today, run.assumptions, async (variant) => {
    const community = variant && resolveVariant(run.open, variant, []);
    for (const warning of community?.warnings ?? []) warnings.set(warning.replace(/[\d.]+/g, ''), warning);

    const changed = community ? await run.evaluator.evaluate(community) : run.today;
    run.advance();

    return (
      variant && {
        variant,
        parties: partiesOf(run.open.source, variant, []),
        today: run.today,
        changed,
        joining: [],
      }
    );
  });

  if (best) addOption(run, best, true);
  for (const warning of warnings.values()) run.warnings.add(`sweep: ${warning}`);
  return result;
}

function readPlanning({ planning = {} }: CommunityFile) {
  const { discountPercent = DEFAULT_DISCOUNT_PERCENT, co2KgPerKwh = DEFAULT_CO2_KG_PER_KWH } = planning;
  const pessimistic = {
    lessYieldPercent: planning.pessimistic?.lessYieldPercent ?? DEFAULT_PESSIMISTIC.lessYieldPercent,
    lowerPricesPercent: planning.pessimistic?.lowerPricesPercent ?? DEFAULT_PESSIMISTIC.lowerPricesPercent,
  };
  return { discountPercent, co2KgPerKwh, pessimistic };
}

/** Throws USAGE, PRICE_*, the errors of `loadCommunity`, and the signal's reason. */
export async function planCommunity(request: PlanRequest, signal: AbortSignal): Promise<Plan> {
  const sizes = request.sweep === undefined ? null : parseSweep(request.sweep);
  const open = openCommunity(request.community);
  const { file } = open.source;
  if (sizes !== null) sweepHost(file, sizes);
  const prepared = prepare(open);

  const files = [file, ...prepared.map(({ community }) => community.plan.file)];
  const tariffs = files.flatMap(tariffsOf).map(([, tariff]) => tariff);
  const prices = await planPeriod(open.today, tariffs);
  const evaluator = createEvaluator(prices, open.today, signal);
  const period = periodOf(open.today);
  const { discountPercent, co2KgPerKwh, pessimistic } = readPlanning(file);
  const assumptions = { days: period.days, discountPercent, co2KgPerKwh };

  const total = files.length + (sizes ? sizes.pvKwp.length * sizes.batteryKwh.length : 0);
  let completed = 0;
  const advance = () => request.onProgress?.({ completed: ++completed, total });

  const today = await evaluator.evaluate(open.today);
  advance();

  const warnings = new Set([
    ...open.today.warnings.filter((warning) => !invoiceTermWarnings(file).includes(warning)),
    ...unusedKeyWarnings(file, 'plan'),
    ...today.notices,
    ...periodWarnings(period),
    ...batteryWarnings(period.days, prepared, sizes),
  ]);

  const worsen = createPessimisticCase(prices, pessimistic);
  const run: Run = { open, evaluator, today, assumptions, prices, warnings, options: [], worsen, advance };
  const command = commandOf(request.community);
  const variants: PlanVariant[] = [
    { name: TODAY, ...summaryOf(today, co2KgPerKwh), command, comparison: null },
  ];
  for (const each of prepared) variants.push(await variantOf(run, each));
  const swept = sizes && (await sweepOf(run, sizes));

  const todayBasis = describeCase(prices, period.days, today);
  const missing = listMissingInputs(open.source, [todayBasis, ...run.options.map(({ basis }) => basis)]);
  const basis = { today: todayBasis, missing, discountPercent, pessimistic, weatherFile: file.weather?.file };
  const report = {
    name: file.name,
    currency: file.currency,
    timeZone: file.timeZone,
    ...period,
    discountPercent,
    co2KgPerKwh,
    pessimistic,
    variants,
    sweep: swept,
    assumptions: assumptionNotes(assumptions, todayBasis.invoiced !== undefined),
    warnings: [...missing.flatMap((input) => MISSING_INPUT_WARNINGS[input] ?? []), ...warnings],
  };
  return { report, today, options: run.options, basis };
}
