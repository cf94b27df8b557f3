import * as z from 'zod';
import { DAY_MS } from '../../../platform/util/time.ts';
import { accountParam, hexBytes, int32, MAX_TRANSACTION_BYTES, text, uint, uint32 } from './common.ts';
import { method } from './method.ts';

const MAX_RULES = 16;
const MAX_PEERS = 1024;
const MAX_DELAY_MS = 60_000;
export const MAX_KBIT_PER_SECOND = 10_000_000;

const bandwidth = () => z.int().min(1).max(MAX_KBIT_PER_SECOND);

function linkRule() {
  return z.strictObject({
    name: z.string().regex(/^[a-z][a-z0-9-]{0,31}$/),
    peers: z
      .array(text(100))
      .max(MAX_PEERS)
      .describe('peer ids; * matches every peer, and a list of only !ID entries matches all others'),
    drop: z.boolean().default(false).describe('the link is closed and refused in both directions'),
    swallow: z
      .boolean()
      .default(false)
      .describe('outgoing bytes are dropped while the connection stays open'),
    delayMs: uint(MAX_DELAY_MS).default(0).describe('added outgoing latency'),
    jitterMs: uint(MAX_DELAY_MS).default(0).describe('maximum additional random latency'),
    kbitPerSecond: bandwidth().nullable().default(null).describe('null: unlimited'),
    blackHole: z
      .boolean()
      .optional()
      .describe('bytes of both directions are dropped; a connection that lost some stays open and silent'),
    downloadKbitPerSecond: bandwidth()
      .optional()
      .describe('incoming bandwidth from all of these peers together'),
    addresses: z
      .array(text(200))
      .max(MAX_PEERS)
      .optional()
      .describe('multiaddresses that the node may dial besides those it knows'),
  });
}

function rules() {
  return z.strictObject({ rules: z.array(linkRule()).max(MAX_RULES) });
}

function skew() {
  return z.strictObject({ skewMs: z.int().min(-DAY_MS).max(DAY_MS) });
}

function contract() {
  return z.strictObject({
    transaction: hexBytes()
      .max(2 * MAX_TRANSACTION_BYTES)
      .describe('SSZ bytes with the signatures so far'),
  });
}

const SAMPLE = {
  rules: [
    {
      name: 'slow',
      peers: ['*'],
      drop: false,
      swallow: false,
      delayMs: 300,
      jitterMs: 50,
      kbitPerSecond: null,
    },
  ],
};

export const devMethods = {
  dev_getLinks: method({
    summary: 'Development only: list injected link faults',
    access: 'admin',
    writes: false,
    light: true,
    result: rules,
    example: () => ({ params: {}, result: SAMPLE }),
  }),
  dev_setLinks: method({
    summary: 'Development only: replace the injected link faults',
    access: 'admin',
    light: true,
    params: rules,
    result: rules,
    example: () => ({ params: SAMPLE, result: SAMPLE }),
  }),
  dev_setClockSkew: method({
    summary: "Development only: set the node's offset from the system clock",
    access: 'admin',
    light: true,
    params: skew,
    result: skew,
    example: () => ({ params: { skewMs: 14_000 }, result: { skewMs: 14_000 } }),
  }),
  dev_draftContract: method({
    summary: 'Development only: check a negotiated trade against the pending trades, and return it unsigned',
    access: 'admin',
    writes: false,
    light: false,
    params: () =>
      z.strictObject({
        seller: accountParam(),
        buyer: accountParam(),
        step: uint32(),
        energyWh: uint32().min(1),
        priceMicroEurPerKwh: int32(),
        pending: z
          .array(contract())
          .max(1024)
          .optional()
          .describe('earlier negotiated trades that may not have reached this node yet'),
      }),
    result: contract,
    example: () => ({
      params: { seller: 'p-0000', buyer: 'p-0001', step: 4, energyWh: 400, priceMicroEurPerKwh: 180_000 },
      result: { transaction: '0800' },
    }),
  }),
  dev_signContract: method({
    summary:
      'Development only: sign the draft of a negotiated trade, first as its seller and then as its buyer, for tx_submit',
    access: 'admin',
    light: true,
    params: contract,
    result: contract,
    example: () => ({ params: { transaction: '0800' }, result: { transaction: '0800' } }),
  }),
};
