/**
 * Billing invariants of version 6. They compare a node's own receipts with the submitted readings, so they also find a
 * fault that the specification, the node and the reference model share.
 */
import { AGGREGATOR, accountName } from '../../../chain/protocol/accounts.ts';
import { kindOf, payloadOf } from '../../../chain/protocol/codec.ts';
import type { Receipts, Trade } from '../../../chain/protocol/receipts.ts';
import type { Params, Transaction, TransactionBody } from '../../../chain/protocol/types.ts';
import { EXACT_METERING } from './codes.ts';
import { takenWh } from './invariants.ts';
import { STATIC_KEY } from './netting.ts';
import { clearedStepOf, type ReferenceState } from './state.ts';

/** Running totals of one branch. */
export interface Bills {
  /** Net energy billed since genesis, by member. */
  readonly billedWh: readonly number[];
  /** Trades and readings of steps that are not settled yet. */
  readonly trades: readonly Trade[];
  readonly readings: readonly TransactionBody[];
}

export const NO_BILLS: Bills = { billedWh: [], trades: [], readings: [] };

/**
 * Adds a block. Once a reading is settled, the energy billed since genesis must equal its registers. Assumes that no
 * outage substitutes more than the meter limit, which takes several readings to correct.
 */
export function checkBills(
  before: Bills,
  transactions: readonly Transaction[],
  receipts: Receipts,
): { bills: Bills; broken: string[] } {
  const billedWh = [...before.billedWh];
  const trades = [...before.trades, ...receipts.trades];
  const broken: string[] = [];

  for (const { step, member, flags, sharing } of receipts.settlements) {
    const ofStep = trades.filter((trade) => trade.step === step);
    const nettedWh = sharing === undefined ? 0 : sharing.nettedBoughtWh - sharing.nettedSoldWh;
    billedWh[member] = (billedWh[member] ?? 0) + Number(takenWh(ofStep, member)) + nettedWh;
    if (flags === 1) continue;

    const reading = before.readings.find((body) => body.step === step && body.account === member);
    if (reading === undefined) {
      broken.push(`step ${step}, ${accountName(member)}: billed as metered without a reading`);
      continue;
    }

    const { importRegisterWh, exportRegisterWh } = payloadOf(reading, 'reading');
    const meteredWh = importRegisterWh - exportRegisterWh;
    if (sharing !== undefined && billedWh[member] !== meteredWh) {
      broken.push(
        `step ${step}, ${accountName(member)}: ${billedWh[member]} Wh billed, ${meteredWh} Wh metered`,
      );
    }

    // Version 5 keeps expired substitutions; that difference is not carried forward.
    billedWh[member] = meteredWh;
  }

  const isOpen = ({ step }: { step: number }) => step > (receipts.settlements.at(-1)?.step ?? -1);
  const added = transactions.map(({ body }) => body).filter((body) => kindOf(body) === 'reading');
  const readings = [...before.readings.filter(isOpen), ...added];
  return { bills: { billedWh, trades: trades.filter(isOpen), readings }, broken };
}

/**
 * Settled steps from version 6 on with exact readings only. Excluded, because they resell by design: the plain static
 * key, and steps whose feed-in price exceeds the purchase price.
 */
export function fullyNettedSteps(parent: ReferenceState, { settlements }: Receipts): number[] {
  return [...new Set(settlements.map(({ step }) => step))].filter((step) => {
    const cleared = clearedStepOf(parent, step);
    // A step that clears and settles in one block leaves no record of its policy.
    const candidates = cleared === undefined ? [parent, ...parent.pendingPolicies] : [cleared];
    return (
      candidates.every(({ policy }) => policy.tariff.sharing?.key !== STATIC_KEY) &&
      settlements.every(
        ({ step: own, sharing }) =>
          own !== step ||
          (sharing?.metering === EXACT_METERING && sharing.sellMicroEurPerKwh <= sharing.buyMicroEurPerKwh),
      )
    );
  });
}

/** In a fully netted step the grid buys or sells, never both. */
export function checkResale(parent: ReferenceState, receipts: Receipts): string[] {
  return fullyNettedSteps(parent, receipts).flatMap((step) => {
    const totalWh = (side: 'buyer' | 'seller') =>
      receipts.trades
        .filter((trade) => trade.step === step && trade[side] === AGGREGATOR)
        .reduce((sum, { energyWh }) => sum + energyWh, 0);
    const resoldWh = Math.min(totalWh('buyer'), totalWh('seller'));
    return resoldWh === 0 ? [] : [`step ${step}: the grid bought and resold ${resoldWh} Wh`];
  });
}

/** Outages that a block of version 6 corrects and that lasted longer than version 5's true-up period. */
export function longOutages(
  { stepMs, trueUpMs }: Params,
  parent: ReferenceState,
  { settlements }: Receipts,
): number {
  return settlements.filter(
    ({ step, member, correctedWh, sharing }) =>
      sharing !== undefined &&
      correctedWh > 0 &&
      (step - parent.accounts[member]!.nextMeteredStep) * stepMs > trueUpMs,
  ).length;
}
