/** Settlement of a delivered step in the reference model: docs/protocol.md, sections 11, 11.3 and 11.4. */

import { AGGREGATOR, FUND, NETWORK_OPERATOR } from '../../../chain/protocol/accounts.ts';
import { TRADE } from './codes.ts';
import { type Metered, readMeter, rememberUsage } from './metering.ts';
import { pay } from './money.ts';
import { greatest, least, quotientDown, sumOf } from './numbers.ts';
import { audit } from './objectives.ts';
import { predict } from './prediction.ts';
import { penalisedPrice, type StepPrices, stepPrices } from './prices.ts';
import { type MeteredLine, type SettledLine, shareStep } from './sharing.ts';
import {
  bookOf,
  clearedStepOf,
  emptyBook,
  type Progress,
  versionOfStep,
  withAccount,
  withBook,
} from './state.ts';

interface GridTrade {
  readonly kind: number;
  readonly member: number;
  readonly energyWh: bigint;
  readonly price: bigint;
  /** Already paid; the trade only records it. */
  readonly penaltyNanoEur: bigint;
}

function tradeWithAggregator(progress: Progress, step: number, trade: GridTrade): Progress {
  const { kind, member, energyWh, price, penaltyNanoEur } = trade;
  const book = bookOf(progress.state, step);
  const [seller, buyer] = kind === TRADE.gridBuy ? [AGGREGATOR, member] : [member, AGGREGATOR];
  const paid = pay(progress.state, buyer, seller, energyWh * price);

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
    state: withBook(paid, { ...book, trades: book.trades + 1 }),
    receipts: { ...progress.receipts, trades: [...progress.receipts.trades, receipt] },
  };
}

/** Aggregator trades for the member's deviation from its agreements, and for excess earlier substitutions. */
function gridTrades(line: SettledLine): GridTrade[] {
  const { member, prices, correctedWh, penaltyNanoEur, sharing } = line;
  const soldWh = line.gridSoldWh - BigInt(sharing?.nettedSoldWh ?? 0);
  const boughtWh = line.gridBoughtWh - BigInt(sharing?.nettedBoughtWh ?? 0);
  return [
    { kind: TRADE.gridSell, member, energyWh: soldWh, price: prices.sell, penaltyNanoEur: 0n },
    { kind: TRADE.gridBuy, member, energyWh: boughtWh, price: prices.buy, penaltyNanoEur },
    { kind: TRADE.gridSell, member, energyWh: correctedWh, price: prices.refund, penaltyNanoEur: 0n },
  ].filter(({ energyWh }) => energyWh > 0n);
}

/** Import beyond purchases, and sales beyond export, come from the aggregator; the opposites go to it. */
function gridEnergies({ importWh, exportWh, metering }: Metered, boughtWh: bigint, soldWh: bigint) {
  const needWh = greatest(0n, importWh - boughtWh) + greatest(0n, soldWh - exportWh);
  const spareWh = greatest(0n, exportWh - soldWh) + greatest(0n, boughtWh - importWh);
  // Within one step, the two cancel out.
  const cancelledWh = metering === 'catch-up' ? 0n : least(needWh, spareWh);
  return { gridBoughtWh: needWh - cancelledWh, gridSoldWh: spareWh - cancelledWh };
}

function meterMember(
  begun: Progress,
  step: number,
  given: { member: number; now: StepPrices },
): { progress: Progress; line: MeteredLine } {
  const { member, now } = given;
  const book = bookOf(begun.state, step);
  const reading = book.readings.find((entry) => entry.account === member);
  const position = book.positions.find((entry) => entry.account === member);
  const boughtWh = position?.boughtWh ?? 0n;
  const soldWh = position?.soldWh ?? 0n;

  const metered = readMeter(begun, step, { member, reading, now, isBuyer: boughtWh > soldWh });
  const { importWh, metering } = metered;
  const state = withAccount(begun.state, member, metered.change);

  const grid =
    metering === 'exact' || versionOfStep(state, step) === 5
      ? gridEnergies(metered, boughtWh, soldWh)
      : { gridBoughtWh: importWh + soldWh, gridSoldWh: metered.exportWh + boughtWh };
  return { progress: { ...begun, state }, line: { member, boughtWh, soldWh, ...metered, ...grid } };
}

