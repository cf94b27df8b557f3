/**
 * A chain of protocol 7 that is small enough to work out by hand. The aggregator sells at 30 ct/kWh and buys at 10.
 * Block 15 + 6s clears step s, and block 27 + 6s settles it. At the tip, block 45, steps 0 to 3 are settled, step 5 is
 * in delivery, and steps 6 and 7 take orders.
 */
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { signTransaction } from '../../../chain/consensus/testing/helpers.ts';
import {
  accountSigner,
  ask,
  bid,
  cancel,
  contract,
  observation,
  regulatorSigner,
} from '../../../chain/market/testing/helpers.ts';
import { transactionIdHex } from '../../../chain/protocol/codec.ts';
import type { Transaction, TransactionBody } from '../../../chain/protocol/types.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import type { HandlerName } from '../../rpc/schema/methods.ts';
import { callersOf } from './access.ts';
import { plannedChain } from './planned-chain.ts';

export const BODIES = {
  contract: contract({ step: 0, seller: 0, buyer: 1, energyWh: 1000, price: 150_000 }),

  // The first two meet at 17 ct.
  filledAsk: ask({ step: 1, account: 0, energyWh: 1500, limit: 120_000 }),
  filledBid: bid({ step: 1, account: 1, energyWh: 1500, limit: 220_000 }),
  highAsk: ask({ step: 1, account: 3, energyWh: 500, limit: 280_000 }),
  higherAsk: ask({ step: 1, account: 3, energyWh: 600, limit: 290_000, sequence: 1 }),
  lowBid: bid({ step: 1, account: 2, energyWh: 700, limit: 110_000, sequence: 1 }),
  cancelledBid: bid({ step: 1, account: 2, energyWh: 300, limit: 250_000 }),
  cancellation: cancel(1, 2),

  shortAsk: ask({ step: 2, account: 0, energyWh: 500, limit: 250_000 }),
  partlyFilledBid: bid({ step: 2, account: 1, energyWh: 800, limit: 250_000 }),

  unsettledBid: bid({ step: 4, account: 2, energyWh: 100, limit: 200_000 }),
  openAsk: ask({ step: 6, account: 1, energyWh: 100, limit: 200_000, sequence: 1 }),
};

const observations = [0, 1, 2].map((oracle) => observation(0, oracle, 90_000, 1250));

const planned = plannedChain(
  [
    { flowsWh: [-1000, 3000, 0, 0], bodies: [...Object.values(BODIES), ...observations] },
    { flowsWh: [-1500, 1500, 400, 0] },
    { flowsWh: [-500, 800, 0, 0] },
    { flowsWh: [-700, 200, 100, 0], silent: [3] },
  ],
  { version: 7, regulators: 2, grantNanoEur: 1_000_000_000n, policy: { objective: 0 } },
);

export const { state } = planned;
export const { chain } = planned.access.core;

export const getBlock = (height: number): HeaderNode => chain.mainChainAt(height)!;
export const sign = (body: TransactionBody): Transaction => signTransaction(chain.rules, body);
export const identify = (body: TransactionBody): string => transactionIdHex(sign(body));
export const toNanoEur = (cents: number): string => String(Math.round(cents * 1e7));

/** The start of a step's delivery on the market clock, and on the calendar. */
export const toClockMs = (step: number): number => 1_755_250_024_000 + 12_000 * step;
export const toCalendarMs = (step: number): number => Date.parse('2025-08-15T00:00+02:00') + 3_600_000 * step;

/** The named parts are merged with the node's own; any other field of `NodeAccess` is replaced. */
interface Changes
  extends Partial<Record<'config' | 'core' | 'chain' | 'state' | 'store' | 'network', object>> {
  pending?: TransactionBody[];
}

function createCore(changes: Changes): object {
  const execution = { ...chain.execution(chain.tip()), state: { ...state, ...changes.state } };
  const entries = (changes.pending ?? []).map((body, i) => ({
    transaction: sign(body),
    receivedMs: 1000 + i,
    bytes: 100 + i,
  }));
  const get = (id: string) => entries.find(({ transaction }) => transactionIdHex(transaction) === id);

  return {
    ...planned.access.core,
    chain: { ...chain, finalOnDisk: () => getBlock(33), execution: () => execution, ...changes.chain },
    mempool: {
      list: () => entries,
      get,
      find: () => undefined,
      isKnown: () => false,
      firstSeenMs: (id: string) => get(id)?.receivedMs,
    },
    stats: () => ({
      reorganisations: 3,
      deepestReorganisation: 2,
      blocksReplaced: 4,
      blocksMined: 9,
      blocksStale: 1,
    }),
    sync: { status: () => ({ state: 'in-sync', cause: null, isBehind: false, gap: null, targetHeight: 45 }) },
    ...changes.core,
  };
}

/** The node of member 1, with a regulator's key. Block 33 is final. What it submits goes to `sent`, not to the chain. */
export function createNode(changes: Changes = {}) {
  const sent: TransactionBody[] = [];
  const access = {
    ...planned.access,
    version: '1.2.3',
    startedMs: 77,
    signer: accountSigner(1),
    regulator: regulatorSigner(0),
    agent: null,
    miner: null,
    nowMs: planned.access.core.clockMs,
    reorgs: () => [],
    refusedBlocks: () => [],
    damage: () => [],
    unready: () => [],
    transactionStatus: () => ({ status: 'unknown' }),
    async submit(transaction: Transaction) {
      sent.push(transaction.body);
      return { idHex: transactionIdHex(transaction), violation: null };
    },
    ...changes,
    core: createCore(changes),
    store: { ...planned.access.store, ...changes.store },
    config: {
      ...planned.access.config,
      name: 'home',
      member: 1,
      household: null,
      metering: {},
      ...changes.config,
    },
    network: {
      peerId: 'self',
      addresses: () => ['/own'],
      peers: () => [{}],
      meshPeers: () => [{}],
      ...changes.network,
    },
  } as unknown as NodeAccess;

  const { call, fail } = callersOf(access);
  const refuse = async (method: HandlerName, params?: unknown): Promise<string> =>
    (await fail(method, params)).data.reason;
  return { access, sent, call, fail, refuse };
}
