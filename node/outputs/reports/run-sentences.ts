/** What a run meant for its homes, in plain sentences that fit the closing summary's lines. */

import { usesSeedLabels } from '../../home/analytics/kpi/seed-labels.ts';
import { countText } from '../../platform/util/text.ts';
import { DAY_MS, HOUR_MS } from '../../platform/util/time.ts';
import type { Summary, TierSummary } from './chain/summary.ts';
import { kwhText, smallAmountText } from './format.ts';
import type { RunOutcome } from './outcome.ts';

export interface RunResult
  extends Pick<
    Summary,
    'preset' | 'seed' | 'overview' | 'figures' | 'regulator' | 'controller' | 'feeder' | 'gridUse'
  > {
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

/** Such as "24 steps from 2025-08-15, after 1 warm-up day". */
export function periodText({
  steps,
  date,
  warmUpDays = 0,
}: Pick<Summary, 'steps' | 'date' | 'warmUpDays'>): string {
  const warmUp = warmUpDays === 0 ? '' : `, after ${warmUpDays} warm-up day${warmUpDays === 1 ? '' : 's'}`;
  return `${steps} step${steps === 1 ? '' : 's'}${date ? ` from ${date}` : ''}${warmUp}`;
}

const formatKwh = (wh: number): string => kwhText(wh, { decimals: 1 });

function formatDuration(ms: number): string {
  if (ms > DAY_MS && ms % DAY_MS === 0) return countText(ms / DAY_MS, 'day');
  return ms % HOUR_MS === 0 || ms > HOUR_MS
    ? countText(Number((ms / HOUR_MS).toFixed(2)), 'hour')
    : countText(ms / 60_000, 'minute');
}

/** Who traded, and when. */
export function introduceRun({ outcome, overview, seed }: RunResult): string {
  if (!outcome || !overview) return 'No settled step is available.';

  const { fromMs, untilMs } = overview;
  const { timeZone } = outcome.locale;
  const date = new Date(fromMs).toLocaleDateString('en-GB', { timeZone, dateStyle: 'long' });
  const time = new Date(fromMs).toLocaleTimeString('en-GB', { timeZone, timeStyle: 'short' });
  return `${countText(outcome.members, 'home')} traded for ${formatDuration(untilMs - fromMs)}, from ${date}, ${time} (seed ${seed}).`;
}

export function describeEnergy({ overview, figures }: RunResult): string[] {
  if (!overview || !figures) return [];

  const { loadWh, pvWh } = overview;
  const sources = `They got ${formatKwh(figures.sharedWh!)} kWh from each other, and ${formatKwh(figures.gridImportWh!)} from the grid.`;
  if (loadWh === null || pvWh === null) return [sources];
  return [`They used ${formatKwh(loadWh)} kWh, and their panels made ${formatKwh(pvWh)}.`, sources];
}

type Traded = Pick<TierSummary, 'trades' | 'energyWh'>;

/** The trades between homes. The Prosumers project's rules have only one kind. */
export function describeTrades(preset: string, { P2P, AUCTION }: { P2P?: Traded; AUCTION: Traded }): string {
  const describe = (tier: Traded | undefined, how: string) =>
    tier?.trades
      ? [`${tier.trades} ${usesSeedLabels(preset) ? 'between homes' : how} (${formatKwh(tier.energyWh)} kWh)`]
      : [];

  const parts = [...describe(P2P, 'negotiated'), ...describe(AUCTION, 'by auction')];
  return `${parts.join(' and ') || 'None between homes'}.`;
}

/** An amount without its sign. */
const formatSize = (nanoEur: string, { locale }: RunOutcome): string =>
  `${smallAmountText(nanoEur.replace('-', ''))} ${locale.currency}`;

function describeLosses(outcome: RunOutcome): string {
  const { membersWorseOff, leastSavingNanoEur } = countStores(outcome);
  if (membersWorseOff === 0)
    return leastSavingNanoEur.startsWith('-') ? 'No home clearly lost.' : 'No home lost.';

  // A loss that rounds to nothing still has an upper bound.
  const most = formatSize(leastSavingNanoEur, outcome).replace(/^0\.00 /, '0.0001 ');
  return `${countText(membersWorseOff, 'home')} lost, at most ${most}.`;
}

/** The saving with its baseline, the bills and the losses. */
export function describeMoney(result: RunResult): string[] {
  const { outcome } = result;
  if (!outcome) return [];

  const { savingsNanoEur, costNanoEur, incentiveNanoEur = '0', basis } = countStores(outcome);
  const direction = savingsNanoEur.startsWith('-') ? 'worse' : 'better';
  const baseline = basis === 'metered' ? 'at grid prices' : 'without a community';

  const bills = `${costNanoEur.startsWith('-') ? 'earned' : 'paid'} ${formatSize(costNanoEur, outcome)}`;
  const incentive =
    incentiveNanoEur === '0' ? '' : `, and got an incentive of ${formatSize(incentiveNanoEur, outcome)}`;

  return [
    `Together they are ${formatSize(savingsNanoEur, outcome)} ${direction} off than ${baseline}.`,
    `They ${bills}${incentive}. ${describeLosses(outcome)}`,
    ...explainSeedLosses(result),
  ];
}