/** Version 5 penalises every purchase from the aggregator. */
function payPenalties(progress: Progress, metered: readonly MeteredLine[]) {
  let { state } = progress;
  const lines = metered.map((line): SettledLine => {
    const { member, prices, gridBoughtWh } = line;
    const surcharge = penalisedPrice(prices.buy, state.accounts[member]!.penaltyBps) - prices.buy;
    state = pay(state, member, FUND, gridBoughtWh * surcharge);
    return { ...line, penaltyNanoEur: gridBoughtWh * surcharge };
  });
  return { state, lines };
}

/** A member's purchases and their cost, for the price prediction. */
function purchasesOf({ state }: Progress, step: number, line: SettledLine) {
  const { member, importWh, boughtWh, gridBoughtWh, prices, sharing } = line;
  const position = bookOf(state, step).positions.find(({ account }) => account === member);
  const nettedWh = BigInt(sharing?.nettedBoughtWh ?? 0);
  const paidNanoEur = sumOf([
    position?.paidNanoEur ?? 0n,
    (gridBoughtWh - nettedWh) * prices.buy + line.penaltyNanoEur,
    sharing === undefined ? 0n : nettedWh * BigInt(sharing.poolMicroEurPerKwh) + sharing.chargesNanoEur,
  ]);

  const spareWh = line.metering === 'exact' ? line.gridSoldWh : 0n;
  return {
    member,
    importWh,
    paidNanoEur,
    purchasedWh: boughtWh + gridBoughtWh,
    needWh: gridBoughtWh,
    spareWh,
  };
}

/** Compares the feeder's registers with the sum of the members', if the step has a feeder reading. */
function checkFeeder(progress: Progress, step: number, settled: readonly SettledLine[]): Progress {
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

function lineOf({ state }: Progress, step: number, settled: SettledLine, reasons: number) {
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
    ...(settled.sharing === undefined ? {} : { sharing: settled.sharing }),
    ...(settled.incentives === undefined ? {} : { incentives: settled.incentives }),
  };
}

/** Settles one step for all members of that step; docs/protocol.md, section 11. */
export function settleStep(begun: Progress, step: number): Progress {
  const reference = bookOf(begun.state, step).wholesaleMicroEurPerKwh;
  const cleared = clearedStepOf(begun.state, step);
  const now = stepPrices(begun, step, reference, cleared?.policy);

  const metered: MeteredLine[] = [];
  let progress = begun;
  for (const member of begun.state.members.keys()) {
    if (begun.state.accounts[member]!.nextMeteredStep > step || cleared?.departed.includes(member)) continue;
    const { progress: after, line } = meterMember(progress, step, { member, now });
    progress = after;
    metered.push(line);
  }

  progress = { ...progress, state: rememberUsage(progress, step, metered) };
  const { state, lines: all } =
    cleared === undefined ? payPenalties(progress, metered) : shareStep(progress, metered, cleared, now);
  progress = { ...progress, state };

  for (const trade of all.flatMap(gridTrades)) progress = tradeWithAggregator(progress, step, trade);
  progress = checkFeeder(progress, step, all);

  const audited = audit(progress, { step, reference }, all);
  progress = audited.progress;
  const lines = all.map((settled, i) => lineOf(progress, step, settled, audited.reasons[i]!));
  const { receipts } = progress;
  const lined = { ...progress, receipts: { ...receipts, settlements: [...receipts.settlements, ...lines] } };

  const households = all.map((line) => purchasesOf(begun, step, line));
  const predicted = predict(lined, step, { households, asked: now.buy, reference });
  return { ...predicted, state: withBook(predicted.state, emptyBook(step)) };
}
