/** Evaluates today's community, its variants and a sweep of sizes, without a chain or agents. */
import { type OpenCommunity, openCommunity } from '../../community/file/load.ts';
import type { LoadedCommunity } from '../../community/file/plan.ts';
import { tariffsOf, unusedKeyWarnings } from '../../community/file/unused-keys.ts';
import { TODAY, type Variant } from '../../community/file/variant-schema.ts';
import { isNewInstallation, resolveVariant } from '../../community/file/variants.ts';
import { localDateAt } from '../../time/local-time.ts';
import { shellWord } from '../../util/shell-word.ts';
import { DAY_MS, MINUTE_MS } from '../../util/time.ts';
import { type Assumptions, compare } from './compare.ts';
import { createEvaluator, type Evaluation, type Evaluator } from './evaluate.ts';
import { roundTo, YEAR_DAYS } from './finance.ts';
import { assumptionNotes, changeNotes } from './notes.ts';
import { type Party, partiesOf } from './owners.ts';
import { planPeriod } from './prices.ts';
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
  readonly warnings: Set<string>;
  /** Counts a variant or a size as done. */
  advance(): void;
}

async function variantOf(run: Run, prepared: Prepared): Promise<PlanVariant> {
  const { open, evaluator, today, assumptions } = run;
  const { variant, index, community, parties } = prepared;
  const changed = await evaluator.evaluate(community);
  const joining = await joiningOf(open, evaluator, prepared);
  const comparison = compare({ variant, parties, today, changed, joining }, assumptions);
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
  const result = await sweep(request, run.today, run.assumptions, async (variant) => {
    const community = variant && resolveVariant(run.open, variant, []);
    for (const warning of community?.warnings ?? []) warnings.set(warning.replace(/[\d.]+/g, ''), warning);
    const evaluation = community ? await run.evaluator.evaluate(community) : run.today;
    run.advance();
    return evaluation;
  });
  for (const warning of warnings.values()) run.warnings.add(`sweep: ${warning}`);
  return result;
}

/** Throws USAGE, PRICE_*, the errors of `loadCommunity`, and the signal's reason. */
export async function planCommunity(
  request: PlanRequest,
  signal: AbortSignal,
): Promise<{ report: PlanReport; today: Evaluation }> {
  const sizes = request.sweep === undefined ? null : parseSweep(request.sweep);
  const open = openCommunity(request.community);
  const { file } = open.source;
  if (sizes !== null) sweepHost(file, sizes);
  const prepared = prepare(open);
  const files = [file, ...prepared.map(({ community }) => community.plan.file)];
  const tariffs = files.flatMap(tariffsOf).map(([, tariff]) => tariff);
  const evaluator = createEvaluator(await planPeriod(open.today, tariffs), open.today, signal);
  const period = periodOf(open.today);
  const { discountPercent = DEFAULT_DISCOUNT_PERCENT, co2KgPerKwh = DEFAULT_CO2_KG_PER_KWH } =
    file.planning ?? {};
  const assumptions = { days: period.days, discountPercent, co2KgPerKwh };
  const total = files.length + (sizes ? sizes.pvKwp.length * sizes.batteryKwh.length : 0);
  let completed = 0;
  const advance = () => request.onProgress?.({ completed: ++completed, total });
  const today = await evaluator.evaluate(open.today);
  advance();
  const warnings = new Set([
    ...open.today.warnings,
    ...unusedKeyWarnings(file, 'plan'),
    ...today.notices,
    ...periodWarnings(period),
    ...batteryWarnings(period.days, prepared, sizes),
  ]);
  const run = { open, evaluator, today, assumptions, warnings, advance };
  const command = commandOf(request.community);
  const variants: PlanVariant[] = [
    { name: TODAY, ...summaryOf(today, co2KgPerKwh), command, comparison: null },
  ];
  for (const each of prepared) variants.push(await variantOf(run, each));
  const report = {
    name: file.name,
    currency: file.currency,
    timeZone: file.timeZone,
    ...period,
    discountPercent,
    co2KgPerKwh,
    variants,
    sweep: sizes && (await sweepOf(run, sizes)),
    assumptions: assumptionNotes(assumptions),
    warnings: [...warnings],
  };
  return { report, today };
}
