/** A member's metered energy for a step in the reference model: docs/protocol.md, section 11. */
import { USAGE_SLOTS } from '../../../chain/protocol/types.ts';
import { greatest, least, quotientDown } from './numbers.ts';
import type { StepPrices } from './prices.ts';
import {
  type Progress,
  type ReferenceAccount,
  type ReferenceReading,
  type ReferenceState,
  versionOfStep,
} from './state.ts';
import { connectionWh, meterLimitWh, startMs } from './timing.ts';

const HOUR_MS = 3_600_000n;
export const DAY_MS = 24n * HOUR_MS;
const WEEK_MS = 7n * DAY_MS;
const GREATEST_UINT53 = 2n ** 53n - 1n;

export interface SettlingPrices extends StepPrices {
  /** Refund price for import that was settled by substitution. */
  readonly refund: bigint;
}

export interface Metered {
  readonly importWh: bigint;
  readonly exportWh: bigint;
  readonly correctedWh: bigint;
  readonly metering: 'exact' | 'substituted' | 'catch-up';
  readonly prices: SettlingPrices;
  /** Changes of the account. */
  readonly change: Partial<ReferenceAccount>;
}

function calendar(progress: Progress, step: number) {
  const { calendarStartMs, stepNominalMs } = progress.genesis.params;
  const nominalMs = BigInt(stepNominalMs);
  const elapsedMs = BigInt(step) * nominalMs;
  const intoDayMs = (BigInt(calendarStartMs) + elapsedMs) % DAY_MS;
  return {
    hour: Number(intoDayMs / HOUR_MS),
    week: Number((elapsedMs / WEEK_MS) % 4n),
    firstDayOfWeek: elapsedMs % WEEK_MS < DAY_MS,
    firstStepOfHour: intoDayMs % HOUR_MS < nominalMs,
  };
}

function usageOf(state: ReferenceState, member: number, week: number, hour: number): bigint {
  return state.usageWh[member * USAGE_SLOTS + week * 24 + hour] ?? 0n;
}

/** Settlement prices for energy since the first step without a reading; never in the owner's favour. */
function pricesSince(state: ReferenceState, member: number, step: number, now: StepPrices): SettlingPrices {
  const account = state.accounts[member]!;
  const isVersion6 = versionOfStep(state, step) >= 6;
  const stored = account.worstRefundMicroEurPerKwh;
  const cheapest = account.substitutedWh === 0n ? now.buy : least(now.buy, stored);
  const refund = isVersion6 ? stored : cheapest;

  const isUnused = [
    account.importRegisterWh,
    account.exportRegisterWh,
    account.worstBuyMicroEurPerKwh,
    account.worstSellMicroEurPerKwh,
  ].every((value) => value === 0n);
  if (account.nextMeteredStep === step || (isVersion6 && isUnused)) return { ...now, refund };

  return {
    buy: greatest(now.buy, account.worstBuyMicroEurPerKwh),
    sell: least(now.sell, account.worstSellMicroEurPerKwh),
    refund,
  };
}

function substituted(
  progress: Progress,
  step: number,
  { member, now, isBuyer }: { member: number; now: StepPrices; isBuyer: boolean },
): Metered {
  const account = progress.state.accounts[member]!;
  const { hour } = calendar(progress, step);
  const usualWh = greatest(...[0, 1, 2, 3].map((week) => usageOf(progress.state, member, week, hour)));
  const importWh = least(usualWh, GREATEST_UINT53 - account.substitutedWh);

  const worst = pricesSince(progress.state, member, step, now);
  const cheapest = isBuyer ? least(worst.refund, now.sell) : worst.refund;
  const paidNanoEur = account.substitutedWh * worst.refund + importWh * now.buy;
  const mean = importWh === 0n ? worst.refund : quotientDown(paidNanoEur, account.substitutedWh + importWh);

  return {
    importWh,
    exportWh: 0n,
    correctedWh: 0n,
    metering: 'substituted',
    prices: { ...now, refund: 0n },
    change: {
      substitutedWh: account.substitutedWh + importWh,
      worstBuyMicroEurPerKwh: worst.buy,
      worstSellMicroEurPerKwh: worst.sell,
      worstRefundMicroEurPerKwh: versionOfStep(progress.state, step) === 5 ? cheapest : mean,
    },
  };
}

/** A member's energies in the step and their settlement prices; `now` holds the step's prices. */
export function readMeter(
  progress: Progress,
  step: number,
  given: {
    member: number;
    reading: ReferenceReading | undefined;
    now: StepPrices;
    /** Whether the member bought more from members than it sold. */
    isBuyer: boolean;
  },
): Metered {
  const { member, reading, now, isBuyer } = given;
  const account = progress.state.accounts[member]!;
  if (
    reading === undefined ||
    reading.importRegisterWh < account.importRegisterWh ||
    reading.exportRegisterWh < account.exportRegisterWh
  ) {
    return substituted(progress, step, { member, now, isBuyer });
  }

  const { genesis, state, clockMs } = progress;
  const firstUnmetered = account.nextMeteredStep;
  const trueUpEndMs = startMs(genesis, firstUnmetered) + genesis.params.stepMs + genesis.params.trueUpMs;
  const isVersion5 = versionOfStep(state, step) === 5;
  const isLate = isVersion5 && clockMs >= trueUpEndMs;
  const correctedWh = isLate ? 0n : least(account.substitutedWh, meterLimitWh(state.members.length));

  const { importRegisterWh, exportRegisterWh } = reading;
  return {
    importWh: importRegisterWh - account.importRegisterWh,
    exportWh: exportRegisterWh - account.exportRegisterWh,
    correctedWh,
    metering: firstUnmetered === step ? 'exact' : 'catch-up',
    prices: pricesSince(state, member, step, now),
    change: {
      importRegisterWh,
      exportRegisterWh,
      substitutedWh: isLate ? 0n : account.substitutedWh - correctedWh,
      nextMeteredStep: step + 1,
      ...(isVersion5 ? {} : { worstBuyMicroEurPerKwh: now.buy, worstSellMicroEurPerKwh: now.sell }),
    },
  };
}

/** Section 11, "Usage": notes the exact readings of a step, with one copy of the table for all members. */
export function rememberUsage(
  progress: Progress,
  step: number,
  lines: readonly (Metered & { member: number })[],
): ReferenceState {
  const { state, genesis } = progress;
  const { hour, week, firstDayOfWeek, firstStepOfHour } = calendar(progress, step);
  const usageWh = [...state.usageWh];

  for (const { member, importWh, metering } of lines) {
    const old = usageOf(state, member, week, hour);
    const mostWh = least(importWh, connectionWh(genesis, state.members[member]!.connectionW));
    const entry = greatest(mostWh, firstDayOfWeek && firstStepOfHour ? 0n : old);
    if (metering !== 'exact' || entry === old) continue;

    const place = member * USAGE_SLOTS + week * 24 + hour;
    while (usageWh.length <= place) usageWh.push(0n);
    usageWh[place] = entry;
  }

  return { ...state, usageWh };
}
