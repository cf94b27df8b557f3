/** What a run meant for its homes, in plain sentences that fit the closing summary's lines. */

import { usesSeedLabels } from '../../home/analytics/kpi/seed-labels.ts';
import { calendarText } from '../../platform/time/local-time.ts';
import { countText } from '../../platform/util/text.ts';
import { DAY_MS, HOUR_MS } from '../../platform/util/time.ts';
import type { Summary, TierSummary } from './chain/summary.ts';
import { kwhText, smallAmountText } from './format.ts';
import type { RunOutcome } from './outcome.ts';

export interface RunResult
  extends Pick<
    Summary,
    'preset' | 'seed' | 'overview' | 'figures' | 'regulator' | 'controller' | 'feeder' | 'gridUse' | 'ledger'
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
  const without = `without penalties and bonuses, members ${rest < 0n ? 'lost' : 'saved'} ${formatSize(String(rest), outcome)}`;
  return [`${cause} ${rest >= 0n ? 'cause' : 'add to'} the losses; ${without}.`];
}

/** Such as "24 steps from 2025-08-15, after 1 warm-up day". */
export function periodText({
  steps,
  date,
  warmUpDays,
}: Pick<Summary, 'steps' | 'date' | 'warmUpDays'>): string {
  const warmUp = warmUpDays === 0 ? '' : `, after ${countText(warmUpDays, 'warm-up day')}`;
  return `${countText(steps, 'step')}${date ? ` from ${date}` : ''}${warmUp}`;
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
  const start = calendarText(fromMs, outcome.locale.timeZone);
  return `${countText(outcome.members, 'home')} traded for ${formatDuration(untilMs - fromMs)}, from ${start} (seed ${seed}).`;
}

/** A home's balance has six counters, each rounded down to a Wh. Over any number of steps, that leaves at most this gap. */
const ROUNDING_WH_PER_HOME = 4;

/** Rounds as `formatKwh` does. */
const roundWh = (wh: number): number => Math.round(1000 * Number(formatKwh(wh)));

type Balance = Record<`${'pv' | 'import' | 'load' | 'export' | 'netCharged' | 'shared'}Wh`, number> & {
  levelChangeWh: number | undefined;
};

/** Divides what the batteries took, as it is printed, into their change of level and their losses. */
function describeBatteries(
  takenWh: number,
  { netChargedWh, levelChangeWh }: Balance,
  slackWh: number,
): string[] {
  if (netChargedWh === 0 && !levelChangeWh) return [];

  // Inexact readings can make the level rise by more than the batteries seem to have taken.
  if (levelChangeWh === undefined || levelChangeWh - netChargedWh > slackWh) {
    if (takenWh === 0) return [];
    return takenWh > 0
      ? [`Another ${formatKwh(takenWh)} kWh was stored or lost in batteries.`]
      : [`Batteries gave ${formatKwh(-takenWh)} kWh more than they took.`];
  }

  // The losses absorb the rounding, unless that would make them negative.
  const changeWh = Math.min(roundWh(levelChangeWh), takenWh);
  const change =
    changeWh === 0
      ? 'ended as they began'
      : `${changeWh > 0 ? 'rose' : 'fell'} by ${formatKwh(Math.abs(changeWh))} kWh`;
  return [`Battery levels ${change}, and battery losses were ${formatKwh(takenWh - changeWh)}.`];
}

/** States the sources, the uses and what the batteries took, which add up as they are printed. */
function describeBalance(flows: Balance, homes: number): string[] {
  const { pvWh, importWh, loadWh, exportWh, netChargedWh, sharedWh } = flows;
  const slackWh = homes * ROUNDING_WH_PER_HOME;

  // The batteries' figure absorbs the rounding of the others, but never a real gap.
  const excessWh = pvWh + importWh - loadWh - exportWh - netChargedWh;
  const gapWh = Math.abs(excessWh) <= slackWh ? 0 : roundWh(excessWh);
  const takenWh = roundWh(pvWh) + roundWh(importWh) - roundWh(loadWh) - roundWh(exportWh) - gapWh;
  const gap = `Inexact readings or expelled homes leave a gap of ${formatKwh(Math.abs(gapWh))} kWh.`;

  return [
    `Their panels made ${formatKwh(pvWh)} kWh, and the grid gave ${formatKwh(importWh)}.`,
    `They used ${formatKwh(loadWh)} and exported ${formatKwh(exportWh)}. They shared ${formatKwh(sharedWh)}.`,
    ...describeBatteries(takenWh, flows, slackWh),
    ...(gapWh === 0 ? [] : [gap]),
  ];
}

