/** What `simulate objectives` does; loaded when it is called. */

import { readConfig } from '../../../community/configured.ts';
import { installHasher } from '../../../crypto/hasher.ts';
import { tableLines } from '../../../reports/terminal/table.ts';
import { compareObjectives, type ObjectivesDocument } from '../../../studies/objectives/compare.ts';
import { STEPS as MODEL_STEPS } from '../../../studies/objectives/model-community.ts';
import { usageError } from '../../../util/usage-error.ts';
import { withInterrupt } from '../../interrupt.ts';
import { checkSteps } from '../../options.ts';
import { printJson, printLine, printNote } from '../../output.ts';

export interface ObjectivesArguments {
  preset: string | undefined;
  config: string | undefined;
  protocol?: number | undefined;
  seeds: number;
  firstSeed: string;
  /** With a preset; the model has a day of 24 hours. */
  steps: number | undefined;
  patience: number;
  json: boolean;
}
const LEAST_SEEDS = 2;
const MOST_SEEDS = 1000;

function checked({ seeds, firstSeed, patience, steps, preset, config }: ObjectivesArguments): string[] {
  checkSteps(steps);
  if (!Number.isInteger(seeds) || seeds < LEAST_SEEDS || seeds > MOST_SEEDS) {
    throw usageError(`invalid --seeds ${seeds}`, `use an integer from ${LEAST_SEEDS} to ${MOST_SEEDS}`);
  }
  if (!(patience >= 0 && patience <= 1)) {
    throw usageError(`invalid --patience ${patience}`, 'use a number from 0 to 1');
  }
  if (steps !== undefined && preset === undefined && config === undefined) {
    throw usageError(`the model community has ${MODEL_STEPS} steps`, 'omit --steps, or specify --preset');
  }
  return Array.from({ length: seeds }, (_, i) => String(BigInt(firstSeed) + BigInt(i)));
}

/** Throws USAGE, PRESET_UNKNOWN, CONFIG_*. */
export async function objectivesDocument(
  args: ObjectivesArguments,
  signal: AbortSignal,
): Promise<ObjectivesDocument> {
  return compareObjectives(
    { ...args, seeds: checked(args), config: readConfig(args.config), onProgress: printNote },
    signal,
  );
}

const isMoney = (kpi: string): boolean => kpi.endsWith('NanoEur');

function figureText(kpi: string, value: number | null): string {
  if (value === null) return '-';
  if (kpi.endsWith('Wh')) return `${(value / 1000).toFixed(2)} kWh`;
  return isMoney(kpi) ? `${(value / 1e9).toFixed(3)} EUR` : value.toFixed(4);
}

function tableOf({ rows }: ObjectivesDocument): string[] {
  return tableLines(
    ['OBJECTIVE', 'ITS KPI', '>NO POLICY', '>WITH IT', '>DIFFERENCE', '>95 % INTERVAL', 'AS INTENDED'],
    rows.map(({ objective, kpi, intended, none, mean, difference, moved }) => [
      objective,
      `${kpi.replace(/NanoEur$|Wh$/, '')} ${intended}`,
      figureText(kpi, none),
      figureText(kpi, mean),
      figureText(kpi, difference.mean),
      `${figureText(kpi, difference.ci95Low)} to ${figureText(kpi, difference.ci95High)}`,
      moved ? 'yes' : 'not shown',
    ]),
  );
}

/** `simulate objectives`. Throws USAGE, PRESET_UNKNOWN, CONFIG_*, and the interruption. */
export async function objectives(args: ObjectivesArguments): Promise<void> {
  checked(args);
  await installHasher();
  const document = await withInterrupt((signal) => objectivesDocument(args, signal));
  if (args.json) printJson(document);
  else {
    printLine(
      `${document.members} members responding to incentives, ${document.steps} steps, ${document.seeds.length} seeds, patience ${document.patience}`,
    );
    for (const line of tableOf(document)) printLine(line);
  }
}
