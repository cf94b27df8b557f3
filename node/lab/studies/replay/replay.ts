/** Replays a published run of the Prosumers project in integer arithmetic, and reports the differences. */
import { SEED_POLICY } from '../../../chain/protocol/presets/seed-policy.ts';
import { BPS_ONE, ceilDiv } from '../../../chain/protocol/units.ts';
import { differencesOf } from './differences.ts';
import type { Difference, Replay, ReplayHour, ReplayMember, ReplaySettlement } from './interface.ts';
import { matchPairwise } from './pairwise.ts';
import type { GridKind, ParsedRun, ReplayTrade, RunHour, Standing } from './run-file.ts';
import { nextStanding, openingStanding, publishStanding, type ReplayRules, standingOf } from './standing.ts';

/**
 * The aggregator's price: market x (1 + fee) x penalty, or market x (1 - fee). Rounds to nearest, halves down, instead
 * of in one party's favour as on the chain, to match the published floats within 1.
 */
function gridPrice(kind: GridKind, marketMicroEurPerKwh: number, feeBps: number, penaltyBps: number): number {
  const one = BigInt(BPS_ONE);
  const share = kind === 'GRID_BUY' ? one + BigInt(feeBps) : one - BigInt(feeBps);
  const factor = kind === 'GRID_BUY' ? BigInt(penaltyBps) : one;
  return Number(ceilDiv(2n * BigInt(marketMicroEurPerKwh) * share * factor - one * one, 2n * one * one));
}

/** Each member's deficit (positive) or surplus (negative) after the trades. */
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

/** Updates counters and factors from the hour's trades and grid purchases. */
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
    .map(([member, standing]) => ({ member, ...publishStanding(standing) }));
}

/** Whether the run starts on the community's first day: at hour 0, with no earlier activity for most members. */
function isFirstDay({ hours: [first] }: ParsedRun, rules: ReplayRules): boolean {
  if (first?.hour !== 0) return false;
  const old = first.orders.filter((order) => {
    const { p2pHours, gridBuyHours } = openingStanding(first, order, rules);
    return p2pHours + gridBuyHours > 0;
  });
  return 2 * old.length <= first.orders.length;
}

/**
 * Replays the run from its orders and market prices; the file's results are used only for comparison. On a community's
 * first day counters start at 0; otherwise a member's opening counters are derived from its first hour
 * (`openingStanding`). Members without a row in an hour keep their counters.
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
