/** A member's energies in a step: read from its meter or substituted, and compared with its agreed position. */
import type { Account, Position, ReadingEntry } from '../protocol/state.ts';
import { USAGE_SLOTS } from '../protocol/types.ts';
import { floorDiv, valueNanoEur } from '../protocol/units.ts';
import { rulesOfStep, type VersionRules } from '../protocol/versions.ts';
import type { BlockContext } from './context.ts';
import { meterLimitWh } from './limits.ts';
import type { MemberPrices, Metered, MeteredMember } from './metered-member.ts';
import type { AggregatorPrices } from './tariff.ts';
import { calendarMs, connectionLimitWh, stepsPerDay, trueUpEndMs } from './windows.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const WEEKS = 4;

/** Meters one member and advances the registers of its account. */
export function meterMember(
  context: BlockContext,
  given: { step: number; member: number; prices: AggregatorPrices; position: Omit<Position, 'account'> },
  reading: ReadingEntry | undefined,
): MeteredMember {
  const { member, position } = given;
  const { boughtWh, soldWh } = position;
  const rules = rulesOfStep(context.state, given.step);
  const metered = readOrSubstitute(context, given, reading, rules);

  const paidNanoEur = position.paidNanoEur - position.returnedNanoEur;
  return Object.assign(
    metered,
    { member, boughtWh, soldWh, paidNanoEur },
    deviation(metered, position, rules),
  );
}

/** The deviation from the agreed position. */
export function deviation(
  { importWh, exportWh, metering }: Pick<Metered, 'importWh' | 'exportWh' | 'metering'>,
  { boughtWh, soldWh }: { boughtWh: number; soldWh: number },
  rules: Pick<VersionRules, 'settlesGapsSeparately'>,
): { shortWh: number; longWh: number } {
  // The flow may be from any step of the gap: an agreement must not cover night imports with noon surplus.
  if (rules.settlesGapsSeparately && metering !== 'exact') {
    return { shortWh: importWh + soldWh, longWh: exportWh + boughtWh };
  }

  const shortWh = importWh - boughtWh;
  const spareWh = exportWh - soldWh;

  // Imports and exports at different times do not cancel, so a catch-up settles both directions.
  if (metering === 'catch-up') {
    return {
      shortWh: Math.max(0, shortWh) + Math.max(0, -spareWh),
      longWh: Math.max(0, spareWh) + Math.max(0, -shortWh),
    };
  }

  return { shortWh: Math.max(0, shortWh - spareWh), longWh: Math.max(0, spareWh - shortWh) };
}

/** Reads the member's meter for a step, or substitutes the reading, never to the member's advantage. */
function readOrSubstitute(
  context: BlockContext,
  given: {
    step: number;
    member: number;
    prices: AggregatorPrices;
    position: { boughtWh: number; soldWh: number };
  },
  reading: { importRegisterWh: number; exportRegisterWh: number } | undefined,
  rules: VersionRules,
): Metered {
  const { step, member } = given;
  const account = { ...context.ledger.account(member) };
  const prices = findWorstPrices(account, given, rules);

  // Settlement never waits for a meter; the next cumulative reading corrects the substitution.
  if (
    reading === undefined ||
    reading.importRegisterWh < account.importRegisterWh ||
    reading.exportRegisterWh < account.exportRegisterWh
  ) {
    const roomWh = Number.MAX_SAFE_INTEGER - account.substitutedWh;
    const importWh = Math.min(findLargestImportWh(context, step, member), roomWh);

    // Energy covered by purchases from members would have been sold, so cap its refund at the sell price.
    const lowestRefund =
      given.position.boughtWh > given.position.soldWh
        ? Math.min(prices.refundMicroEurPerKwh, given.prices.sellMicroEurPerKwh)
        : prices.refundMicroEurPerKwh;

    context.ledger.change(member, {
      substitutedWh: account.substitutedWh + importWh,
      worstBuyMicroEurPerKwh: prices.buyMicroEurPerKwh,
      worstSellMicroEurPerKwh: prices.sellMicroEurPerKwh,
      worstRefundMicroEurPerKwh: rules.settlesGapsSeparately
        ? computeMeanSubstitutionPrice(account, importWh, given.prices)
        : lowestRefund,
    });

    const now = { ...given.prices, refundMicroEurPerKwh: 0 };
    return { importWh, exportWh: 0, correctedWh: 0, metering: 'substituted', prices: now };
  }

  const isExact = account.nextMeteredStep === step;
  const importWh = reading.importRegisterWh - account.importRegisterWh;
  const exportWh = reading.exportRegisterWh - account.exportRegisterWh;
  const isFinal =
    rules.trueUpExpires && context.clockMs >= trueUpEndMs(context.genesis, account.nextMeteredStep);

  // Any excess over the limit is deferred to the next reading: a trade's energy must fit 32 bits.
  const limitWh = meterLimitWh(context.state.memberCount());
  const correctedWh = isFinal ? 0 : Math.min(account.substitutedWh, limitWh);

  if (isExact) rememberImport(context, step, member, importWh);
  context.ledger.change(member, {
    importRegisterWh: reading.importRegisterWh,
    exportRegisterWh: reading.exportRegisterWh,
    substitutedWh: isFinal ? 0 : account.substitutedWh - correctedWh,
    nextMeteredStep: step + 1,
  });

  if (rules.settlesGapsSeparately) {
    // A chain outage creates no substitutions, so nothing else would record prices for the catch-up.
    context.ledger.change(member, {
      worstBuyMicroEurPerKwh: given.prices.buyMicroEurPerKwh,
      worstSellMicroEurPerKwh: given.prices.sellMicroEurPerKwh,
    });
  }

  return { importWh, exportWh, correctedWh, metering: isExact ? 'exact' : 'catch-up', prices };
}

