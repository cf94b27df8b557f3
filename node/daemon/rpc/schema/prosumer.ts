import * as z from 'zod';
import {
  accountName,
  accountParam,
  asOf,
  bps,
  cursorParam,
  hash,
  int32,
  limitParam,
  nanoEur,
  text,
  uint,
  uint32,
} from './common.ts';
import { method } from './method.ts';
import { SAMPLE_AS_OF, SAMPLE_ID } from './samples.ts';

export const MEMBER_STATUSES = ['active', 'suspended', 'expelled', 'left'] as const;

function prosumer() {
  return z.strictObject({
    id: accountName(),
    neighbourhood: uint(255),
    latitudeMicroDeg: int32().describe('rounded'),
    longitudeMicroDeg: int32(),
    connectionW: uint32(),
    pvWp: uint32(),
    batteryWh: uint32(),
    miner: z.boolean(),
    status: z.enum(MEMBER_STATUSES),
    suspendedUntilStep: uint32(),
    balanceNanoEur: nanoEur(),
    reservedNanoEur: nanoEur().describe('worst-case cost of open orders and negotiated trades'),
    creditLimitNanoEur: nanoEur(),
    p2pSteps: uint32(),
    gridSteps: uint32(),
    bonusBps: bps(),
    penaltyBps: bps(),
    importWh: uint().describe('last settled register value'),
    exportWh: uint(),
    sendsReadings: z.boolean().describe('false: the member has no node, or only mines'),
    lastReadingMs: uint()
      .nullable()
      .describe('calendar time at which its last settled reading ends; null: none yet'),
  });
}

const SAMPLE_PROSUMER = {
  id: 'p-0003',
  neighbourhood: 1,
  latitudeMicroDeg: 45_070_000,
  longitudeMicroDeg: 7_690_000,
  connectionW: 6000,
  pvWp: 3000,
  batteryWh: 10_000,
  miner: true,
  status: 'active' as const,
  suspendedUntilStep: 0,
  balanceNanoEur: '-106875000',
  reservedNanoEur: '135000000',
  creditLimitNanoEur: '50000000000',
  p2pSteps: 1,
  gridSteps: 0,
  bonusBps: 10_000,
  penaltyBps: 10_000,
  importWh: 1830,
  exportWh: 0,
  sendsReadings: true,
  lastReadingMs: 1_755_226_800_000,
};

export const prosumerMethods = {
  prosumer_list: method({
    summary: 'List members by number, with equipment, balances and counters',
    access: 'read',
    light: false,
    params: () =>
      z.strictObject({
        neighbourhood: uint(255).optional(),
        limit: limitParam(),
        cursor: cursorParam(),
      }),
    result: () =>
      z.strictObject({ items: z.array(prosumer()), nextCursor: z.string().nullable(), asOf: asOf() }),
    example: () => ({
      params: { limit: 1 },
      result: { items: [SAMPLE_PROSUMER], nextCursor: 'p-0004', asOf: SAMPLE_AS_OF },
    }),
  }),
  prosumer_listNames: method({
    summary: "List each testnet home's node name, member id and peer id; empty outside a testnet",
    access: 'read',
    light: true,
    result: () =>
      z.strictObject({
        items: z.array(
          z.strictObject({ node: text(64), member: accountName().nullable(), peerId: text(100).nullable() }),
        ),
        asOf: asOf(),
      }),
    example: () => ({
      params: {},
      result: { items: [{ node: 'n03', member: 'p-0002', peerId: '12D3KooWExample' }], asOf: SAMPLE_AS_OF },
    }),
  }),
  prosumer_get: method({
    summary: "Get a member's details",
    access: 'read',
    light: true,
    params: () => z.strictObject({ id: accountParam() }),
    result: () =>
      prosumer().extend({
        key: hash(),
        meterKey: hash(),
        heating: uint(255),
        residents: uint(255),
        areaM2: uint(0xffff),
        yearBuilt: uint(0xffff),
        creditNanoEur: nanoEur(),
        debitNanoEur: nanoEur(),
        substitutedWh: uint(),
        nextMeteredStep: uint32(),
        expulsionStep: uint32().optional().describe('the step in which a pending expulsion takes effect'),
        asOf: asOf(),
      }),
    example: () => ({
      params: { id: 'p-0003' },
      result: {
        ...SAMPLE_PROSUMER,
        key: SAMPLE_ID,
        meterKey: SAMPLE_ID,
        heating: 1,
        residents: 3,
        areaM2: 90,
        yearBuilt: 1975,
        creditNanoEur: '0',
        debitNanoEur: '106875000',
        substitutedWh: 0,
        nextMeteredStep: 3,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
};
