/** Settlement of a delivered step in the reference model: docs/protocol.md, section 11. */
import { AGGREGATOR, FUND, NETWORK_OPERATOR } from '../../protocol/accounts.ts';
import { type Metered, readMeter, rememberUsage } from './metering.ts';
import { pay } from './money.ts';
import { greatest, least, quotientDown, sumOf } from './numbers.ts';
import { type Audited, audit } from './objectives.ts';
import { predict } from './prediction.ts';
import { penalisedPrice, type StepPrices, stepPrices } from './prices.ts';
import { bookOf, emptyBook, type Progress, withAccount, withBook } from './state.ts';

const GRID_BUY = 2;
const GRID_SELL = 3;

interface GridTrade {
  readonly kind: number;
  readonly member: number;
  readonly energyWh: bigint;
  readonly price: bigint;
  /** Per kWh, to the fund. */
  readonly surcharge: bigint;
}

/** A member's settled step. */
interface Settled extends Audited {
  readonly correctedWh: bigint;
  readonly paidNanoEur: bigint;
}

function tradeWithAggregator(progress: Progress, step: number, trade: GridTrade): Progress {
  const { kind, member, energyWh, price } = trade;
  const book = bookOf(progress.state, step);
  const [seller, buyer] = kind === GRID_BUY ? [AGGREGATOR, member] : [member, AGGREGATOR];
  const penaltyNanoEur = energyWh * trade.surcharge;
  const paid = pay(progress.state, buyer, seller, energyWh * price);
  const fined = pay(paid, buyer, FUND, penaltyNanoEur);
  const receipt = {
    step,
    sequence: book.trades,
    kind,
    seller,
    buyer,
    energyWh: Number(energyWh),
    priceMicroEurPerKwh: Number(price),
    feeNanoEur: 0n,
    sellerBonusNanoEur: 0n,
    buyerBonusNanoEur: 0n,
    penaltyNanoEur,
    marketTimeMs: progress.clockMs,
  };
  return {
    ...progress,
    state: withBook(fined, { ...book, trades: book.trades + 1 }),
    receipts: { ...progress.receipts, trades: [...progress.receipts.trades, receipt] },
  };
}

/** What the member delivered beside its agreements, and what earlier substitutions took too much. */
function gridTrades(
  progress: Progress,
  member: number,
  { prices, correctedWh }: Metered,
  grid: { gridBoughtWh: bigint; gridSoldWh: bigint },
): GridTrade[] {
  const trades: GridTrade[] = [];
  if (grid.gridSoldWh > 0n) {
    trades.push({ kind: GRID_SELL, member, energyWh: grid.gridSoldWh, price: prices.sell, surcharge: 0n });
  }
  if (grid.gridBoughtWh > 0n) {
    const { penaltyBps } = progress.state.accounts[member]!;
    const surcharge = penalisedPrice(prices.buy, penaltyBps) - prices.buy;
    trades.push({ kind: GRID_BUY, member, energyWh: grid.gridBoughtWh, price: prices.buy, surcharge });
  }
  if (correctedWh > 0n) {
    trades.push({ kind: GRID_SELL, member, energyWh: correctedWh, price: prices.refund, surcharge: 0n });
  }
  return trades;
}

/** Import beyond purchases, and sales beyond export, come from the aggregator; the opposites go to it. */
function gridEnergies({ importWh, exportWh, metering }: Metered, boughtWh: bigint, soldWh: bigint) {
  const needWh = greatest(0n, importWh - boughtWh) + greatest(0n, soldWh - exportWh);
  const spareWh = greatest(0n, exportWh - soldWh) + greatest(0n, boughtWh - importWh);
  // Within one step the two cancel.
  const cancelledWh = metering === 'catch-up' ? 0n : least(needWh, spareWh);
  return { gridBoughtWh: needWh - cancelledWh, gridSoldWh: spareWh - cancelledWh };
}