/** Mean price paid for the open substitutions and a further one, rounded down. */
function computeMeanSubstitutionPrice(
  account: Readonly<Account>,
  importWh: number,
  prices: AggregatorPrices,
): number {
  const { substitutedWh, worstRefundMicroEurPerKwh: mean } = account;
  if (importWh === 0) return mean;

  const paid = valueNanoEur(substitutedWh, mean) + valueNanoEur(importWh, prices.buyMicroEurPerKwh);
  return Number(floorDiv(paid, BigInt(substitutedWh + importWh)));
}

/** The prices of an account that was never settled are placeholders. */
function isNew(account: Readonly<Account>): boolean {
  const { importRegisterWh, exportRegisterWh, worstBuyMicroEurPerKwh, worstSellMicroEurPerKwh } = account;
  return [importRegisterWh, exportRegisterWh, worstBuyMicroEurPerKwh, worstSellMicroEurPerKwh].every(
    (value) => value === 0,
  );
}

/** The highest buy price, the lowest sell price and the refund price over all steps since the last reading. */
function findWorstPrices(
  account: Readonly<Account>,
  { step, prices }: { step: number; prices: AggregatorPrices },
  { settlesGapsSeparately }: VersionRules,
): MemberPrices {
  const { buyMicroEurPerKwh, sellMicroEurPerKwh } = prices;
  // An older substitution may still await its refund, so its price carries over.
  const lowestRefund =
    account.substitutedWh === 0
      ? buyMicroEurPerKwh
      : Math.min(buyMicroEurPerKwh, account.worstRefundMicroEurPerKwh);
  const refundMicroEurPerKwh = settlesGapsSeparately ? account.worstRefundMicroEurPerKwh : lowestRefund;

  if (account.nextMeteredStep === step || (settlesGapsSeparately && isNew(account)))
    return { buyMicroEurPerKwh, sellMicroEurPerKwh, refundMicroEurPerKwh };

  return {
    buyMicroEurPerKwh: Math.max(buyMicroEurPerKwh, account.worstBuyMicroEurPerKwh),
    sellMicroEurPerKwh: Math.min(sellMicroEurPerKwh, account.worstSellMicroEurPerKwh),
    refundMicroEurPerKwh,
  };
}

function usageSlot(context: BlockContext, step: number, member: number, week: number): number {
  const hour = Math.floor((calendarMs(context.genesis, step) % DAY_MS) / HOUR_MS);
  return member * USAGE_SLOTS + (week % WEEKS) * 24 + hour;
}

function weekAt(context: BlockContext, step: number): number {
  return Math.floor((step * context.genesis.params.stepNominalMs) / (7 * DAY_MS));
}

/** The member's largest import in this hour of the day over four weeks; 0 before anything was metered. */
function findLargestImportWh(context: BlockContext, step: number, member: number): number {
  let largest = 0;
  for (let week = 0; week < WEEKS; week++) {
    largest = Math.max(largest, context.state.usageWh(usageSlot(context, step, member, week)));
  }
  return largest;
}

function rememberImport(context: BlockContext, step: number, member: number, importWh: number): void {
  const slot = usageSlot(context, step, member, weekAt(context, step));
  const stepsPerWeek = 7 * stepsPerDay(context.genesis);

  // Reset the maximum on the first day of a week: the stored value is four weeks old.
  const firstDay = step % stepsPerWeek < stepsPerDay(context.genesis);
  const firstInHour = calendarMs(context.genesis, step) % HOUR_MS < context.genesis.params.stepNominalMs;
  const before = context.state.usageWh(slot);

  // A reading may include energy that earlier readings of the same outage omitted; cap it at the connection limit.
  const limitWh = connectionLimitWh(context.genesis, context.state.member(member).connectionW);
  const largest = Math.max(firstDay && firstInHour ? 0 : before, Math.min(importWh, limitWh));
  if (largest !== before) context.state.setUsageWh(slot, largest);
}
