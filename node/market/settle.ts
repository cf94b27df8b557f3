/** Settlement of a delivered step: what the meters say against what was agreed, the rest with the aggregator. */
import { AGGREGATOR, FUND } from '../protocol/accounts.ts';
import { TRADE_KINDS } from '../protocol/receipts.ts';
import type { Account } from '../protocol/state.ts';
import { USAGE_SLOTS } from '../protocol/types.ts';
import { valueNanoEur } from '../protocol/units.ts';
import { audit } from './audit.ts';
import { addTrade, type BlockContext } from './context.ts';
import { checkFeeder } from './feeder.ts';
import { meterLimitWh } from './limits.ts';
import type { AuditedMember, Metering } from './policies/interface.ts';
import { predictPrices, type SettledHousehold } from './prediction/predict.ts';
import { type AggregatorPrices, penalisedPrice, stepPrices } from './tariff.ts';
import { calendarMs, connectionLimitWh, stepsPerDay, trueUpEndMs } from './windows.ts';
import { DAY_MS, HOUR_MS } from '../util/time.ts';

const WEEKS = 4;

interface Metered {
  importWh: number;
  exportWh: number;
  /** Import that earlier substitutions had settled already. */
  correctedWh: number;
  metering: Metering;
  /** At which deviations and corrections settle; never better for a member than a reading in time would have been. */
  prices: MemberPrices;
}

interface MemberPrices extends AggregatorPrices {
  refundMicroEurPerKwh: number;
}

/** What settling a member came to, before the regulator looks at it. */
interface Settled extends AuditedMember {
  correctedWh: number;
}

/** Settles one step for every member that has joined by then. */
export function settleStep(context: BlockContext, step: number): void {
  const { state, genesis } = context;
  const readings = new Map(state.readings(step).map((reading) => [reading.account, reading]));
  const positions = new Map(state.positions(step).map((position) => [position.account, position]));
  const { wholesaleMicroEurPerKwh } = state.stepScalars(step);
  const prices = stepPrices(genesis, state.policy(), { step, wholesaleMicroEurPerKwh });
  const settled: Settled[] = [];
  const households: SettledHousehold[] = [];
  for (let member = 0; member < state.memberCount(); member++) {
    if (context.ledger.account(member).nextMeteredStep > step) continue;
    const position = positions.get(member) ?? NO_POSITION;
    const metered = meter(context, { step, member, prices, position }, readings.get(member));
    const { boughtWh, soldWh } = position;
    const { importWh, exportWh, correctedWh, metering } = metered;
    const { gridBoughtWh, gridSoldWh } = gridEnergies(metered, position);
    const deviation = { step, member, gridBoughtWh, gridSoldWh, prices: metered.prices };
    const gridPaidNanoEur = tradeWithAggregator(context, deviation);
    refund(context, { step, member, energyWh: correctedWh, prices: metered.prices });
    settled.push({
      member,
      metering,
      importWh,
      exportWh,
      correctedWh,
      boughtWh,
      soldWh,
      gridBoughtWh,
      gridSoldWh,
    });
    const paidNanoEur = position.paidNanoEur - position.returnedNanoEur + gridPaidNanoEur;
    const purchases = { energyWh: boughtWh + gridBoughtWh, paidNanoEur };
    households.push({ member, importWh, purchases });
  }
  checkFeeder(context, step, settled);
  const reasons = audit(context, { step, members: settled, wholesaleMicroEurPerKwh });
  for (const line of settled) {
    const { p2pSteps, gridSteps, bonusBps, penaltyBps } = context.ledger.account(line.member);
    context.receipts.settlements.push({
      step,
      member: line.member,
      importWh: line.importWh,
      exportWh: line.exportWh,
      boughtWh: line.boughtWh,
      soldWh: line.soldWh,
      correctedWh: line.correctedWh,
      flags: line.metering === 'substituted' ? 1 : 0,
      p2pSteps,
      gridSteps,
      bonusBps,
      penaltyBps,
      reasons: reasons.get(line.member) ?? 0,
    });
  }
  predictPrices(context, {
    step,
    households,
    referenceMicroEurPerKwh: wholesaleMicroEurPerKwh,
    askedMicroEurPerKwh: prices.buyMicroEurPerKwh,
  });
  state.clearStep(step);
}

