/** The clearing rules other than `kda` in the reference model, written from their docstrings, and fill pairing. */
import { type AuctionOrder, clearAuction } from './auction.ts';
import { NO_RULE, SIDE } from './codes.ts';
import { least, quotientDown, sumOf } from './numbers.ts';
import type { StepPrices } from './prices.ts';

/** An order of the book, rows in the order of the step. */
export interface Row extends AuctionOrder {
  readonly account: number;
}

export interface RuleTerms {
  /** Per zone, fee of the leg. */
  readonly fees: readonly bigint[];
  readonly grid: StepPrices;
}

/** Energy of one ask that goes to one bid. */
export interface Match {
  readonly ask: Row;
  readonly bid: Row;
  readonly energyWh: bigint;
  readonly sellerPrice: bigint;
  readonly buyerPrice: bigint;
}

export interface Matching {
  readonly matches: readonly Match[];
  /** Per zone; null where nothing traded. */
  readonly zonePrices: readonly (bigint | null)[];
}

type Rule = (rows: readonly Row[], terms: RuleTerms) => Matching;
type Filled = Map<Row, bigint>;
type Pair = Pick<Match, 'ask' | 'bid' | 'energyWh'>;

const isBid = (row: Row): boolean => row.side === SIDE.bid;

/** Fills paired inside each zone, ascending, then across zones; both sides by ascending rank. */
function pairUp(filled: Filled, zoneCount: number): Pair[] {
  const rests = [...filled].map(([row, restWh]) => ({ row, restWh }));
  rests.sort((a, b) => a.row.rank - b.row.rank);

  const pairs: Pair[] = [];
  const pairGroup = (group: typeof rests): void => {
    for (;;) {
      const ask = group.find(({ row, restWh }) => !isBid(row) && restWh > 0n);
      const bid = group.find(({ row, restWh }) => isBid(row) && restWh > 0n);
      if (ask === undefined || bid === undefined) return;

      const energyWh = least(ask.restWh, bid.restWh);
      ask.restWh -= energyWh;
      bid.restWh -= energyWh;
      pairs.push({ ask: ask.row, bid: bid.row, energyWh });
    }
  };

  for (let zone = 0; zone < zoneCount; zone++) pairGroup(rests.filter(({ row }) => row.zone === zone));
  pairGroup(rests);
  return pairs;
}

/** Divides a total among rows pro rata by energy: floors, then single Wh by largest remainder, ties by row order. */
function shareOut(rows: readonly Row[], totalWh: bigint): Filled {
  const offeredWh = sumOf(rows.map((row) => row.energyWh));
  const shares = rows.map((row) => ({
    row,
    wh: (row.energyWh * totalWh) / offeredWh,
    remainder: (row.energyWh * totalWh) % offeredWh,
  }));
  shares.sort((a, b) => Number(b.remainder - a.remainder));
  const missingWh = totalWh - sumOf(shares.map((share) => share.wh));
  return new Map(shares.map((share, i) => [share.row, share.wh + (BigInt(i) < missingWh ? 1n : 0n)]));
}

const byRank = (a: Row, b: Row): number => a.rank - b.rank;

/** Fills the shorter side and rations the longer; `first` breaks ties. */
function fillShorter(bids: readonly Row[], asks: readonly Row[], first = byRank): Filled {
  const energyOf = (rows: readonly Row[]) => sumOf(rows.map((row) => row.energyWh));
  const totalWh = least(energyOf(bids), energyOf(asks));
  if (totalWh === 0n) return new Map();
  return new Map([bids, asks].flatMap((rows) => [...shareOut([...rows].sort(first), totalWh)]));
}

