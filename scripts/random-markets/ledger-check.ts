/** Rebuilds balances from receipts and compares them with the ledger, checking conservation to the nanoEUR and Wh. */
import { AGGREGATOR, FUND, NETWORK_OPERATOR, TREASURY } from '../../node/protocol/accounts.ts';
import type { Receipts, SettlementLine, Trade } from '../../node/protocol/receipts.ts';
import type { StateStore } from '../../node/protocol/state-store.ts';
import { BPS_ONE, valueNanoEur } from '../../node/protocol/units.ts';

const SYSTEM = [AGGREGATOR, NETWORK_OPERATOR, FUND, TREASURY];

/** Absolute errors; all are 0 in a sound market. */
export interface ConservationErrors {
  /** Error in the sum of all balances, and in each balance compared with the receipts. */
  nanoEur: bigint;
  /** Energy sold without a buyer, and metered energy without a trade. */
  wh: number;
}

export interface LedgerCheck {
  /** Applies the next block's receipts and checks the resulting state. */
  take(receipts: Receipts, state: StateStore): void;
  errors(): ConservationErrors;
}

function magnitude(value: bigint): bigint {
  return value < 0n ? -value : value;
}

export function balances(state: StateStore): Map<number, bigint> {
  const all = new Map<number, bigint>();
  for (const [member, { creditNanoEur, debitNanoEur }] of state.accounts().entries()) {
    all.set(member, creditNanoEur - debitNanoEur);
  }
  for (const account of SYSTEM) {
    const { creditNanoEur, debitNanoEur } = state.systemBalance(account);
    all.set(account, creditNanoEur - debitNanoEur);
  }
  return all;
}

/** Books a trade's payments; the miner's share of the fee goes to `author`. */
function book(
  deltas: Map<number, bigint>,
  trade: Trade,
  terms: { author: number; minerShareBps: bigint },
): void {
  const add = (account: number, nanoEur: bigint) =>
    deltas.set(account, (deltas.get(account) ?? 0n) + nanoEur);
  const { seller, buyer, feeNanoEur, sellerBonusNanoEur, buyerBonusNanoEur, penaltyNanoEur } = trade;
  const value = valueNanoEur(trade.energyWh, trade.priceMicroEurPerKwh);
  const mined = (feeNanoEur * terms.minerShareBps) / BigInt(BPS_ONE);
  add(buyer, -value - feeNanoEur - penaltyNanoEur + buyerBonusNanoEur);
  add(seller, value + sellerBonusNanoEur);
  add(FUND, penaltyNanoEur - sellerBonusNanoEur - buyerBonusNanoEur);
  add(NETWORK_OPERATOR, feeNanoEur - mined);
  add(terms.author, mined);
}

/** Books the payments of a version 6 line. Pool and relief payments must cancel between members. */
function bookSharing(deltas: Map<number, bigint>, { member, sharing, incentives }: SettlementLine): void {
  if (sharing === undefined) return;
  const add = (account: number, nanoEur: bigint) =>
    deltas.set(account, (deltas.get(account) ?? 0n) + nanoEur);
  const pooled = valueNanoEur(sharing.nettedBoughtWh - sharing.nettedSoldWh, sharing.poolMicroEurPerKwh);
  const announced = incentives ? incentives.rewardNanoEur - incentives.levyNanoEur : 0n;
  const fromFund = sharing.bonusNanoEur + sharing.incentiveNanoEur + sharing.refundNanoEur + announced;
  add(member, fromFund + sharing.reliefNanoEur - sharing.reliefPaidNanoEur - pooled - sharing.chargesNanoEur);
  add(NETWORK_OPERATOR, sharing.chargesNanoEur);
  add(FUND, -fromFund);
}

/** Wh sold between members without a matching purchase, and metered Wh that no trade settles. */
function energyErrorWh({ trades, settlements }: Receipts, agreed: Map<number, number>): number {
  let error = 0;
  const grid = new Map<string, number>();
  for (const { step, kind, buyer, seller, energyWh } of trades) {
    if (buyer !== AGGREGATOR && seller !== AGGREGATOR) {
      agreed.set(step, (agreed.get(step) ?? 0) + energyWh);
      continue;
    }
    const key = `${step}/${kind === 2 ? buyer : seller}`;
    grid.set(key, (grid.get(key) ?? 0) + (kind === 2 ? energyWh : -energyWh));
  }
  const perStep = new Map<number, { boughtWh: number; soldWh: number; nettedWh: number }>();
  for (const line of settlements) {
    const { step, member, importWh, exportWh, correctedWh, boughtWh, soldWh, sharing } = line;
    const nettedWh = sharing === undefined ? 0 : sharing.nettedBoughtWh - sharing.nettedSoldWh;
    const sums = perStep.get(step) ?? { boughtWh: 0, soldWh: 0, nettedWh: 0 };
    perStep.set(step, {
      boughtWh: sums.boughtWh + boughtWh,
      soldWh: sums.soldWh + soldWh,
      nettedWh: sums.nettedWh + nettedWh,
    });
    const bought = boughtWh - soldWh + nettedWh + (grid.get(`${step}/${member}`) ?? 0);
    error += Math.abs(importWh - exportWh - correctedWh - bought);
  }
  for (const [step, { boughtWh, soldWh, nettedWh }] of perStep) {
    error += Math.abs(nettedWh) + Math.abs(boughtWh - soldWh) + Math.abs(boughtWh - (agreed.get(step) ?? 0));
    agreed.delete(step);
  }
  return error;
}

export function createLedgerCheck(state: StateStore, author: number): LedgerCheck {
  let before = balances(state);
  const minerShareBps = BigInt(state.policy().minerFeeShareBps);
  const agreed = new Map<number, number>();
  const errors: ConservationErrors = { nanoEur: 0n, wh: 0 };
  return {
    take(receipts, after) {
      const deltas = new Map<number, bigint>();
      for (const trade of receipts.trades) book(deltas, trade, { author, minerShareBps });
      for (const line of receipts.settlements) bookSharing(deltas, line);
      const now = balances(after);
      let total = 0n;
      for (const [account, balance] of now) {
        errors.nanoEur += magnitude(balance - (before.get(account) ?? 0n) - (deltas.get(account) ?? 0n));
        total += balance;
      }
      errors.nanoEur += magnitude(total);
      errors.wh += energyErrorWh(receipts, agreed);
      before = now;
    },
    errors: () => errors,
  };
}
