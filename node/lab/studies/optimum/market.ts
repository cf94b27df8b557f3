/**
 * The cost of the community's flows in a step, as a function and as linear programme rows. In kWh and currency units.
 */
import { addTo, type Entries, type LinearModel, takeFrom } from './linear-model.ts';

/** The members with one supplier: its prices, and the sums of their imports and of their exports. */
export interface SupplierFlows {
  readonly buy: number;
  /** May exceed `buy` at negative wholesale prices. */
  readonly sell: number;
  imports: number;
  exports: number;
}

export interface MarketStep {
  readonly flows: readonly SupplierFlows[];
  /** Per shared kWh. */
  readonly charges: number;
}

/** Matches the lowest feed-in price with the highest purchase price, while the margin is positive. */
export function marketCost({ flows, charges }: MarketStep): number {
  let cost = flows.reduce((sum, { buy, sell, imports, exports }) => sum + buy * imports - sell * exports, 0);

  const bids = flows
    .map(({ buy, imports }) => ({ price: buy, left: imports }))
    .sort((a, b) => a.price - b.price);
  const asks = flows
    .map(({ sell, exports }) => ({ price: sell, left: exports }))
    .sort((a, b) => b.price - a.price);

  while (bids.length > 0 && asks.length > 0) {
    const bid = bids.at(-1)!;
    const ask = asks.at(-1)!;
    const margin = bid.price - ask.price - charges;
    if (margin <= 0) break;

    const shared = Math.min(bid.left, ask.left);
    cost -= shared * margin;
    bid.left -= shared;
    ask.left -= shared;
    (bid.left <= 0 ? bids : asks).pop();
  }

  return cost;
}

/** The cost and the coefficients of one more kWh of import or export at a meter. */
export interface MeterSide {
  readonly cost: number;
  readonly entries: Entries;
}

export interface Meter {
  readonly imports: MeterSide;
  readonly exports: MeterSide;
}

/**
 * Shared energy is the members' imports minus the community's import, so one supplier needs one row: a step costs
 * (buy - charges) x community import - sell x community export + charges x members' imports.
 */
function addCommonMarket(model: LinearModel, flows: SupplierFlows, asked: number, intake: number): Meter {
  const { buy, sell, imports, exports } = flows;
  if (sell > buy) {
    // The cost is concave, so use one price for both: the one that applies when the devices take half of `intake`.
    const price = imports - exports + intake / 2 > 0 ? buy : sell;
    return { imports: { cost: price, entries: [] }, exports: { cost: -price, entries: [] } };
  }

  // The grid supplies or takes the community's net flow, which the devices' own imports and exports change.
  const charges = Math.min(asked, buy - sell);
  const netImport = model.equal(imports - exports);
  model.column(buy - charges, Infinity, addTo(netImport));
  model.column(-sell, Infinity, takeFrom(netImport));

  return {
    imports: { cost: charges, entries: takeFrom(netImport) },
    exports: { cost: 0, entries: addTo(netImport) },
  };
}

/** The members' flows are fixed, so they bound what these members share. */
function addFixedSupplier(model: LinearModel, flows: SupplierFlows, pool: number, charges: number): void {
  const { buy, sell, imports, exports } = flows;
  if (imports > 0) model.column(charges - buy, imports, addTo(pool));
  if (exports > 0) model.column(sell, exports, takeFrom(pool));
}

/** Members receive at most what they import and supply at most what they export, and their devices raise both limits. */
function addControlledSupplier(
  model: LinearModel,
  flows: SupplierFlows,
  pool: number,
  charges: number,
): Meter {
  const { buy, sell, imports, exports } = flows;
  const receivedLimit = model.atMost(imports);
  const suppliedLimit = model.atMost(exports);
  model.column(charges - buy, Infinity, addTo(pool, receivedLimit));
  model.column(sell, Infinity, [...takeFrom(pool), ...addTo(suppliedLimit)]);

  return {
    imports: { cost: buy, entries: takeFrom(receivedLimit) },
    exports: { cost: -sell, entries: takeFrom(suppliedLimit) },
  };
}

/** Returns the meter of each supplier that `isControlled`. `intake` is the devices' maximum total consumption. */
export function addMarket(
  model: LinearModel,
  { flows, charges }: MarketStep,
  isControlled: readonly boolean[],
  intake: number,
): (Meter | null)[] {
  if (flows.length === 1) return [addCommonMarket(model, flows[0]!, charges, intake)];

  // All energy that is received was supplied. A received kWh saves its purchase, and a supplied one loses its sale.
  const pool = model.equal(0);
  return flows.map((own, supplier) => {
    if (isControlled[supplier]) return addControlledSupplier(model, own, pool, charges);

    addFixedSupplier(model, own, pool, charges);
    return null;
  });
}

/** Pays `rate` on the smaller of an hour's imports and exports; returns the coefficients that it adds to every meter. */
export function addIncentive(
  model: LinearModel,
  hour: readonly MarketStep[],
  rate: number,
): Record<keyof Meter, Entries> {
  const flows = hour.flatMap((step) => step.flows);
  const importLimit = model.atMost(flows.reduce((sum, flow) => sum + flow.imports, 0));
  const exportLimit = model.atMost(flows.reduce((sum, flow) => sum + flow.exports, 0));
  model.column(-rate, Infinity, addTo(importLimit, exportLimit));

  return { imports: takeFrom(importLimit), exports: takeFrom(exportLimit) };
}
