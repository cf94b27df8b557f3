/** What the figures are drawn from, wherever it came from. Figures are for the eye: money is a float in nanoEUR here. */
import { DEFAULT_LOCALE, type Locale } from '../../protocol/locale.ts';
import { WattmeshError } from '../../util/errors.ts';
import { mean } from '../../util/statistics.ts';

/** One market step of the whole community. Null: what the source does not know. */
export interface FigureStep {
  step: number;
  /** Begin of delivery in the calendar, UTC. */
  startMs: number;
  /** Every trade once. */
  localWh: number;
  gridBoughtWh: number;
  gridSoldWh: number;
  /** Energy of local trades times what their sellers got per kWh. */
  localValueNanoEur: number;
  wholesaleMicroEurPerKwh: number | null;
  gridBuyMicroEurPerKwh: number | null;
  gridSellMicroEurPerKwh: number | null;
  /** Paid by the fund to members, and by members to the fund. */
  bonusNanoEur: number | null;
  penaltyNanoEur: number | null;
  storedWh: { mean: number; deviation: number } | null;
  pvMeanWh: number | null;
  loadMeanWh: number | null;
  /** The optional fields are missing in a figures.json of release 0.1.0. */
  nettedWh?: number;
  poolMicroEurPerKwh?: number | null;
  refundNanoEur?: number;
  /** Community totals. The battery is positive when discharging, the grid when importing. */
  balance?: {
    loadWh: number | null;
    pvWh: number | null;
    batteryWh: number | null;
    sharedWh: number;
    gridWh: number;
  };
}

export interface FigureMember {
  id: string;
  neighbourhood: string;
  pvWp: number;
  batteryWh: number;
  /** Earned less paid over the whole run. */
  balanceNanoEur: number;
  /** The same with the aggregator alone; null: not known. */
  gridOnlyNanoEur: number | null;
  /** Against the stand-alone cost. */
  savingNanoEur?: number;
  nettedBoughtWh?: number;
  /** Bought from members, and with the aggregator. */
  localBoughtWh: number;
  gridBoughtWh: number;
  gridSoldWh: number;
}

/** Who competed for a block, and who found it. */
export interface FigureBlock {
  step: number;
  /** Hash power by miner, 0.1 to 1. */
  powers: Record<string, number>;
  winner: string;
  pending: number;
  leadingZerosHex: number;
}

export interface FigureData {
  /** What was run. */
  title: string;
  /** Missing in files of release 0.1.0. */
  locale?: Locale | undefined;
  stepMs: number;
  steps: FigureStep[];
  members: FigureMember[];
  /** Neighbourhoods, and energy from the row's sellers to the column's buyers, Wh. */
  neighbourhoods: string[];
  betweenWh: number[][];
  blocks: FigureBlock[];
  /** A study mines nothing: its miners raced for these blocks for the figures alone. */
  areBlocksRaced: boolean;
}

export const currencyOf = ({ locale = DEFAULT_LOCALE }: FigureData): string => locale.currency;

/** Local hours into which a long run is folded. */
const FOLD_ABOVE_STEPS = 96;

/** Adds up what stands under one label. */
export interface FigureSlot {
  label: string;
  steps: FigureStep[];
}

/** The steps in order, or, of a run longer than 96 steps, all steps of one hour of the day together. */
export function slotsOf(data: FigureData, hourOf: (utcMs: number) => number): FigureSlot[] {
  if (data.steps.length <= FOLD_ABOVE_STEPS) {
    return data.steps.map((step) => ({ label: labelOf(step.startMs, hourOf), steps: [step] }));
  }
  const slots = Array.from({ length: 24 }, (_, hour): FigureSlot => ({ label: `${hour}:00`, steps: [] }));
  for (const step of data.steps) slots[hourOf(step.startMs)]!.steps.push(step);
  return slots.filter(({ steps }) => steps.length > 0);
}

function labelOf(startMs: number, hourOf: (utcMs: number) => number): string {
  const hour = hourOf(startMs);
  const minute = new Date(startMs).getUTCMinutes();
  return `${hour}:${String(minute).padStart(2, '0')}`;
}

/** What one axis of such slots is called. */
export function slotAxis(data: FigureData): string {
  return data.steps.length <= FOLD_ABOVE_STEPS
    ? 'local time'
    : `local time (${data.steps.length} steps grouped by hour)`;
}

export function sumOf(slot: FigureSlot, of: (step: FigureStep) => number | null): number {
  return slot.steps.reduce((sum, step) => sum + (of(step) ?? 0), 0);
}

/** Mean over the slot's steps that know it; null where none does. */
export function meanOf(slot: FigureSlot, of: (step: FigureStep) => number | null): number | null {
  const values = slot.steps.map(of).filter((value) => value !== null);
  return values.length === 0 ? null : mean(values);
}

/** Error for a file that exists but has invalid content. */
export function damaged(path: string, why: string, cause?: unknown): WattmeshError {
  return new WattmeshError({
    code: 'REPORT_INPUT',
    message: `invalid report input ${path}: ${why}`,
    remedy: 'repeat the run, or restore the original file',
    details: { path },
    cause,
  });
}
