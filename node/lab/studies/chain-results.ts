/** The results and files of a run on nodes, real or simulated, from its final chain. */

import type { Preset } from '../../chain/protocol/presets/interface.ts';
import { createFlowTally } from '../../home/analytics/kpi/regulation.ts';
import { sumSuspendedTrade } from '../../home/analytics/kpi/sanctions.ts';
import type { SettledStep } from '../../home/analytics/kpi/settled-step.ts';
import { homeBatteries } from '../../home/analytics/kpi/stand-alone.ts';
import { memberNames } from '../../inputs/community/file/plan.ts';
import { type NamedNode, nameMembers } from '../../inputs/community/node-names.ts';
import { blockchainCsv, type MinerPower } from '../../outputs/reports/chain/blockchain-csv.ts';
import type { ChainData } from '../../outputs/reports/chain/collect.ts';
import { prosumerCsv, type StepCalendar } from '../../outputs/reports/chain/csv.ts';
import { kpisCsv } from '../../outputs/reports/chain/kpis.ts';
import type { FlowsOf } from '../../outputs/reports/chain/steps.ts';
import { formatChainTrades, TRADES_HEADER } from '../../outputs/reports/chain/trades-csv.ts';
import { yieldToSignal } from '../../platform/time/yield.ts';
import { createResultTally, type Findings, type ResultOptions } from './results.ts';
import { savingsFiles } from './savings/text.ts';

export interface FinishedChain extends Omit<ResultOptions, 'name' | 'batteries'> {
  readonly preset: Preset;
  readonly data: ChainData;
  readonly flowsOf: FlowsOf;
  readonly calendar: StepCalendar;
  readonly bidReferences: ReadonlyMap<number, number>;
  readonly powers: MinerPower[];
  /** On a testnet: its nodes, whose names stand for the members that no community file names. */
  readonly nodes?: readonly NamedNode[];
  readonly signal?: AbortSignal | undefined;
}

export async function measureChain(
  chain: FinishedChain,
  settled: readonly SettledStep[],
  findings: Omit<Findings, 'metered' | 'sanctions' | 'suspendedTrade'>,
) {
  const { preset, genesis, models, data } = chain;
  const batteries = homeBatteries(genesis, undefined, models);
  const tally = await createResultTally({ ...chain, name: preset.name, batteries });
  const flows = createFlowTally(genesis, models);
  for (const step of settled) {
    await yieldToSignal(chain.signal);
    flows.add(step, tally.add(step));
  }

  const metered = flows.flows();
  const { sanctions = [], trades } = data;
  const suspendedTrade = sumSuspendedTrade(sanctions, trades);
  return { ...tally.finish({ ...findings, metered, sanctions, suspendedTrade }), metered };
}

export type ChainResults = Awaited<ReturnType<typeof measureChain>>;

/** The names in a run's CSV files, by member number. */
export function listMemberNames({
  community,
  nodes = [],
}: Pick<FinishedChain, 'community' | 'nodes'>): string[] {
  return nameMembers(memberNames(community?.plan), nodes);
}

/** The files besides `summary.json`, by name. `results` is null if no node returned its whole chain. */
export function formatChainFiles(chain: FinishedChain, results: ChainResults | null): Record<string, string> {
  const { preset, genesis, data, flowsOf, calendar, powers, bidReferences } = chain;
  const names = listMemberNames(chain);

  // Without the homes' own data, most columns of savings.csv would be guesses.
  const hasSavings = results?.summary.outcome?.basis === 'own-home';

  return {
    'prosumer_stats.csv': prosumerCsv(data, calendar, preset.community.pool, {
      flowsOf,
      names,
      genesis,
      bidReferences,
    }),
    ...(hasSavings && savingsFiles(results.savings)),
    ...results?.feederFiles,
    ...(results && { 'kpis.csv': kpisCsv(results, results.summary.figures) }),
    'blockchain_stats.csv': blockchainCsv(data, calendar, powers),
    'trades.csv': TRADES_HEADER + formatChainTrades(data.trades, { calendar, chainName: preset.name, names }),
  };
}
