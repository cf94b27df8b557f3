/** Executes a published run of the Prosumers project again, in integers, and says where the two differ. */
import { SEED_POLICY } from '../../protocol/presets/seed-policy.ts';
import { BPS_ONE, ceilDiv } from '../../protocol/units.ts';
import { differencesOf } from './differences.ts';
import type { Difference, Replay, ReplayHour, ReplayMember, ReplaySettlement } from './interface.ts';
import { matchPairwise } from './pairwise.ts';
import type { GridKind, ParsedRun, ReplayTrade, RunHour, Standing } from './run-file.ts';
import { nextStanding, openingStanding, type ReplayRules, standingOf } from './standing.ts';

/**
 * What the aggregator asks or pays: market x (1 + fee) x penalty, or market x (1 - fee). Rounded to the nearest, a half
 * down, and not in anybody's favour as on the chain: the floats of the published run are to be met within 1.
 */
function gridPrice(kind: GridKind, marketMicroEurPerKwh: number, feeBps: number, penaltyBps: number): number {
  const one = BigInt(BPS_ONE);
  const share = kind === 'GRID_BUY' ? one + BigInt(feeBps) : one - BigInt(feeBps);
  const factor = kind === 'GRID_BUY' ? BigInt(penaltyBps) : one;
  return Number(ceilDiv(2n * BigInt(marketMicroEurPerKwh) * share * factor - one * one, 2n * one * one));
}

/** Energy that members still need (above 0) or have too much of (below 0) once the trades are done. */
function residualsWh(hour: RunHour, trades: readonly ReplayTrade[]): Map<number, number> {
  const residuals = new Map<number, number>();
  for (const { member, side, energyWh } of [...hour.orders].sort((a, b) => a.member - b.member)) {
    residuals.set(member, side === 'sell' ? -energyWh : energyWh);
  }
  for (const { seller, buyer, energyWh } of trades) {
    residuals.set(seller, residuals.get(seller)! + energyWh);
    residuals.set(buyer, residuals.get(buyer)! - energyWh);
  }
  return residuals;
}

function settle(
  hour: RunHour,
  residuals: ReadonlyMap<number, number>,
  standings: ReadonlyMap<number, Standing>,
  rules: ReplayRules,
): ReplaySettlement[] {
  const settlements: ReplaySettlement[] = [];
  for (const [member, residualWh] of residuals) {
    if (residualWh === 0) continue;
    const kind = residualWh > 0 ? 'GRID_BUY' : 'GRID_SELL';
    const penaltyBps = kind === 'GRID_BUY' ? standings.get(member)!.penaltyBps : BPS_ONE;
    const market = hour.marketPriceMicroEurPerKwh;
    settlements.push({
      member,
      kind,
      energyWh: Math.abs(residualWh),
      priceMicroEurPerKwh: gridPrice(kind, market, rules.aggregatorFeeBps, penaltyBps),
      penalty: penaltyBps / BPS_ONE,
    });
  }
  return settlements;
}

/** Who traded with members and who bought from the grid becomes counters and factors. */
function regulateHour(
  standings: Map<number, Standing>,
  trades: readonly ReplayTrade[],
  settlements: readonly ReplaySettlement[],
  rules: ReplayRules,
): void {
  const traders = new Set(trades.flatMap(({ seller, buyer }) => [seller, buyer]));
  const buyers = new Set(settlements.filter(({ kind }) => kind === 'GRID_BUY').map(({ member }) => member));
  for (const [member, before] of standings) {
    const activity = { tradedWithMember: traders.has(member), boughtFromAggregator: buyers.has(member) };
    standings.set(member, nextStanding(before, activity, rules));
  }
}

function membersAfter(standings: ReadonlyMap<number, Standing>): ReplayMember[] {
  return [...standings]
    .sort(([a], [b]) => a - b)
    .map(([member, { p2pHours, gridBuyHours, bonusBps, penaltyBps }]) => ({
      member,
      p2pHoursAfter: p2pHours,
      gridBuyHoursAfter: gridBuyHours,
      bonusAfter: bonusBps / BPS_ONE,
      penaltyAfter: penaltyBps / BPS_ONE,
    }));
}

/** Whether a run begins with its community: at hour 0, where most members have no earlier activity behind them. */
function isFirstDay({ hours: [first] }: ParsedRun, rules: ReplayRules): boolean {
  if (first?.hour !== 0) return false;
  const old = first.orders.filter((order) => {
    const { p2pHours, gridBuyHours } = openingStanding(first, order, rules);
    return p2pHours + gridBuyHours > 0;
  });
  return 2 * old.length <= first.orders.length;
}

/**
 * Replays the run from its orders and market prices alone; what the file says came of them is only compared. On the first
 * day of a community counters begin with 0; in any other run, a member's counters before its first hour follow from that
 * hour (`openingStanding`). Members without a row in an hour keep their counters.
 */
export function replayHours(run: ParsedRun, rules: ReplayRules = SEED_POLICY): Replay {
  const isWhole = isFirstDay(run, rules);
  const standings = new Map<number, Standing>();
  const hours: ReplayHour[] = [];
  const differences: Difference[] = [];
  for (const hour of run.hours) {
    for (const order of hour.orders) {
      if (standings.has(order.member)) continue;
      standings.set(order.member, isWhole ? standingOf(0, 0, rules) : openingStanding(hour, order, rules));
    }
    const trades = matchPairwise(hour.orders);
    const settlements = settle(hour, residualsWh(hour, trades), standings, rules);
    regulateHour(standings, trades, settlements, rules);
    const replayed = { hour: hour.hour, trades, settlements, members: membersAfter(standings) };
    hours.push(replayed);
    differences.push(...differencesOf(hour, replayed));
  }
  return { hours, differences };
}