const NO_POSITION = { boughtWh: 0, soldWh: 0, paidNanoEur: 0n, returnedNanoEur: 0n };

/**
 * What the aggregator delivers and takes: the deviation of the step. A reading over several steps settles both
 * directions, for what went in and what came out at different times does not cancel.
 */
function gridEnergies(
  { importWh, exportWh, metering }: Metered,
  { boughtWh, soldWh }: { boughtWh: number; soldWh: number },
): { gridBoughtWh: number; gridSoldWh: number } {
  const shortWh = importWh - boughtWh;
  const spareWh = exportWh - soldWh;
  if (metering === 'catch-up') {
    return {
      gridBoughtWh: Math.max(0, shortWh) + Math.max(0, -spareWh),
      gridSoldWh: Math.max(0, spareWh) + Math.max(0, -shortWh),
    };
  }
  return { gridBoughtWh: Math.max(0, shortWh - spareWh), gridSoldWh: Math.max(0, spareWh - shortWh) };
}

/** Reads the member's meter for a step, or substitutes the reading, never to the member's advantage. */
function meter(
  context: BlockContext,
  given: {
    step: number;
    member: number;
    prices: AggregatorPrices;
    position: { boughtWh: number; soldWh: number };
  },
  reading: { importRegisterWh: number; exportRegisterWh: number } | undefined,
): Metered {
  const { step, member } = given;
  const account = { ...context.ledger.account(member) };
  const prices = pricesSince(account, given);
  if (
    reading === undefined ||
    reading.importRegisterWh < account.importRegisterWh ||
    reading.exportRegisterWh < account.exportRegisterWh
  ) {
    const roomWh = Number.MAX_SAFE_INTEGER - account.substitutedWh;
    const importWh = Math.min(largestImportWh(context, step, member), roomWh);
    context.ledger.change(member, {
      substitutedWh: account.substitutedWh + importWh,
      worstBuyMicroEurPerKwh: prices.buyMicroEurPerKwh,
      worstSellMicroEurPerKwh: prices.sellMicroEurPerKwh,
      // What purchases from members have covered would have been sold: more than that it never comes back at.
      worstRefundMicroEurPerKwh:
        given.position.boughtWh > given.position.soldWh
          ? Math.min(prices.refundMicroEurPerKwh, given.prices.sellMicroEurPerKwh)
          : prices.refundMicroEurPerKwh,
    });
    const now = { ...given.prices, refundMicroEurPerKwh: 0 };
    return { importWh, exportWh: 0, correctedWh: 0, metering: 'substituted', prices: now };
  }
  const isExact = account.nextMeteredStep === step;
  const importWh = reading.importRegisterWh - account.importRegisterWh;
  const exportWh = reading.exportRegisterWh - account.exportRegisterWh;
  const isFinal = context.clockMs >= trueUpEndMs(context.genesis, account.nextMeteredStep);
  // What exceeds the limit waits for the next reading: a trade of 32 bits must hold it.
  const limitWh = meterLimitWh(context.state.memberCount());
  const correctedWh = isFinal ? 0 : Math.min(account.substitutedWh, limitWh);
  if (isExact) rememberImport(context, step, member, importWh);
  context.ledger.change(member, {
    importRegisterWh: reading.importRegisterWh,
    exportRegisterWh: reading.exportRegisterWh,
    substitutedWh: isFinal ? 0 : account.substitutedWh - correctedWh,
    nextMeteredStep: step + 1,
  });
  return { importWh, exportWh, correctedWh, metering: isExact ? 'exact' : 'catch-up', prices };
}

/** Of this step and those since the last reading: the dearest to buy at, the cheapest to sell at and to be refunded. */
function pricesSince(
  account: Readonly<Account>,
  { step, prices }: { step: number; prices: AggregatorPrices },
): MemberPrices {
  const { buyMicroEurPerKwh, sellMicroEurPerKwh } = prices;
  // An older substitution may still wait to be refunded: its price goes on.
  const refundMicroEurPerKwh =
    account.substitutedWh === 0
      ? buyMicroEurPerKwh
      : Math.min(buyMicroEurPerKwh, account.worstRefundMicroEurPerKwh);
  if (account.nextMeteredStep === step)
    return { buyMicroEurPerKwh, sellMicroEurPerKwh, refundMicroEurPerKwh };
  return {
    buyMicroEurPerKwh: Math.max(buyMicroEurPerKwh, account.worstBuyMicroEurPerKwh),
    sellMicroEurPerKwh: Math.min(sellMicroEurPerKwh, account.worstSellMicroEurPerKwh),
    refundMicroEurPerKwh,
  };
}

