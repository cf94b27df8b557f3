/** A chain that moves money in every way that its protocol has, and that can fork. */

import type { Execution } from '../../../chain/consensus/apply-block.ts';
import { createGenesisBlock } from '../../../chain/consensus/genesis.ts';
import { type HeaderNode, marketClockMs } from '../../../chain/consensus/header-chain.ts';
import { createTestChain, mineBlock, signTransaction } from '../../../chain/consensus/testing/helpers.ts';
import { createChain } from '../../../chain/core/chain.ts';
import { emptyReceipts } from '../../../chain/market/context.ts';
import { flatTariff } from '../../../chain/market/sharing/testing/community.ts';
import {
  accountSigner,
  ask,
  bid,
  contract,
  createTestMember,
  decree,
  EUR,
  observation,
  reading,
  register,
  sealed,
} from '../../../chain/market/testing/helpers.ts';
import { AGGREGATOR, FUND, NETWORK_OPERATOR } from '../../../chain/protocol/accounts.ts';
import { bodyRoot, kindOf } from '../../../chain/protocol/codec.ts';
import { NO_RATES } from '../../../chain/protocol/incentives.ts';
import { POSTING_KINDS, type PostingKind } from '../../../chain/protocol/membership.ts';
import type { Block, Transaction, TransactionBody } from '../../../chain/protocol/types.ts';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import { createChainStore } from '../../store/chain/chain-store.ts';
import { addBlocks } from './stored-blocks.ts';

/** The member that joins. Members 0 to 2 mine. */
export const JOINER = 4;
const JOINED_STEP = 5;

/** Net import in each step, by member. */
const FLOWS_WH = [-2600, 1900, 700, -300, 450];

const SEALED = { sealedOrders: true, revealWindowMs: 8000, depositNanoEur: EUR / 20n };

export interface Mined {
  node: HeaderNode;
  block: Block;
  execution: Execution;
  /** The transactions that wait for a later block of this branch. */
  pending: readonly Transaction[];
}

const POSTINGS: readonly (readonly [PostingKind, number])[] = [
  ['payment', 1],
  ['payout', 0],
  ['correction-credit', 2],
  ['correction-debit', 3],
  ['reward', 1],
  ['penalty', 2],
  ['deposit', FUND],
  ['payment', AGGREGATOR],
  ['payout', NETWORK_OPERATOR],
];

function listAdministration(version: number): TransactionBody[] {
  const application = register(1, createTestMember(JOINER, { connectionW: 20_000 }));
  const entries = POSTINGS.map(([kind, account], i) => ({
    kind: POSTING_KINDS.indexOf(kind),
    account,
    amountNanoEur: 10_000_000n * BigInt(i + 1),
    reference: kind === 'reward' || kind === 'penalty' ? 0n : BigInt(i + 1),
    fromStep: 0,
    untilStep: 1,
    importWh: 0,
    exportWh: 0,
  }));
  const rates = { ...NO_RATES, importLevyMicroEurPerKwh: 30_000, sharedRewardMicroEurPerKwh: 5000 };

  return [
    application,
    decree('admit', { step: 2, sequence: 0 }, { registration: bodyRoot(application), miner: false }),
    ...(version >= 6 ? [decree('post', { step: 5, sequence: 1 }, { entries })] : []),
    ...(version >= 7
      ? [decree('announce', { step: 6, sequence: 2 }, { entries: [{ step: 9, ...rates }] })]
      : []),
  ];
}

