/** The closing summary of a simulation or testnet. A topic gets a line only if it went wrong or the user asked for it. */

import { countText } from '../../platform/util/text.ts';
import { type Check, countChecks, formatCheck, listUnchecked, mergeInconclusive } from './chain/check.ts';
import { describeMemberChanges, describeOmissions } from './chain/coverage.ts';
import { listObservedFaults } from './chain/faults.ts';
import type { Summary } from './chain/summary.ts';
import { describeController } from './controller.ts';
import { summariseFeeder } from './feeder.ts';
import { describeShortfalls, listShortfalls } from './peaks.ts';
import { regulatorLines, summariseRegulator } from './regulator.ts';
import {
  describeEnergy,
  describeMoney,
  describeTrades,
  introduceRun,
  type RunResult,
} from './run-sentences.ts';
import { describeStrategy } from './strategy.ts';
import { terminalWidth, wrapText } from './terminal/paragraph.ts';
import { fieldLines } from './terminal/table.ts';

/** Lines by their label. A label without lines is left out. */
export type Topics = Record<string, readonly string[]>;

/** What a run on nodes and a market-only study describe differently. */
export type MarketTopics = Record<'Trades' | 'Chain' | 'Checks', readonly string[]>;

interface Layout {
  market: MarketTopics;
  hasRegulatorTable: boolean;
  /** What to open or run next. */
  next: Topics;
}

const LABEL_WIDTH = 'Regulator'.length;

export function formatTopics(topics: Topics): string[] {
  return fieldLines(
    Object.entries(topics)
      .filter(([, lines]) => lines.length > 0)
      .map(([label, lines]) => [label.padEnd(LABEL_WIDTH), lines.join('\n')]),
  );
}

interface Agreement extends Pick<Summary, 'blocks' | 'blocksPerMiner'> {
  nodes: readonly { hash?: string | null; stateRoot?: string | null }[];
}

export function describeAgreement({ nodes, blocks, blocksPerMiner }: Agreement): string {
  const states = nodes.flatMap(({ hash, stateRoot }) => (hash && stateRoot ? `${hash} ${stateRoot}` : []));
  if (states.length === 0 || blocks === 0) return 'No final block could be read.';
  if (new Set(states).size > 1) return 'The nodes disagree on the final blocks.';

  const miners = Object.keys(blocksPerMiner).length;
  const chain = `${countText(blocks, 'final block')}, found by ${countText(miners, 'miner')}`;
  if (states.length < nodes.length)
    return `Only ${states.length} of ${nodes.length} nodes confirmed ${chain}.`;
  return nodes.length === 1 ? `One node holds ${chain}.` : `All ${nodes.length} nodes agree on ${chain}.`;
}

function describeChecks(checks: readonly Check[]): string[] {
  const failures = mergeInconclusive(checks)
    .filter(({ ok }) => !ok)
    .map((check) => formatCheck(check).trim());

  return [`${countChecks(checks).replace('all', 'All')}.`, ...failures, ...listUnchecked(checks)];
}

/** The topics of a run on real or simulated nodes. */
export function describeNodeRun(summary: Summary): MarketTopics {
  return {
    Trades: summary.outcome ? [describeTrades(summary.preset, summary.tiers)] : [],
    Chain: [describeAgreement(summary)],
    Checks: describeChecks(summary.checks),
  };
}

export function closingLines(
  result: RunResult & Pick<Summary, 'strategy' | 'steps' | 'coverage' | 'faults'>,
  layout: Layout,
): string[] {
  const { regulator, feeder } = result;
  const { market, hasRegulatorTable, next } = layout;

  const topics = {
    Faults: listObservedFaults(result),
    Members: describeMemberChanges(result),
    Energy: [...describeEnergy(result), ...describeShortfalls(listShortfalls(result))],
    Trades: market.Trades,
    Money: describeMoney(result),
    'Plug-in': [...describeController(result.controller), ...describeStrategy(result.strategy)],
    Feeder: feeder ? summariseFeeder(feeder) : [],
    Regulator: regulator && !hasRegulatorTable ? summariseRegulator(regulator, result.preset) : [],
    Chain: market.Chain,
    Checks: market.Checks,
    'Left out': describeOmissions(result),
  };
  const section = hasRegulatorTable
    ? regulatorLines(regulator, { isBrief: true, preset: result.preset })
    : [];

  return [
    ...wrapText(introduceRun(result), terminalWidth()),
    ...formatTopics(topics),
    ...(section.length > 0 ? ['', ...section, ''] : []),
    ...formatTopics(next),
  ];
}