/** Zone prices as the energy-weighted mean of buyers' and sellers' prices, rounded down. */
function withMeans(matches: readonly Match[], zoneCount: number): Matching {
  const zonePrices = Array.from({ length: zoneCount }, (_, zone) => {
    const parts = matches.flatMap(({ ask, bid, energyWh, sellerPrice, buyerPrice }) => [
      ...(ask.zone === zone ? [{ energyWh, price: sellerPrice }] : []),
      ...(bid.zone === zone ? [{ energyWh, price: buyerPrice }] : []),
    ]);
    const energyWh = sumOf(parts.map((part) => part.energyWh));
    const value = sumOf(parts.map((part) => part.energyWh * part.price));
    return energyWh === 0n ? null : quotientDown(value, energyWh);
  });
  return { matches, zonePrices };
}

const kda: Rule = (rows, { fees }) => {
  const outcome = clearAuction(rows, fees);
  const { zonePriceMicroEurPerKwh: zonePrices } = outcome;
  const filled = new Map(rows.map((row, i) => [row, outcome.filledWh[i]!]));
  const matches = pairUp(filled, fees.length).map((pair) => ({
    ...pair,
    sellerPrice: zonePrices[pair.ask.zone]!,
    buyerPrice: zonePrices[pair.bid.zone]!,
  }));
  return { matches, zonePrices };
};

/** Matches best bid and best ask at their midpoint, ties by row; cross-zone leg fees must fit both limits. */
const pairwiseMidpoint: Rule = (rows, { fees }) => {
  const rest = new Map(rows.map((row) => [row, row.energyWh]));
  const byLimit = (side: number, sign: bigint) =>
    rows
      .map((row, place) => ({ row, place }))
      .filter(({ row }) => row.side === side)
      .sort((a, b) => {
        const difference = sign * (a.row.limitMicroEurPerKwh - b.row.limitMicroEurPerKwh);
        return difference === 0n ? a.place - b.place : Number(difference);
      })
      .map(({ row }) => row);

  const matches: Match[] = [];
  for (const bid of byLimit(0, -1n)) {
    for (const ask of byLimit(1, 1n)) {
      const energyWh = least(rest.get(bid)!, rest.get(ask)!);
      const price = quotientDown(bid.limitMicroEurPerKwh + ask.limitMicroEurPerKwh, 2n);
      const buyerPrice = bid.zone === ask.zone ? price : price + fees[bid.zone]!;
      const sellerPrice = bid.zone === ask.zone ? price : price - fees[ask.zone]!;
      const borne = buyerPrice <= bid.limitMicroEurPerKwh && sellerPrice >= ask.limitMicroEurPerKwh;
      if (energyWh === 0n || bid.limitMicroEurPerKwh < ask.limitMicroEurPerKwh || !borne) continue;

      rest.set(bid, rest.get(bid)! - energyWh);
      rest.set(ask, rest.get(ask)! - energyWh);
      matches.push({ ask, bid, energyWh, sellerPrice, buyerPrice });
    }
  }

  return withMeans(matches, fees.length);
};

/** The order that contains the given Wh, counted from 1. */
function holderOf(sorted: readonly Row[], wh: bigint): number {
  let before = 0n;
  return sorted.findIndex((row) => {
    before += row.energyWh;
    return before >= wh;
  });
}

