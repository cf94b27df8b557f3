/**
 * The invariants that every clearing rule must keep. A rule is a function
 *
 *     (book, terms) => { fills }
 *
 * `book` is an order book as columns: row i of every array is one order.
 *   - `count`: rows; `side[i]`: 0 bid, 1 ask; `energyWh[i]`: Wh offered or wanted, at least 1
 *   - `limitMicroEurPerKwh[i]`: the most a bid pays with its network fee, the least an ask takes
 *   - `zone[i]`: neighbourhood, index into the tariff; `rank[i]`: order that breaks ties, distinct
 * `terms` is what the step offers outside the market, in microEUR/kWh.
 *   - `gridBuyMicroEurPerKwh`, `gridSellMicroEurPerKwh`: what the aggregator asks and pays
 *   - `tariff.feeMicroEurPerKwh[zone]`: network fee of one leg; a trade across zones pays the legs of both
 *   - `owner[i]`: member number behind a row
 * `fills` is a list of trades, each with whole numbers:
 *   - `sellerIndex`, `buyerIndex`: rows of the book; `energyWh`: at least 1
 *   - `sellerPriceMicroEurPerKwh`: what the seller gets, at least its limit
 *   - `buyerPriceMicroEurPerKwh`: what the buyer pays, at most its limit
 *   - `networkFeeMicroEurPerKwh`: both legs across zones, 0 inside one
 * Any payment beyond the seller's price and the fee goes to the community fund; it is never negative. The same
 * book and terms must give the same fills. Nothing that is given may be changed.
 */
import type { AuctionTerms, Fill } from '../../../chain/market/clearing/auction.ts';
import { ASK, BID, type Book } from '../../../chain/market/clearing/interface.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import type { FillRule } from './replica.ts';

/** An invariant that a rule violated. */
export interface BrokenInvariant {
  readonly invariant: string;
  readonly detail: string;
}

const NUMBERS = [
  'sellerIndex',
  'buyerIndex',
  'energyWh',
  'sellerPriceMicroEurPerKwh',
  'buyerPriceMicroEurPerKwh',
  'networkFeeMicroEurPerKwh',
] as const satisfies readonly (keyof Fill)[];

function shapeOf(result: unknown): Fill[] | BrokenInvariant {
  const fills = (result as { fills?: unknown } | null | undefined)?.fills;
  if (!Array.isArray(fills)) {
    return { invariant: 'a rule returns { fills: [...] }', detail: `it returned ${typeof result}` };
  }
  for (const [i, fill] of fills.entries()) {
    const odd = NUMBERS.find((name) => !Number.isSafeInteger(fill?.[name]));
    if (odd === undefined) continue;
    return { invariant: 'fills are made of whole numbers', detail: `fill ${i}: ${odd} is ${fill?.[odd]}` };
  }
  return fills as Fill[];
}

function partiesOf(book: Book, fill: Fill): BrokenInvariant | null {
  const { sellerIndex, buyerIndex, energyWh } = fill;
  const isRow = (row: number) => row >= 0 && row < book.count;
  if (!isRow(sellerIndex) || !isRow(buyerIndex)) {
    return {
      invariant: 'a fill names rows of the book',
      detail: `rows ${sellerIndex} and ${buyerIndex} of ${book.count}`,
    };
  }

  if (book.side[sellerIndex] !== ASK || book.side[buyerIndex] !== BID) {
    return {
      invariant: 'asks sell and bids buy',
      detail: `row ${sellerIndex} sells to row ${buyerIndex}`,
    };
  }

  if (energyWh < 1) return { invariant: 'a fill has at least 1 Wh', detail: `it has ${energyWh} Wh` };
  return null;
}

