/**
 * The walk-through's bills, calculated from meter values, agreed trades and the guide's tariff by the rules of
 * docs/protocol.md, section 11. Imports no product code. Covers the first week of a community without a policy.
 *
 * Energy is in Wh and prices are in millionths of a euro per kWh, so amounts are whole billionths of a euro.
 */
export interface Energy {
  importWh: number;
  exportWh: number;
}

export interface Household {
  member: string;
  fromStep: number;
  untilStep: number;
  /** Metered energy in a step. */
  energy(step: number): Energy;
  /** The steps for which a reading reached a block in time. */
  reportedSteps: ReadonlySet<number>;
}

interface AgreedTrade {
  /** `P2P` for a contract; otherwise an auction trade. */
  kind: string;
  step: number;
  seller: string;
  buyer: string;
  energyWh: number;
  priceMicroEurPerKwh: number;
}

/** One member's step. Amounts in the member's favour are positive. */
export interface Entry extends Energy {
  member: string;
  step: number;
  metering: 'exact' | 'estimated' | 'late';
  refundedWh: number;
  /** Bought from and sold to the supplier, once netting has been deducted. */
  needWh: number;
  spareWh: number;
  boughtWh: number;
  soldWh: number;
  nettedWh: number;
  buyPrice: number;
  /** By statement line, named `CSV column: item`. */
  amounts: Map<string, number>;
}

/** Midnight of 31 October 2027 in Dublin, still in summer time. */
export const stepStartMs = (step: number): number => Date.parse('2027-10-30T23:00:00Z') + step * 3_600_000;
export const sum = (values: Iterable<number>): number => [...values].reduce((a, b) => a + b, 0);

const withVat = (price: number) => (price * 109) / 100;
const FEED_IN = 100_000;
const SHARING_CHARGE = withVat(30_000);

function supplierPrice(step: number): number {
  const time = new Date(stepStartMs(step)).toLocaleTimeString('en-GB', { timeZone: 'Europe/Dublin' });
  return withVat((time >= '08' && time < '23' ? 260_000 : 120_000) + 60_000);
}

const poolPrice = (step: number) => Math.floor((supplierPrice(step) - SHARING_CHARGE + FEED_IN) / 2);
const positive = (value: number) => Math.max(0, value);
const netImport = ({ importWh, exportWh }: Energy) => importWh - exportWh;

function book({ amounts }: Entry, item: string, amount: number): void {
  if (amount !== 0) amounts.set(item, (amounts.get(item) ?? 0) + amount);
}

/**
 * Opens a member's entry with its metered energy. A step without a reading repeats the largest import at that hour;
 * the next reading refunds and replaces it.
 */
function meter({ member, energy, reportedSteps }: Household, step: number, earlier: Entry[]): Entry {
  const entry: Entry = {
    member,
    step,
    metering: 'exact',
    buyPrice: supplierPrice(step),
    amounts: new Map(),
    refundedWh: 0,
    needWh: 0,
    spareWh: 0,
    boughtWh: 0,
    soldWh: 0,
    nettedWh: 0,
    ...energy(step),
  };
  if (!reportedSteps.has(step)) {
    const sameHour = earlier.filter((past) => past.metering === 'exact' && (step - past.step) % 24 === 0);
    const importWh = Math.max(0, ...sameHour.map((past) => past.importWh));
    return { ...entry, metering: 'estimated', importWh, exportWh: 0 };
  }
  let refundPrice = 0;
  for (const missed of earlier.slice(earlier.findLastIndex((past) => past.metering !== 'estimated') + 1)) {
    entry.metering = 'late';
    entry.importWh += energy(missed.step).importWh;
    entry.exportWh += energy(missed.step).exportWh;
    entry.buyPrice = Math.max(entry.buyPrice, missed.buyPrice);
    const paid = entry.refundedWh * refundPrice + missed.importWh * missed.buyPrice;
    entry.refundedWh += missed.importWh;
    if (paid > 0) refundPrice = Math.floor(paid / entry.refundedWh);
  }
  book(entry, 'corrections: refund', entry.refundedWh * refundPrice);
  return entry;
}