/** At the hub, the marginal bid and ask set the prices and drop out, with their accounts' orders on that side. */
const tradeReduction: Rule = (rows, { fees }) => {
  const oneZone = rows.every((row) => row.zone === rows[0]!.zone);
  const leg = (row: Row) => (oneZone ? 0n : fees[row.zone]!);
  const atHub = (row: Row) => row.limitMicroEurPerKwh + (isBid(row) ? -leg(row) : leg(row));

  const best = (side: number) =>
    rows
      .filter((row) => row.side === side)
      .sort((a, b) => {
        const better = side === SIDE.bid ? atHub(b) - atHub(a) : atHub(a) - atHub(b);
        return better === 0n ? a.rank - b.rank : Number(better);
      });

  const bids = best(SIDE.bid);
  const asks = best(SIDE.ask);
  const ends = [bids, asks].flatMap((side) =>
    side.map((_, i) => sumOf(side.slice(0, i + 1).map((row) => row.energyWh))),
  );
  const margins = ends.flatMap((wh) => {
    const bid = holderOf(bids, wh);
    const ask = holderOf(asks, wh);
    return bid >= 0 && ask >= 0 && atHub(bids[bid]!) >= atHub(asks[ask]!) ? [{ wh, bid, ask }] : [];
  });
  const margin = margins.find(({ wh }) => margins.every((other) => other.wh <= wh));
  if (margin === undefined) return withMeans([], fees.length);

  const droppedBid = bids[margin.bid]!;
  const droppedAsk = asks[margin.ask]!;
  const buyers = bids.slice(0, margin.bid).filter((row) => row.account !== droppedBid.account);
  const sellers = asks.slice(0, margin.ask).filter((row) => row.account !== droppedAsk.account);

  const matches = pairUp(fillShorter(buyers, sellers), fees.length).map((pair) => ({
    ...pair,
    sellerPrice: atHub(droppedAsk) - leg(pair.ask),
    buyerPrice: atHub(droppedBid) + leg(pair.bid),
  }));
  return withMeans(matches, fees.length);
};

/** One posted price: matches all who accept it within each zone, then the remainder across zones with leg fees. */
const midMarketRate: Rule = (rows, { fees, grid }) => {
  const price = quotientDown(grid.buy + grid.sell, 2n);
  const accepts = (row: Row, leg: bigint) =>
    isBid(row) ? row.limitMicroEurPerKwh >= price + leg : row.limitMicroEurPerKwh <= price - leg;
  const crosses = (row: Row) => accepts(row, fees[row.zone]!);

  const atHome = (a: Row, b: Row): number => {
    if (crosses(a) !== crosses(b)) return crosses(a) ? -1 : 1;
    return Number(b.energyWh - a.energyWh) || byRank(a, b);
  };

  const home: Filled = new Map();
  for (const zone of fees.keys()) {
    const here = rows.filter((row) => row.zone === zone && accepts(row, 0n));
    const filled = fillShorter(
      here.filter((row) => isBid(row)),
      here.filter((row) => !isBid(row)),
      atHome,
    );
    for (const [row, wh] of filled) home.set(row, wh);
  }

  const rests = rows.map((row) => ({
    row,
    left: { ...row, energyWh: row.energyWh - (home.get(row) ?? 0n) },
  }));
  const willing = rests.filter(({ row, left }) => left.energyWh > 0n && crosses(row));
  const across = fillShorter(
    willing.filter(({ row }) => isBid(row)).map(({ left }) => left),
    willing.filter(({ row }) => !isBid(row)).map(({ left }) => left),
  );

  const pairs = [...pairUp(home, fees.length), ...pairUp(across, fees.length)];
  const matches = pairs.map((pair) => {
    const isAcross = pair.ask.zone !== pair.bid.zone;
    return {
      ...pair,
      sellerPrice: isAcross ? price - fees[pair.ask.zone]! : price,
      buyerPrice: isAcross ? price + fees[pair.bid.zone]! : price,
    };
  });

  return withMeans(matches, fees.length);
};

const RULES: readonly Rule[] = [kda, pairwiseMidpoint, tradeReduction, midMarketRate];
const MID_MARKET_RATE = 3;

/** Clears a book by the genesis's rule, or at the posted rate if a side has too few members. */
export function matchBook(
  rows: readonly Row[],
  terms: RuleTerms,
  choice: { clearingRule: number; thinMarketMembers: number },
): Matching & { rule: number } {
  const membersOf = (side: number) =>
    new Set(rows.filter((row) => row.side === side).map((row) => row.account)).size;
  const thin = Math.min(membersOf(SIDE.bid), membersOf(SIDE.ask)) < choice.thinMarketMembers;
  const matching = RULES[thin ? MID_MARKET_RATE : choice.clearingRule]!(rows, terms);
  return { ...matching, rule: thin ? NO_RULE : choice.clearingRule };
}