/** Member 2 never reveals a sealed order, and member 3 sends every other reading. */
function listStepBodies(genesisRoot: Uint8Array, step: number, isSealed: boolean): TransactionBody[] {
  const orders = [
    ask({ step, account: 0, energyWh: 1200 + step, limit: 120_000 }),
    bid({ step, account: 1, energyWh: 900, limit: 260_000 }),
    bid({ step, account: 2, energyWh: 300, limit: 250_000 }),
    ...(step >= JOINED_STEP ? [bid({ step, account: JOINER, energyWh: 200, limit: 270_000 })] : []),
  ];
  const sealOrder = (order: TransactionBody) => {
    const { commit, reveal } = sealed(genesisRoot, order);
    return order.account === 2 ? [commit] : [commit, reveal];
  };

  const readings = FLOWS_WH.flatMap((flowWh, member) => {
    const steps = member === JOINER ? step + 1 - JOINED_STEP : step + 1;
    if (steps <= 0 || (member === 3 && step % 2 === 1)) return [];
    return reading(step, member, Math.max(0, flowWh) * steps, Math.max(0, -flowWh) * steps);
  });

  return [
    ...(isSealed ? orders.flatMap(sealOrder) : orders),
    contract({ step, seller: 0, buyer: 1, energyWh: 500, price: 150_000 }),
    observation(step, 0, 90_000),
    ...readings,
  ];
}

/** Block 15 + 6s clears step s, unless it waits for a reveal, and block 27 + 6s settles it. */
export function createBusyChain({ version = 7, isSealed = false } = {}) {
  const { sharing, ...tariff } = flatTariff({ networkMicroEurPerKwh: 20_000 });
  const { rules, genesisNode, genesisState } = createTestChain({
    version,
    members: JOINER,
    miners: 3,
    oracles: 1,
    zones: 2,
    member: { connectionW: 20_000 },
    params: { authorSpacing: 0, thinMarketMembers: 0, ...(isSealed && SEALED) },
    policy: {
      tariff: { ...tariff, sharedMicroEurPerKwh: 7000, ...(version >= 6 && { sharing: sharing! }) },
      networkFeeBps: 1000,
      minerFeeShareBps: 3333,
    },
  });
  const sign = (body: TransactionBody) =>
    signTransaction(rules, body, kindOf(body) === 'register' ? [accountSigner(JOINER)] : undefined);

  const block = createGenesisBlock(rules.genesis, genesisState);
  const first = mineBlock(rules, { parent: genesisNode, state: genesisState }).execution;
  const execution = { ...first, state: genesisState, receipts: emptyReceipts() };
  const chain = createChain(rules, { genesis: block, headers: [], execution, finalHeight: 0 });
  const store = createChainStore(createMemoryStore(), 0n);
  store.index.enable();

  function mine(parent: Mined, author: number): Mined {
    const { height } = parent.node;
    const due = height % 6 === 0 ? listStepBodies(rules.genesisRoot, height / 6, isSealed) : [];
    const candidates = [...parent.pending, ...due.map(sign)];
    const mined = mineBlock(
      rules,
      { parent: parent.node, state: parent.execution.state, author },
      candidates,
    );

    const added = chain.addHeader(mined.block.signedHeader, Number.MAX_SAFE_INTEGER);
    if (added.outcome !== 'added' || chain.addBody(added.node, mined.block) !== null)
      throw new Error(`block ${mined.node.height} was rejected`);
    chain.advance(() => true);
    addBlocks(store, [mined]);

    return { ...mined, pending: candidates.filter((each) => !mined.block.transactions.includes(each)) };
  }

  /** Mines on the last block of `branch` up to a height, and returns the longer branch. */
  function extend(
    branch: readonly Mined[],
    height: number,
    authors: readonly number[],
    bodies: TransactionBody[] = [],
  ) {
    const last = branch.at(-1)!;
    const longer = branch.with(-1, { ...last, pending: [...last.pending, ...bodies.map(sign)] });
    while (longer.length <= height)
      longer.push(mine(longer.at(-1)!, authors[longer.length % authors.length]!));
    return longer;
  }

  const core = { chain, mempool: { list: () => [] }, clockMs: () => marketClockMs(chain.tip()) };
  const config = { name: 'n01', member: null, lab: null, roles: [] };
  const access = {
    core,
    store,
    config,
    network: { peerId: 'self' },
    nowMs: core.clockMs,
    dataDir: '/data/n01',
    refusedBlocks: () => [],
  };

  const genesis: Mined = {
    node: genesisNode,
    block,
    execution,
    pending: listAdministration(version).map(sign),
  };
  return { access: access as unknown as NodeAccess, start: [genesis], extend };
}