function trade(entry: Entry, trades: AgreedTrade[]): void {
  for (const { kind, buyer, seller, energyWh, priceMicroEurPerKwh } of trades) {
    const venue = kind === 'P2P' ? 'contract' : 'auction';
    if (buyer === entry.member) {
      entry.boughtWh += energyWh;
      book(entry, `purchases: ${venue}`, -energyWh * priceMicroEurPerKwh);
    }
    if (seller === entry.member) {
      entry.soldWh += energyWh;
      book(entry, `sales: ${venue}`, energyWh * priceMicroEurPerKwh);
    }
  }
  const needWh = entry.importWh + entry.soldWh;
  const spareWh = entry.exportWh + entry.boughtWh;
  const offsetWh = entry.metering === 'exact' ? Math.min(needWh, spareWh) : 0;
  entry.needWh = needWh - offsetWh;
  entry.spareWh = spareWh - offsetWh;
}

/** Serves claims in proportion from what is available; leftover Wh go to the largest remainders. */
function serve(claims: number[], availableWh: number): number[] {
  const claimedWh = sum(claims);
  if (claimedWh <= availableWh) return claims;
  const shares = claims.map((claim) => ({
    wh: Math.floor((availableWh * claim) / claimedWh),
    remainder: (availableWh * claim) % claimedWh,
  }));
  const leftoverWh = availableWh - sum(shares.map(({ wh }) => wh));
  for (const share of shares.toSorted((a, b) => b.remainder - a.remainder).slice(0, leftoverWh)) share.wh++;
  return shares.map(({ wh }) => wh);
}

function net(exact: Entry[]): void {
  const needs = exact.map(({ needWh }) => needWh);
  const surpluses = exact.map(({ spareWh }) => spareWh);
  const bought = serve(needs, sum(surpluses));
  const sold = serve(surpluses, sum(needs));
  for (const [n, entry] of exact.entries()) {
    entry.needWh -= bought[n]!;
    entry.spareWh -= sold[n]!;
    entry.nettedWh = bought[n]! + sold[n]!;
    book(entry, 'purchases: netting', -bought[n]! * poolPrice(entry.step));
    book(entry, 'sales: netting', sold[n]! * poolPrice(entry.step));
  }
}

/** Imports that the supplier did not bill are charged, up to what the members exported. */
function charge(exact: Entry[]): void {
  const imports = exact.map((entry) => positive(netImport(entry) - entry.needWh));
  const charged = serve(imports, sum(exact.map((entry) => positive(-netImport(entry)))));
  for (const [n, entry] of exact.entries()) book(entry, 'charges: sharing', -charged[n]! * SHARING_CHARGE);
}

/** A step's saving against buying and selling the same energy at the supplier's prices. */
function saving(entry: Entry): number {
  const wh = netImport(entry);
  return entry.metering === 'exact'
    ? sum(entry.amounts.values()) + wh * (wh > 0 ? entry.buyPrice : FEED_IN)
    : 0;
}

/** A seller's claim for energy that it had sold at no more than the pool price and did not export. */
function sellerLoss(seller: Entry, { energyWh, priceMicroEurPerKwh, step }: AgreedTrade): number {
  const shortWh = netImport(seller) + seller.soldWh - seller.boughtWh;
  if (shortWh <= 0 || priceMicroEurPerKwh > poolPrice(step)) return 0;
  const exportedWh = Math.min(positive(-netImport(seller)), seller.soldWh);
  const price = Math.ceil((seller.nettedWh * poolPrice(step) + seller.needWh * seller.buyPrice) / shortWh);
  return (energyWh - Math.floor((energyWh * exportedWh) / seller.soldWh)) * (price - poolPrice(step));
}

/** A buyer's claim for energy that it had bought at no less than the pool price and did not import. */
function buyerLoss(buyer: Entry, { energyWh, priceMicroEurPerKwh, step }: AgreedTrade): number {
  const excessWh = buyer.boughtWh - buyer.soldWh - netImport(buyer);
  if (excessWh <= 0 || priceMicroEurPerKwh < poolPrice(step)) return 0;
  const importedWh = Math.min(positive(netImport(buyer)), buyer.boughtWh);
  const price = Math.floor((buyer.nettedWh * poolPrice(step) + buyer.spareWh * FEED_IN) / excessWh);
  return (energyWh - Math.floor((energyWh * importedWh) / buyer.boughtWh)) * (poolPrice(step) - price);
}

