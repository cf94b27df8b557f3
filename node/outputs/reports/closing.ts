/** The closing summary of a simulation or testnet: the outcome, the regulator, the chain and the checks. */

import { usesSeedLabels } from '../../home/analytics/kpi/seed-labels.ts';
import { shareText } from '../../platform/util/text.ts';
import { summariseChecks } from './chain/check.ts';
import type { Summary } from './chain/summary.ts';
import { describeController } from './controller.ts';
import { feederLines } from './feeder.ts';
import { kwhText, smallAmountText } from './format.ts';
import type { RunOutcome } from './outcome.ts';
import { describeGridUse } from './peaks.ts';
import { regulatorLines } from './regulator.ts';
import { describeStrategy } from './strategy.ts';

export interface RunResult
  extends Pick<Summary, 'preset' | 'figures' | 'regulator' | 'controller' | 'feeder' | 'gridUse'> {
  readonly outcome?: RunOutcome | null;
}

/** The outcome with the energy in stores counted, where it is known. */
export const countStores = (outcome: RunOutcome) => ({ ...outcome, ...outcome.withUnusedEnergy });

/** Says so where the Prosumers project's penalties cause members' losses. */
export function explainSeedLosses({ preset, outcome, regulator }: RunResult): string[] {
  if (!usesSeedLabels(preset) || !outcome?.membersWorseOff || regulator === undefined) return [];

  const { penaltiesNanoEur, bonusesNanoEur } = regulator.payments;
  if (penaltiesNanoEur === '0') return [];

  const rest = BigInt(outcome.savingsNanoEur) + BigInt(penaltiesNanoEur) - BigInt(bonusesNanoEur);
  const cause = "The Prosumers project's penalties on grid purchases";
  const without = `without penalties and bonuses, members ${savedText(String(rest), outcome)}`;
  return [`${cause} ${rest >= 0n ? 'cause' : 'add to'} the losses; ${without}.`];
}

function savedText(nanoEur: string, { locale }: RunOutcome): string {
  return `${nanoEur.startsWith('-') ? 'lost' : 'saved'} ${smallAmountText(nanoEur.replace('-', ''))} ${locale.currency}`;
}

function describeOutcome(result: RunResult): string[] {
  const { figures } = result;
  if (!result.outcome) return ['No settled step is available.'];

  const outcome = countStores(result.outcome);
  const { membersWorseOff, members, savingsNanoEur, withUnusedEnergy } = outcome;
  const counted = withUnusedEnergy ? ', counting the energy in their stores' : '';
  const kwh = (wh: number) => `${kwhText(wh, { decimals: 1 })} kWh`;
  const basis = outcome.basis === 'metered' ? ' on metered flows' : '';

  return [
    `Members ${savedText(savingsNanoEur, outcome)} against stand-alone${basis}${counted}; worse off: ${membersWorseOff} of ${members}.`,
    ...describeController(result.controller),
    ...explainSeedLosses(result),
    ...(figures
      ? [
          `Shared energy: ${kwh(figures.sharedWh!)}; grid import: ${kwh(figures.gridImportWh!)}; local share: ${shareText(figures.meteredLocalShare)}.`,
        ]
      : []),
  ];
}

/** Such as "24 steps from 2025-08-15, after 1 warm-up day". */
export function periodText({
  steps,
  date,
  warmUpDays = 0,
}: Pick<Summary, 'steps' | 'date' | 'warmUpDays'>): string {
  const warmUp = warmUpDays === 0 ? '' : `, after ${warmUpDays} warm-up day${warmUpDays === 1 ? '' : 's'}`;
  return `${steps} step${steps === 1 ? '' : 's'}${date ? ` from ${date}` : ''}${warmUp}`;
}

/** The outcome and the regulator. `tradedWh` is the energy of P2P trades and of auction fills. */
export function resultLines(result: RunResult, tradedWh: { p2p: number; auction: number }): string[] {
  const parts = [
    ...(tradedWh.p2p > 0 ? [`${kwhText(tradedWh.p2p, { decimals: 1 })} kWh P2P`] : []),
    ...(tradedWh.auction > 0 ? [`${kwhText(tradedWh.auction, { decimals: 1 })} kWh by auction`] : []),
  ];
  const sentences = [
    ...describeOutcome(result),
    `Traded between members: ${parts.join(' and ') || 'nothing'}.`,
    ...describeGridUse(result),
  ];

  return [
    'Outcome',
    ...sentences.map((line) => `  ${line}`),
    ...regulatorLines(result.regulator),
    ...feederLines(result.feeder),
  ];
}

/** The summary of a run on nodes. `chainNotes` follow the line on its blocks. */
export function closingLines(summary: Summary, chainNotes: readonly string[] = []): string[] {
  const { blocks, blocksPerMiner, meanBlockMs, staleRate, checks, tiers } = summary;
  const miners = Object.keys(blocksPerMiner).length;
  const spacing = meanBlockMs === null ? '' : `, one every ${(meanBlockMs / 1000).toFixed(1)} s`;

  return [
    ...resultLines(summary, { p2p: tiers.P2P.energyWh, auction: tiers.AUCTION.energyWh }),
    ...describeStrategy(summary.strategy),
    `Chain: ${blocks} final blocks by ${miners} miner${miners === 1 ? '' : 's'}${spacing}; stale rate ${shareText(staleRate)}`,
    ...chainNotes,
    ...summariseChecks(checks),
  ];
}
