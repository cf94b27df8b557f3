/** `market_getOrders` and `market_compareRules`: a step's order book, and its outcome under each clearing rule. */
import * as z from 'zod';
import { accountName, asOf, hash, int32, nanoEur, uint, uint32 } from './common.ts';
import { method } from './method.ts';
import { SAMPLE_AS_OF, SAMPLE_ID } from './samples.ts';
import { CLEARING_RULES, zonePrices } from './shared.ts';

function order() {
  return z.strictObject({
    account: accountName(),
    sequence: uint(0xffff),
    neighbourhood: uint(255),
    side: z.enum(['buy', 'sell']),
    energyWh: uint32(),
    limitMicroEurPerKwh: int32(),
    filledWh: uint32().nullable().describe('null: not cleared yet'),
    transaction: hash().describe('of the order, or of its reveal'),
  });
}

function contract() {
  return z.strictObject({
    seller: accountName(),
    buyer: accountName(),
    energyWh: uint32(),
    priceMicroEurPerKwh: int32(),
    transaction: hash(),
  });
}

function comparison() {
  return z.strictObject({
    rule: z.enum(CLEARING_RULES),
    inForce: z.boolean(),
    tradedWh: uint(),
    trades: uint32(),
    meanPriceMicroEurPerKwh: int32().nullable().describe('seller price, weighted by Wh; null: no trade'),
    zonePrices: zonePrices(),
    surplusNanoEur: nanoEur().describe('buyer limits minus seller limits and network fees'),
    buyersGainNanoEur: nanoEur().describe('buyer limits minus payments'),
    sellersGainNanoEur: nanoEur().describe('seller revenue minus limits'),
    networkFeesNanoEur: nanoEur(),
    fundNanoEur: nanoEur().describe('buyer payments minus seller revenue and fees'),
  });
}

const stepParams = () =>
  z.strictObject({ step: uint32().optional().describe('default: the newest cleared step') });

export const bookMethods = {
  market_getOrders: method({
    summary: "Get a step's negotiated trades, orders and auction fills",
    access: 'read',
    light: false,
    params: stepParams,
    result: () =>
      z.strictObject({
        step: uint32(),
        cleared: z.boolean(),
        rule: z.enum(CLEARING_RULES).nullable(),
        orders: z.array(order()).describe('by account and sequence'),
        contracts: z.array(contract()).describe('negotiated off-chain, in block order'),
        exact: z
          .boolean()
          .describe('clearing these orders again matches the receipts; true before gate closure'),
        asOf: asOf(),
      }),
    example: () => ({
      params: { step: 3 },
      result: {
        step: 3,
        cleared: true,
        rule: 'kda' as const,
        orders: [
          {
            account: 'p-0003',
            sequence: 0,
            neighbourhood: 1,
            side: 'buy' as const,
            energyWh: 750,
            limitMicroEurPerKwh: 180_000,
            filledWh: 750,
            transaction: SAMPLE_ID,
          },
        ],
        contracts: [
          {
            seller: 'p-0007',
            buyer: 'p-0003',
            energyWh: 400,
            priceMicroEurPerKwh: 121_000,
            transaction: SAMPLE_ID,
          },
        ],
        exact: true,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  market_compareRules: method({
    summary: "Compare all clearing rules on a step's order book",
    access: 'read',
    light: false,
    callsPerMinute: 120,
    params: stepParams,
    result: () => z.strictObject({ step: uint32(), rules: z.array(comparison()), asOf: asOf() }),
    example: () => ({
      params: { step: 3 },
      result: {
        step: 3,
        rules: [
          {
            rule: 'kda' as const,
            inForce: true,
            tradedWh: 750,
            trades: 1,
            meanPriceMicroEurPerKwh: 142_500,
            zonePrices: [{ zone: 1, priceMicroEurPerKwh: 142_500 }],
            surplusNanoEur: '45000000',
            buyersGainNanoEur: '28125000',
            sellersGainNanoEur: '16875000',
            networkFeesNanoEur: '0',
            fundNanoEur: '0',
          },
        ],
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
};