/** A member that is worse off so far recovers its loss on a trade from the other party's saving. */
function relieve(exact: Entry[], trades: AgreedTrade[], history: (member: string) => Entry[]): void {
  const saved = ({ member }: Entry) => sum(history(member).map(saving));
  const claim = (claimant: Entry, payer: Entry, loss: number) => {
    const amount = positive(Math.min(loss, -saved(claimant), saved(payer)));
    book(claimant, 'rewards: relief', amount);
    book(payer, 'charges: relief', -amount);
  };
  for (const agreed of trades) {
    const seller = exact.find(({ member }) => member === agreed.seller);
    const buyer = exact.find(({ member }) => member === agreed.buyer);
    if (seller === undefined || buyer === undefined) continue;
    claim(seller, buyer, sellerLoss(seller, agreed));
    claim(buyer, seller, buyerLoss(buyer, agreed));
  }
}

/**
 * Settles every step before `untilStep`. `households` are in the order of their member numbers, and `trades` in that
 * of the chain.
 */
export function expectedEntries(households: Household[], trades: AgreedTrade[], untilStep: number): Entry[] {
  const all: Entry[] = [];
  const history = (member: string) => all.filter((entry) => entry.member === member);
  for (let step = 0; step < untilStep; step++) {
    const agreed = trades.filter((row) => row.step === step);
    const entries = households
      .filter((household) => step >= household.fromStep && step < household.untilStep)
      .map((household) => meter(household, step, history(household.member)));
    const exact = entries.filter(({ metering }) => metering === 'exact');
    for (const entry of entries) trade(entry, agreed);
    net(exact);
    charge(exact);
    for (const entry of entries) {
      book(entry, 'purchases: supplier', -entry.needWh * entry.buyPrice);
      book(entry, 'sales: supplier', entry.spareWh * FEED_IN);
    }
    all.push(...entries);
    relieve(exact, agreed, history);
  }
  return all;
}

/** The provisional change of a member's balance. */
export const totalOf = (entries: Entry[]): number =>
  sum(entries.flatMap(({ amounts }) => [...amounts.values()]));

/** Halves round away from zero. */
const rounded = (value: number): number => Math.sign(value) * Math.round(Math.abs(value)) + 0;

/**
 * One day's invoices under `own-suppliers`, in Wh and cents, from the meters and the agreed trades alone: shared energy
 * at the pool price, the price difference of delivered trades, a 31st of the fee, and VAT on what is charged.
 */
export function expectedInvoices(
  households: Omit<Household, 'reportedSteps'>[],
  trades: AgreedTrade[],
  untilStep: number,
) {
  const totals = new Map(
    households.map(({ member }) => [
      member,
      { receivedWh: 0, suppliedWh: 0, received: 0, supplied: 0, trades: 0 },
    ]),
  );
  for (let step = 0; step < untilStep; step++) {
    const present = households.filter(
      (household) => step >= household.fromStep && step < household.untilStep,
    );
    const flows = new Map(present.map(({ member, energy }) => [member, netImport(energy(step))]));
    const imports = [...flows.values()].map(positive);
    const exports = [...flows.values()].map((wh) => positive(-wh));
    const received = serve(imports, sum(exports));
    const supplied = serve(exports, sum(imports));
    for (const [n, { member }] of present.entries()) {
      const own = totals.get(member)!;
      own.receivedWh += received[n]!;
      own.suppliedWh += supplied[n]!;
      own.received += received[n]! * poolPrice(step);
      own.supplied -= supplied[n]! * poolPrice(step);
    }
    const agreed = trades.filter((row) => row.step === step);
    for (const row of agreed) {
      const covered = (side: 'seller' | 'buyer', flowWh: number) => {
        const agreedWh = sum(
          agreed.filter((other) => other[side] === row[side]).map(({ energyWh }) => energyWh),
        );
        return Math.floor((row.energyWh * Math.min(positive(flowWh), agreedWh)) / agreedWh);
      };
      const deliveredWh = Math.min(
        covered('seller', -flows.get(row.seller)!),
        covered('buyer', flows.get(row.buyer)!),
      );
      const difference = deliveredWh * (row.priceMicroEurPerKwh - poolPrice(step));
      totals.get(row.buyer)!.trades += difference;
      totals.get(row.seller)!.trades -= difference;
    }
  }
  return [...totals].map(([member, { receivedWh, suppliedWh, ...amounts }]) => {
    const lines = [...Object.values(amounts).map((amount) => rounded(amount / 1e7)), 10];
    return {
      member,
      receivedWh,
      suppliedWh,
      cents: sum(lines.map((net) => net + rounded((positive(net) * 9) / 100))),
    };
  });
}
export type ExpectedInvoice = ReturnType<typeof expectedInvoices>[number];
