/** Bilateral contracts: agreed off chain, valid on chain within both parties' headroom. */
import { accountName } from '../../protocol/accounts.ts';
import { payloadOf } from '../../protocol/codec.ts';
import { currencyScale, priceLimitMicroEurPerKwh } from '../../protocol/currency-scale.ts';
import type { ContractEntry } from '../../protocol/state.ts';
import type { TransactionBody } from '../../protocol/types.ts';
import { valueNanoEur } from '../../protocol/units.ts';
import { ASK, BID } from '../clearing/interface.ts';
import type { BlockContext } from '../context.ts';
import { contractFeeMicroEurPerKwh } from '../fees.ts';
import { type Violation, violation } from '../violation.ts';
import { orderWindow } from '../windows.ts';
import { checkCredit, checkHeadroom, checkTrader, checkWindow, type Rule, reserve } from './shared.ts';

/** Worst-case cost to each party: price plus fee for the buyer, a negative price for the seller. */
export function contractReserves(
  contract: Pick<ContractEntry, 'energyWh' | 'priceMicroEurPerKwh' | 'feeMicroEurPerKwh'>,
): { buyerNanoEur: bigint; sellerNanoEur: bigint } {
  const { energyWh, priceMicroEurPerKwh, feeMicroEurPerKwh } = contract;
  const buyerNanoEur = valueNanoEur(energyWh, priceMicroEurPerKwh + feeMicroEurPerKwh);
  const sellerNanoEur = -valueNanoEur(energyWh, priceMicroEurPerKwh);
  return {
    buyerNanoEur: buyerNanoEur > 0n ? buyerNanoEur : 0n,
    sellerNanoEur: sellerNanoEur > 0n ? sellerNanoEur : 0n,
  };
}

export function buildContractEntry(context: BlockContext, body: TransactionBody): ContractEntry {
  const { buyer, energyWh, priceMicroEurPerKwh, buyerSequence } = payloadOf(body, 'contract');
  const seller = body.account;
  const zones = {
    seller: context.state.member(seller).neighbourhood,
    buyer: context.state.member(buyer).neighbourhood,
  };
  const feeMicroEurPerKwh = contractFeeMicroEurPerKwh(context.state.policy(), zones, priceMicroEurPerKwh);
  const { sequence } = body;
  return { seller, sequence, buyer, buyerSequence, energyWh, priceMicroEurPerKwh, feeMicroEurPerKwh };
}

function checkContract(context: BlockContext, body: TransactionBody): Violation | null {
  const { step, account: seller, sequence } = body;
  const { buyer, energyWh, priceMicroEurPerKwh, expiryHeight, buyerSequence } = payloadOf(body, 'contract');
  const { contractQuota } = context.genesis.params;

  const refused =
    checkWindow(context, step, orderWindow(context.genesis, step)) ??
    checkTrader(context, seller, step) ??
    checkTrader(context, buyer, step);
  if (refused) return refused;

  if (seller === buyer)
    return violation('CONTRACT_ONESELF', `${accountName(seller)} is both buyer and seller`);
  if (context.height > expiryHeight) {
    return violation(
      'CONTRACT_EXPIRED',
      `expired after block ${expiryHeight}; the height is ${context.height}`,
    );
  }

  if (Math.max(sequence, buyerSequence) >= contractQuota) {
    return violation(
      'TX_OVER_QUOTA',
      `sequences ${sequence} and ${buyerSequence}, the quota is ${contractQuota} negotiated trades per side and step`,
    );
  }
  if (
    Math.abs(priceMicroEurPerKwh) > priceLimitMicroEurPerKwh(currencyScale(context.state.policy().tariff))
  ) {
    return violation('CONTRACT_PRICE', `${priceMicroEurPerKwh} microEUR/kWh is out of range`);
  }

  const selling = context.bookUse(step, seller);
  const buying = context.bookUse(step, buyer);
  if (selling.sold.has(sequence) || buying.bought.has(buyerSequence)) {
    return violation(
      'TX_DUPLICATE',
      `negotiated trade ${sequence} of the seller or ${buyerSequence} of the buyer exists`,
    );
  }

  // Energy must not be sold twice, so both parties' limits count orders and contracts together.
  const { buyerNanoEur, sellerNanoEur } = contractReserves(buildContractEntry(context, body));
  return (
    checkHeadroom(context, selling, { account: seller, step, side: ASK, energyWh }) ??
    checkHeadroom(context, buying, { account: buyer, step, side: BID, energyWh }) ??
    checkCredit(context, buyer, buyerNanoEur) ??
    checkCredit(context, seller, sellerNanoEur)
  );
}

export const contractRule: Rule = {
  check: checkContract,
  apply(context, body) {
    const contract = buildContractEntry(context, body);
    context.addContract(body.step, contract);

    const { buyerNanoEur, sellerNanoEur } = contractReserves(contract);
    reserve(context, contract.buyer, buyerNanoEur);
    reserve(context, contract.seller, sellerNanoEur);
  },
};
