/** Ends the output of a simulation or testnet: its summary, and what to open or run next. */

import { homedir } from 'node:os';
import { usesSeedLabels } from '../home/analytics/kpi/seed-labels.ts';
import { BUILT_IN_POLICIES } from '../inputs/community/policy-choice.ts';
import { pickOptions, type RunOptions, spellFlag } from '../inputs/community/run-option-lists.ts';
import type { Summary } from '../outputs/reports/chain/summary.ts';
import { closingLines, formatTopics, type MarketTopics, type Topics } from '../outputs/reports/closing.ts';
import { isOutweighedByTariff, needsMoreSeeds } from '../outputs/reports/effect.ts';
import type { RunResult } from '../outputs/reports/run-sentences.ts';
import { shellWord } from '../platform/util/shell-word.ts';
import { printLine, printNote } from './output.ts';
import { nameProgram } from './program-name.ts';

type Finished = RunResult & Pick<Summary, 'strategy' | 'steps' | 'members' | 'customPolicy'>;

/** The options with which the user started the run. */
export type ChosenOptions = RunOptions<'simulate run'> & Pick<RunOptions<'testnet run'>, 'miners' | 'agents'>;

interface Ending {
  /** Null where the run was started by another command. */
  options: ChosenOptions | null;
  market: MarketTopics;
  /** The path of the HTML report, if there is one. */
  report: string | null;
  /** The command that opens the run's dashboard. */
  explore?: string | undefined;
  json: boolean;
  /** The details have been printed, and replace the summary. */
  verbose: boolean;
}

const COURSE_PRESET = 'turin-100';
/** The README's first command names it, and gets the short summary. */
const FIRST_RUN_POLICY = 'rush-hours';

/** Options that change the effect, but that no comparison takes. */
const NOT_COMPARED = ['prices', 'variant', 'controller', 'strategy', 'miners', 'agents'] as const;
/** Options that `simulate compare` takes and `simulate objectives` does not. */
const ONLY_IN_COMPARE = ['community', 'prosumers', 'forecast', 'sizing', 'battery'] as const;

/** A larger community takes longer per seed, and varies less. */
const MAX_SMALL_MEMBERS = 30;
const FEWER_SEEDS = 10;

function formatCommand(command: string, options: object): string {
  const flags = Object.entries(options).flatMap(([name, value]) => {
    if (value === undefined) return [];
    if (typeof value === 'boolean') return `--${value ? '' : 'no-'}${spellFlag(name)}`;
    return `--${spellFlag(name)} ${shellWord(String(value))}`;
  });
  return `${nameProgram()} ${command} ${flags.join(' ')}`;
}

/** The command that measures the run's policy on the same kind of community over several seeds, or else advice. */
export function suggestComparison(run: Finished, options: ChosenOptions | null): string {
  const policy = run.customPolicy ? options?.policy : run.regulator?.policy;
  const isSet = (name: keyof ChosenOptions) => options?.[name] !== undefined;
  if (options === null || policy === undefined || NOT_COMPARED.some(isSet)) {
    return 'Repeat the run with other values of --seed.';
  }

  // The comparisons have defaults of their own.
  const given = isSet('community') || isSet('config') ? options : { ...options, preset: run.preset };

  if (BUILT_IN_POLICIES.includes(policy) && !ONLY_IN_COMPARE.some(isSet)) {
    return formatCommand('simulate objectives', {
      ...pickOptions(given, 'simulate objectives'),
      steps: isSet('config') ? run.steps : options.steps,
      seeds: run.members > MAX_SMALL_MEMBERS ? FEWER_SEEDS : undefined,
    });
  }

  return formatCommand('simulate compare', {
    ...pickOptions(given, 'simulate compare'),
    // A testnet's option counts only its light nodes.
    prosumers: isSet('prosumers') ? run.members : undefined,
    steps: run.steps,
    rules: usesSeedLabels(run.preset) ? 'pairwise-midpoint' : 'kda',
    policies: `none,${policy}`,
    seeds: FEWER_SEEDS,
    out: 'compared',
  });
}

function suggestNextRun(run: Finished, options: ChosenOptions | null): Topics {
  const { regulator, preset } = run;
  if (regulator === undefined || !needsMoreSeeds(regulator)) return {};

  // More seeds would show no gain either.
  if (isOutweighedByTariff(regulator, preset))
    return { 'Try next': [formatCommand('testnet run', { policy: FIRST_RUN_POLICY })] };
  return { 'Try seeds': [suggestComparison(run, options)] };
}

/** Whether the user chose the regulator, or runs the course assignment, which is about it. */
function isAboutRegulator({ preset, customPolicy }: Finished, options: ChosenOptions | null): boolean {
  const policy = options?.policy === FIRST_RUN_POLICY ? undefined : options?.policy;
  const isChosen = (policy ?? options?.baseline ?? customPolicy) !== undefined;
  return isChosen || preset === COURSE_PRESET || usesSeedLabels(preset);
}

/** Abbreviates a POSIX home directory, so that a testnet's default path fits 80 columns. */
export function shortenPath(path: string): string {
  const home = `${homedir()}/`;
  return path.startsWith(home) ? `~/${path.slice(home.length)}` : path;
}

export function printEnding(run: Finished, ending: Ending): void {
  const { options, market, report, explore, json, verbose } = ending;
  const next = {
    Report: report === null ? [] : [shortenPath(report)],
    Explore: explore === undefined ? [] : [explore],
    ...suggestNextRun(run, options),
  };

  const hasRegulatorTable = isAboutRegulator(run, options);
  const lines = verbose ? formatTopics(next) : closingLines(run, { market, hasRegulatorTable, next });
  for (const line of lines) (json ? printNote : printLine)(line);
}