function pricesOf(book: Book, terms: AuctionTerms, fill: Fill): BrokenInvariant | null {
  const { sellerIndex, buyerIndex } = fill;
  const { sellerPriceMicroEurPerKwh: seller, buyerPriceMicroEurPerKwh: buyer } = fill;
  const ask = book.limitMicroEurPerKwh[sellerIndex]!;
  const bid = book.limitMicroEurPerKwh[buyerIndex]!;

  if (seller < ask) {
    return {
      invariant: 'no seller gets less than its limit',
      detail: `row ${sellerIndex} gets ${seller}, asks ${ask}`,
    };
  }
  if (buyer > bid) {
    return {
      invariant: 'no buyer pays more than its limit',
      detail: `row ${buyerIndex} pays ${buyer}, bids ${bid}`,
    };
  }

  const from = book.zone[sellerIndex]!;
  const to = book.zone[buyerIndex]!;
  const fees = terms.tariff.feeMicroEurPerKwh;
  const fee = from === to ? 0 : fees[from]! + fees[to]!;
  if (fill.networkFeeMicroEurPerKwh !== fee) {
    return {
      invariant: 'the network fee is the tariff of both zones',
      detail: `zones ${from} and ${to}: ${fill.networkFeeMicroEurPerKwh} instead of ${fee}`,
    };
  }

  if (buyer < seller + fee) {
    return {
      invariant: 'buyers pay what sellers and the network get',
      detail: `${buyer} paid, ${seller} and a fee of ${fee} due`,
    };
  }
  return null;
}

/** The first invariant that a result violates; null if there is none. */
export function checkFills(book: Book, terms: AuctionTerms, result: unknown): BrokenInvariant | null {
  const fills = shapeOf(result);
  if (!Array.isArray(fills)) return fills;

  const filledWh = new Map<number, number>();
  for (const [i, fill] of fills.entries()) {
    const broken = partiesOf(book, fill) ?? pricesOf(book, terms, fill);
    if (broken !== null) return { ...broken, detail: `fill ${i}: ${broken.detail}` };

    for (const row of [fill.sellerIndex, fill.buyerIndex]) {
      const sumWh = (filledWh.get(row) ?? 0) + fill.energyWh;
      filledWh.set(row, sumWh);
      if (sumWh <= book.energyWh[row]!) continue;
      return {
        invariant: 'no order is filled beyond its energy',
        detail: `fill ${i}: row ${row} comes to ${sumWh} Wh of ${book.energyWh[row]} Wh`,
      };
    }
  }

  return null;
}

function broken(name: string, { invariant, detail }: BrokenInvariant): WattmeshError {
  return new WattmeshError({
    code: 'RULE_INVARIANT',
    message: `the clearing rule ${name} violates "${invariant}": ${detail}`,
    remedy: 'fix the rule; see docs/examples/rule-pay-as-bid.mjs for the interface and invariants',
    details: { rule: name, invariant, detail },
  });
}

/** Wraps a custom rule so that every result is validated. Throws RULE_INVARIANT, RULE_FAILED (the rule threw). */
export function checkedRule(name: string, rule: (book: Book, terms: AuctionTerms) => unknown): FillRule {
  const call = (book: Book, terms: AuctionTerms): unknown => {
    try {
      // The rule gets copies, so that it cannot change the book against which its fills are checked.
      return rule(structuredClone(book), structuredClone(terms));
    } catch (cause) {
      throw new WattmeshError({
        code: 'RULE_FAILED',
        message: `the clearing rule ${name} threw: ${(cause as Error)?.message ?? cause}`,
        remedy: 'fix the rule: it must return fills for every order book, including an empty one',
        details: { rule: name },
        cause,
      });
    }
  };

  return (book, terms) => {
    const result = call(book, terms);
    const first = checkFills(book, terms, result);
    if (first !== null) throw broken(name, first);

    if (JSON.stringify(result) !== JSON.stringify(call(book, terms))) {
      throw broken(name, {
        invariant: 'the same book gives the same fills',
        detail: 'a second call returned different fills',
      });
    }

    return result as { fills: Fill[] };
  };
}