const GRID_BUY = TRADE_KINDS.indexOf('GRID_BUY');
const GRID_SELL = TRADE_KINDS.indexOf('GRID_SELL');

/** Returns what the member pays for its purchase, the surcharge included. */
function tradeWithAggregator(
  context: BlockContext,
  given: {
    step: number;
    member: number;
    gridBoughtWh: number;
    gridSoldWh: number;
    prices: AggregatorPrices;
  },
): bigint {
  const { step, member, gridBoughtWh, gridSoldWh, prices } = given;
  const { ledger } = context;
  if (gridSoldWh > 0) {
    sellToAggregator(context, { step, member, energyWh: gridSoldWh }, prices.sellMicroEurPerKwh);
  }
  if (gridBoughtWh === 0) return 0n;
  const price = prices.buyMicroEurPerKwh;
  const surcharge = penalisedPrice(price, ledger.account(member).penaltyBps) - price;
  const penaltyNanoEur = valueNanoEur(gridBoughtWh, surcharge);
  ledger.pay(member, AGGREGATOR, valueNanoEur(gridBoughtWh, price));
  ledger.transfer(member, FUND, penaltyNanoEur);
  addTrade(context, {
    step,
    kind: GRID_BUY,
    seller: AGGREGATOR,
    buyer: member,
    energyWh: gridBoughtWh,
    priceMicroEurPerKwh: price,
    penaltyNanoEur,
  });
  return valueNanoEur(gridBoughtWh, price + surcharge);
}

/** What substitutions had settled and a reading takes back. */
function refund(
  context: BlockContext,
  given: { step: number; member: number; energyWh: number; prices: MemberPrices },
): void {
  const { step, member, energyWh, prices } = given;
  if (energyWh > 0) sellToAggregator(context, { step, member, energyWh }, prices.refundMicroEurPerKwh);
}

function sellToAggregator(
  context: BlockContext,
  sold: { step: number; member: number; energyWh: number },
  priceMicroEurPerKwh: number,
): void {
  const { step, member, energyWh } = sold;
  context.ledger.pay(AGGREGATOR, member, valueNanoEur(energyWh, priceMicroEurPerKwh));
  const parties = { seller: member, buyer: AGGREGATOR };
  addTrade(context, { step, kind: GRID_SELL, ...parties, energyWh, priceMicroEurPerKwh });
}

function usageSlot(context: BlockContext, step: number, member: number, week: number): number {
  const hour = Math.floor((calendarMs(context.genesis, step) % DAY_MS) / HOUR_MS);
  return member * USAGE_SLOTS + (week % WEEKS) * 24 + hour;
}

function weekOf(context: BlockContext, step: number): number {
  return Math.floor((step * context.genesis.params.stepNominalMs) / (7 * DAY_MS));
}

/** The member's largest import in this hour of the day over four weeks; 0 before anything was metered. */
function largestImportWh(context: BlockContext, step: number, member: number): number {
  let largest = 0;
  for (let week = 0; week < WEEKS; week++) {
    largest = Math.max(largest, context.state.usageWh(usageSlot(context, step, member, week)));
  }
  return largest;
}

function rememberImport(context: BlockContext, step: number, member: number, importWh: number): void {
  const slot = usageSlot(context, step, member, weekOf(context, step));
  const stepsPerWeek = 7 * stepsPerDay(context.genesis);
  // The first day of a week starts its maximum anew: what stood there is four weeks old.
  const firstDay = step % stepsPerWeek < stepsPerDay(context.genesis);
  const firstInHour = calendarMs(context.genesis, step) % HOUR_MS < context.genesis.params.stepNominalMs;
  const before = context.state.usageWh(slot);
  // A reading may carry what earlier ones of the same outage left out; an hour never holds more than the connection.
  const limitWh = connectionLimitWh(context.genesis, context.state.member(member).connectionW);
  const largest = Math.max(firstDay && firstInHour ? 0 : before, Math.min(importWh, limitWh));
  if (largest !== before) context.state.setUsageWh(slot, largest);
}