function settleMember(
  begun: Progress,
  step: number,
  given: { member: number; now: StepPrices },
): { progress: Progress; settled: Settled } {
  const { member, now } = given;
  const book = bookOf(begun.state, step);
  const reading = book.readings.find((entry) => entry.account === member);
  const position = book.positions.find((entry) => entry.account === member);
  const boughtWh = position?.boughtWh ?? 0n;
  const soldWh = position?.soldWh ?? 0n;
  const metered = readMeter(begun, step, { member, reading, now, isBuyer: boughtWh > soldWh });
  const { importWh, exportWh, correctedWh, metering } = metered;
  let { state } = begun;
  if (metering === 'exact') state = rememberUsage(begun, step, member, importWh);
  state = withAccount(state, member, metered.change);
  const grid = gridEnergies(metered, boughtWh, soldWh);
  let progress = { ...begun, state };
  let paidNanoEur = position?.paidNanoEur ?? 0n;
  for (const trade of gridTrades(progress, member, metered, grid)) {
    progress = tradeWithAggregator(progress, step, trade);
    if (trade.kind === GRID_BUY) paidNanoEur += trade.energyWh * (trade.price + trade.surcharge);
  }
  return {
    progress,
    settled: {
      member,
      metering,
      importWh,
      exportWh,
      boughtWh,
      soldWh,
      ...grid,
      correctedWh,
      paidNanoEur,
    },
  };
}

/** The feeder's registers beside the sum of the members', where the step has its reading. */
function checkFeeder(progress: Progress, step: number, settled: readonly Settled[]): Progress {
  const { state, receipts } = progress;
  const reading = bookOf(state, step).readings.find((entry) => entry.account === NETWORK_OPERATOR);
  if (reading === undefined) return progress;
  const moved = {
    ...state,
    feederImportRegisterWh: reading.importRegisterWh,
    feederExportRegisterWh: reading.exportRegisterWh,
    feederNextStep: step + 1,
  };
  const feederImportWh = reading.importRegisterWh - state.feederImportRegisterWh;
  const feederExportWh = reading.exportRegisterWh - state.feederExportRegisterWh;
  if (state.feederNextStep !== step || feederImportWh < 0n || feederExportWh < 0n) {
    return { ...progress, state: moved };
  }
  const membersImportWh = sumOf(settled.map((line) => line.importWh));
  const membersExportWh = sumOf(settled.map((line) => line.exportWh));
  const difference = feederImportWh - feederExportWh - (membersImportWh - membersExportWh);
  const gapWh = difference < 0n ? -difference : difference;
  const grossWh = greatest(feederImportWh + feederExportWh, membersImportWh + membersExportWh);
  const tolerance = BigInt(progress.genesis.params.feederToleranceBps);
  const check = {
    step,
    feederImportWh: Number(feederImportWh),
    feederExportWh: Number(feederExportWh),
    membersImportWh: Number(membersImportWh),
    membersExportWh: Number(membersExportWh),
    substituted: settled.filter((line) => line.metering === 'substituted').length,
    isOutside: gapWh > quotientDown(grossWh * tolerance, 10_000n) ? 1 : 0,
  };
  return {
    ...progress,
    state: moved,
    receipts: { ...receipts, feederChecks: [...receipts.feederChecks, check] },
  };
}

function lineOf({ state }: Progress, step: number, settled: Settled, reasons: number) {
  const account = state.accounts[settled.member]!;
  return {
    step,
    member: settled.member,
    importWh: Number(settled.importWh),
    exportWh: Number(settled.exportWh),
    boughtWh: Number(settled.boughtWh),
    soldWh: Number(settled.soldWh),
    correctedWh: Number(settled.correctedWh),
    flags: settled.metering === 'substituted' ? 1 : 0,
    p2pSteps: account.p2pSteps,
    gridSteps: account.gridSteps,
    bonusBps: Number(account.bonusBps),
    penaltyBps: Number(account.penaltyBps),
    reasons,
  };
}

/** Settles one step for every member that was there; docs/protocol.md, section 11. */
export function settleStep(begun: Progress, step: number): Progress {
  const reference = bookOf(begun.state, step).wholesaleMicroEurPerKwh;
  const now = stepPrices(begun, step, reference);
  const all: Settled[] = [];
  let progress = begun;
  for (const member of begun.state.members.keys()) {
    if (begun.state.accounts[member]!.nextMeteredStep > step) continue;
    const { progress: after, settled } = settleMember(progress, step, { member, now });
    progress = after;
    all.push(settled);
  }
  progress = checkFeeder(progress, step, all);
  const audited = audit(progress, reference, all);
  progress = audited.progress;
  const lines = all.map((settled, i) => lineOf(progress, step, settled, audited.reasons[i]!));
  const { receipts } = progress;
  const lined = { ...progress, receipts: { ...receipts, settlements: [...receipts.settlements, ...lines] } };
  const households = all.map(({ member, importWh, boughtWh, gridBoughtWh, paidNanoEur }) => ({
    member,
    importWh,
    paidNanoEur,
    purchasedWh: boughtWh + gridBoughtWh,
  }));
  const predicted = predict(lined, step, { households, asked: now.buy, reference });
  return { ...predicted, state: withBook(predicted.state, emptyBook(step)) };
}
