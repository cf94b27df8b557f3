/** Contracts between two members in the reference model. */
import { payloadOf } from '../../../chain/protocol/codec.ts';
import type { TransactionBody } from '../../../chain/protocol/types.ts';
import { SIDE } from './codes.ts';
import { headroomChecks, traderChecks } from './headroom.ts';
import { priceLimitOf } from './local-terms.ts';
import { feeBetween } from './prices.ts';
import {
  bookOf,
  contractReserves,
  type Progress,
  type ReferenceContract,
  type ReferenceState,
  withBook,
  withReserve,
} from './state.ts';
import { type Check, orderTiming } from './timing.ts';

/** The contract's book entry; both parties must exist. */
function contractOf(state: ReferenceState, body: TransactionBody): ReferenceContract {
  const payload = payloadOf(body, 'contract');
  const price = BigInt(payload.priceMicroEurPerKwh);
  const zoneOf = (member: number) => state.members[member]!.neighbourhood;
  return {
    seller: body.account,
    sequence: body.sequence,
    buyer: payload.buyer,
    buyerSequence: payload.buyerSequence,
    energyWh: BigInt(payload.energyWh),
    priceMicroEurPerKwh: price,
    feeMicroEurPerKwh: feeBetween(state, zoneOf(body.account), zoneOf(payload.buyer), price),
  };
}

export function contractChecks(progress: Progress, body: TransactionBody): Check[] {
  const { state, genesis, height } = progress;
  const { account: seller, sequence, step } = body;
  const { buyer, buyerSequence, expiryHeight, priceMicroEurPerKwh } = payloadOf(body, 'contract');
  const { contractQuota } = genesis.params;
  const { contracts } = bookOf(state, step);

  const general: Check[] = [
    ...orderTiming(progress, step),
    ...traderChecks(state, seller, step),
    ...traderChecks(state, buyer, step),
    ['CONTRACT_ONESELF', seller === buyer],
    ['CONTRACT_EXPIRED', height > expiryHeight],
    ['TX_OVER_QUOTA', sequence >= contractQuota || buyerSequence >= contractQuota],
    ['CONTRACT_PRICE', Math.abs(priceMicroEurPerKwh) > priceLimitOf(state.policy.tariff)],
    ['TX_DUPLICATE', contracts.some((entry) => entry.seller === seller && entry.sequence === sequence)],
    [
      'TX_DUPLICATE',
      contracts.some((entry) => entry.buyer === buyer && entry.buyerSequence === buyerSequence),
    ],
  ];
  if (state.members[seller] === undefined || state.members[buyer] === undefined) return general;

  const contract = contractOf(state, body);
  const reserves = contractReserves(contract);
  const { energyWh } = contract;
  return [
    ...general,
    ...headroomChecks(progress, step, {
      account: seller,
      side: SIDE.ask,
      energyWh,
      worstNanoEur: reserves.seller,
    }),
    ...headroomChecks(progress, step, {
      account: buyer,
      side: SIDE.bid,
      energyWh,
      worstNanoEur: reserves.buyer,
    }),
  ];
}

export function applyContract(state: ReferenceState, body: TransactionBody): ReferenceState {
  const contract = contractOf(state, body);
  const book = bookOf(state, body.step);
  const reserves = contractReserves(contract);
  const booked = withBook(state, { ...book, contracts: [...book.contracts, contract] });
  const buying = withReserve(booked, contract.buyer, reserves.buyer);
  return withReserve(buying, contract.seller, reserves.seller);
}
