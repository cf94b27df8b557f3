/** Finds the differences between a replayed hour and the published one. */
import { accountName } from '../../../chain/protocol/accounts.ts';
import type { Difference, ReplayHour, ReplayMember, ReplaySettlement } from './interface.ts';
import type { PublishedSettlement, ReplayTrade, RunHour, RunOrder } from './run-file.ts';
import { publishStanding } from './standing.ts';

/** The published run settled floats, the replay whole Wh and a market price in whole microEUR/kWh. */
const ENERGY_TOLERANCE_WH = 5;
const PRICE_TOLERANCE_MICRO_EUR_PER_KWH = 1;

type Finding = Omit<Difference, 'hour'>;

/** Compares exactly, in any order: under the rule a pair trades at most once. */
function tradeDifferences(expected: readonly ReplayTrade[], got: readonly ReplayTrade[]): Finding[] {
  const findings: Finding[] = [];
  const nameOf = ({ seller, buyer }: ReplayTrade) =>
    `trade of seller ${accountName(seller)} and buyer ${accountName(buyer)}`;
  const open = new Map(got.map((trade) => [nameOf(trade), trade]));

  for (const trade of expected) {
    const what = nameOf(trade);
    const match = open.get(what) ?? null;
    open.delete(what);
    const equal =
      match !== null &&
      match.energyWh === trade.energyWh &&
      match.priceMicroEurPerKwh === trade.priceMicroEurPerKwh;
    if (!equal) findings.push({ what, expected: trade, got: match });
  }

  for (const [what, trade] of open) findings.push({ what, expected: null, got: trade });
  return findings;
}

/** A missing settlement counts as 0 Wh, because a residue below the tolerance may appear on only one side. */
function settlementDifferences(
  expected: readonly PublishedSettlement[],
  got: readonly ReplaySettlement[],
): Finding[] {
  const published = new Map(expected.map((line) => [line.member, line]));
  const replayed = new Map(got.map((line) => [line.member, line]));
  const members = new Set([...published.keys(), ...replayed.keys()]);

  return [...members]
    .sort((a, b) => a - b)
    .flatMap((member) => {
      const findings: Finding[] = [];
      const theirs = published.get(member);
      const ours = replayed.get(member);
      const theirMilliWh = (theirs?.energyMilliWh ?? 0) * (theirs?.kind === 'GRID_SELL' ? -1 : 1);
      const ourWh = (ours?.energyWh ?? 0) * (ours?.kind === 'GRID_SELL' ? -1 : 1);

      if (Math.abs(ourWh * 1000 - theirMilliWh) > ENERGY_TOLERANCE_WH * 1000) {
        const what = `grid settlement of ${accountName(member)}: energyWh, a sale below 0`;
        findings.push({ what, expected: theirMilliWh / 1000, got: ourWh });
      }

      if (theirs !== undefined && ours !== undefined && theirs.kind === ours.kind) {
        const expectedPrice = theirs.priceMicroEurPerKwh;
        const price = ours.priceMicroEurPerKwh;
        if (Math.abs(price - expectedPrice) > PRICE_TOLERANCE_MICRO_EUR_PER_KWH) {
          const what = `grid settlement of ${accountName(member)}: priceMicroEurPerKwh`;
          findings.push({ what, expected: expectedPrice, got: price });
        }
      }

      return findings;
    });
}

function standingDifferences(orders: readonly RunOrder[], members: readonly ReplayMember[]): Finding[] {
  const replayed = new Map(members.map((line) => [line.member, line]));
  return orders.flatMap(({ member, after }) => {
    const ours = replayed.get(member)!;
    const published = publishStanding(after);
    return (Object.keys(published) as (keyof typeof published)[])
      .filter((field) => published[field] !== ours[field])
      .map((field) => ({
        what: `${accountName(member)}: ${field}`,
        expected: published[field],
        got: ours[field],
      }));
  });
}

/**
 * Differences of an hour: trades, counters and factors exactly, grid settlements within 5 Wh and 1 microEUR/kWh of the
 * published floats (prices rounded to whole microEUR/kWh first).
 */
export function differencesOf(published: RunHour, replayed: ReplayHour): Difference[] {
  return [
    ...tradeDifferences(published.expectedTrades, replayed.trades),
    ...settlementDifferences(published.gridSettlements, replayed.settlements),
    ...standingDifferences(published.orders, replayed.members),
  ].map((finding) => ({ hour: published.hour, ...finding }));
}
