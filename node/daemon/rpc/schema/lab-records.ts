/** The `lab_*` methods that serve what the report of a testnet needs beyond the chain. Read-only, and testnets only. */
import * as z from 'zod';
import { accountName, hash, ms, text, uint, uint32 } from './common.ts';
import { method } from './method.ts';
import { SAMPLE_HASH } from './samples.ts';

/** The content of a file, in that file's format. */
const document = () => z.record(z.string(), z.unknown());
const steps = () => uint32().describe('leave out this step and later ones');
const damagedLines = () => uint32().describe("lines of the node's journal that were skipped");
const energies = () => ({
  loadWh: uint(),
  pvWh: uint(),
  storedWh: uint(),
  importRegisterWh: uint().optional(),
  exportRegisterWh: uint().optional(),
});

function nodeRecord() {
  return z.strictObject({
    startsMs: z.array(ms()).describe("each start, on the chain's clock"),
    household: document().nullable().describe('the setting in node.json'),
    feedsSeed: text(20),
    model: document().nullable().describe('home-model.json'),
    withheld: z
      .array(z.enum(['supplier', 'loadWh', 'pvWh']))
      .describe('parts of the model that are left out without the token'),
    damagedLines: damagedLines(),
    blocksMined: uint32().describe('over all starts'),
    blocksStale: uint32(),
    tips: z
      .array(z.strictObject({ hash: hash(), atMs: ms() }))
      .describe('when a full node first followed each new block; the earliest 20,000'),
    mining: z
      .strictObject({
        mined: z.array(z.strictObject({ height: uint32(), hash: hash(), minedMs: ms() })),
        finalHeights: z.array(z.strictObject({ height: uint32(), atMs: ms() })),
      })
      .optional()
      .describe(
        'its own blocks, and each change of its final height within `tips`; absent if it has mined none',
      ),
    expired: z.array(
      z.strictObject({
        id: hash(),
        kind: text(40),
        step: uint32(),
        account: accountName().optional(),
        sequence: uint32().optional(),
        parties: z.array(accountName()).optional(),
        receivedMs: ms().optional().describe("on this node's clock"),
      }),
    ),
    deliveries: z
      .array(
        z.strictObject({
          step: uint32(),
          ...energies(),
          flexibleWh: uint(),
          curtailedWh: uint(),
          shortfallWh: uint().optional(),
        }),
      )
      .describe('of a home that is simulated in the node'),
  });
}

function homesLine() {
  const counters = {
    lossWh: uint(),
    flexibleWh: uint().optional(),
    curtailedWh: uint().optional(),
    shortfallWh: uint().optional(),
  };
  return z.strictObject({
    step: uint32(),
    homes: z.record(z.string(), z.strictObject({ ...energies(), ...counters })),
  });
}

export const labRecordMethods = {
  lab_getTestnet: method({
    summary: "Testnet only: get the testnet's manifest and the address of every node",
    access: 'read',
    light: false,
    result: () =>
      z.strictObject({
        manifest: document().describe('manifest.json; without the token, members have their ids as names'),
        withheldTariffs: uint32().describe("members' own tariffs that are left out without the token"),
        urls: z.array(text(300)).describe("JSON-RPC addresses, in the order of the manifest's nodes"),
        stopped: z.array(text()).describe("a local testnet's processes that a command has stopped or paused"),
        steps: uint32().nullable().describe("what a report covers by default; null: the preset's steps"),
      }),
    example: () => ({
      params: {},
      result: {
        manifest: { preset: 'demo', nodes: [{ name: 'n01' }] },
        withheldTariffs: 0,
        urls: ['http://n01:8645'],
        stopped: [],
        steps: 24,
      },
    }),
  }),
  lab_getRecord: method({
    summary: "Testnet only: get this node's starts, home, block arrivals and expired transactions",
    access: 'read',
    light: true,
    callsPerMinute: 600,
    params: () =>
      z.strictObject({
        steps: steps(),
        history: z.boolean().default(false).describe("include the warm-up's history, which all homes share"),
      }),
    result: nodeRecord,
    example: () => ({
      params: { steps: 24 },
      result: {
        startsMs: [1_723_712_400_000],
        household: null,
        feedsSeed: '42',
        model: null,
        withheld: [],
        damagedLines: 0,
        blocksMined: 5,
        blocksStale: 0,
        tips: [{ hash: SAMPLE_HASH, atMs: 1_723_712_484_000 }],
        expired: [],
        deliveries: [],
      },
    }),
  }),
  lab_getPolicyResults: method({
    summary: "Testnet only: get the final decisions of this node's policy file",
    access: 'read',
    light: false,
    callsPerMinute: 600,
    params: () => z.strictObject({ steps: steps() }),
    result: () =>
      z.strictObject({
        policy: text().nullable().describe('its name; null before the first result'),
        measure: text().nullable(),
        fileHashes: z
          .array(text())
          .describe('SHA-256 of each version of the file that decided one of the steps'),
        isComplete: z.boolean().describe('the last of the steps, or a later one, is decided'),
        results: z.array(document()),
        damagedLines: damagedLines(),
      }),
    example: () => ({
      params: { steps: 24 },
      result: {
        policy: null,
        measure: null,
        fileHashes: [],
        isComplete: false,
        results: [],
        damagedLines: 0,
      },
    }),
  }),
  lab_getHomes: method({
    summary: "Testnet only: get the simulated meters' counters of load, PV and battery at the end of steps",
    access: 'read',
    light: false,
    params: () => z.strictObject({ steps: steps(), fromStep: uint32().default(0) }),
    result: () => z.strictObject({ lines: z.array(homesLine()) }),
    example: () => ({
      params: { steps: 1 },
      result: {
        lines: [{ step: 0, homes: { 'p-0000': { loadWh: 310, pvWh: 920, storedWh: 400, lossWh: 21 } } }],
      },
    }),
  }),
};