export function describeEnergy({ overview, figures, outcome }: RunResult): string[] {
  if (!overview || !figures) return [];

  const {
    loadWh,
    pvWh,
    netChargedWh,
    gridExportWh: exportWh,
    batteryLevelChangeWh: levelChangeWh,
  } = overview;
  const sharedWh = figures.sharedWh!;
  const importWh = figures.gridImportWh!;
  const metered = [
    `They got ${formatKwh(sharedWh)} kWh from each other, and ${formatKwh(importWh)} from the grid.`,
    ...(exportWh === null ? [] : [`They exported ${formatKwh(exportWh)}.`]),
  ];
  if (loadWh === null || pvWh === null) return metered;

  if (netChargedWh === null || exportWh === null)
    return [`They used ${formatKwh(loadWh)} kWh, and their panels made ${formatKwh(pvWh)}.`, ...metered];

  const flows = { pvWh, importWh, loadWh, exportWh, netChargedWh, sharedWh, levelChangeWh };
  return describeBalance(flows, outcome?.members ?? 0);
}

type Traded = Pick<TierSummary, 'trades' | 'energyWh'>;

/** The trades between homes. The Prosumers project's rules have only one kind. */
export function describeTrades(preset: string, { P2P, AUCTION }: { P2P?: Traded; AUCTION: Traded }): string {
  const trades = (P2P?.trades ?? 0) + AUCTION.trades;
  if (trades === 0) return 'None between homes.';

  const agreed = `${countText(trades, 'trade')} made in advance`;
  const total = `${formatKwh((P2P?.energyWh ?? 0) + AUCTION.energyWh)} kWh`;
  if (usesSeedLabels(preset)) return `${agreed}: ${total} between homes.`;
  if (!P2P?.trades) return `${agreed}: ${total} by auction.`;
  return `${agreed}: ${formatKwh(P2P.energyWh)} kWh negotiated, ${formatKwh(AUCTION.energyWh)} by auction.`;
}

/** An amount without its sign. */
const formatSize = (nanoEur: string, { locale }: RunOutcome): string =>
  `${smallAmountText(nanoEur.replace('-', ''))} ${locale.currency}`;

function describeLosses(outcome: RunOutcome): string {
  const { membersWorseOff, leastSavingNanoEur } = countStores(outcome);
  if (membersWorseOff === 0)
    return leastSavingNanoEur.startsWith('-') ? 'No home is clearly worse off.' : 'No home is worse off.';

  // A loss that rounds to nothing still has an upper bound.
  const most = formatSize(leastSavingNanoEur, outcome).replace(/^0\.00 /, '0.0001 ');
  const verb = membersWorseOff === 1 ? 'is' : 'are';
  return `${countText(membersWorseOff, 'home')} ${verb} up to ${most} worse off.`;
}

/** The saving with its baseline, the bills and the losses. */
export function describeMoney(result: RunResult): string[] {
  const { outcome, ledger } = result;
  if (!outcome) return [];

  const { savingsNanoEur, costNanoEur, incentiveNanoEur, basis } = countStores(outcome);
  const direction = savingsNanoEur.startsWith('-') ? 'worse' : 'better';
  const baseline = basis === 'metered' ? 'at grid prices' : 'alone';
  const opening = outcome.withUnusedEnergy ? 'Counting stored energy,' : 'Together';

  // Only the ledger's amount is a bill.
  const [name, total] = ledger ? ['bills', ledger.billsNanoEur] : ['costs', costNanoEur];
  const bills = `${total.startsWith('-') ? 'They earned' : `Their ${name} total`} ${formatSize(total, outcome)}`;
  const incentive =
    incentiveNanoEur === '0' ? '' : `, and they got an incentive of ${formatSize(incentiveNanoEur, outcome)}`;

  return [
    `${opening} they are ${formatSize(savingsNanoEur, outcome)} ${direction} off than ${baseline}.`,
    `${bills}${incentive}. ${describeLosses(outcome)}`,
    ...explainSeedLosses(result),
  ];
}
