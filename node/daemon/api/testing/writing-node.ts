/**
 * The full node of member 3 and of the regulator, with a real core and outbox but no peers. The test mines its blocks.
 * Steps last six blocks, and steps 0 and 1 are open after block 9.
 */

import { createGenesisBlock } from '../../../chain/consensus/genesis.ts';
import type { ChainRules } from '../../../chain/consensus/header.ts';
import { createTestChain, mineBlock, signTransaction } from '../../../chain/consensus/testing/helpers.ts';
import type { CoreEvent } from '../../../chain/core/events.ts';
import { createCore } from '../../../chain/core/node.ts';
import { flatTariff } from '../../../chain/market/sharing/testing/community.ts';
import { accountSigner, regulatorSigner, type TestCommunity } from '../../../chain/market/testing/helpers.ts';
import { announce, BlockAnnouncement } from '../../../chain/protocol/announcement.ts';
import { encode } from '../../../chain/protocol/codec.ts';
import type { Transaction, TransactionBody } from '../../../chain/protocol/types.ts';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import { assert } from '../../../platform/util/errors.ts';
import { createRng } from '../../../platform/util/rng.ts';
import { type NodeAccess, tipState } from '../../access/node-access.ts';
import { createChainStore } from '../../store/chain/chain-store.ts';
import { createHistory } from '../../store/chain/history.ts';
import { genesisAnchorOf, restoreChain } from '../../store/chain/restore.ts';
import { attachOutbox } from '../../store/outbox/attach.ts';
import { openOutboxStore } from '../../store/outbox/outbox-store.ts';
import { callersOf } from './access.ts';

const MEMBER = 3;
const MINERS = 3;

async function openNode(
  document: Parameters<typeof genesisAnchorOf>[0],
  rules: ChainRules,
  records: Map<string, Uint8Array>,
) {
  const outbox = await openOutboxStore(async () => createMemoryStore(records), rules.genesisRoot);
  const store = createChainStore(createMemoryStore(new Map()), 0n);
  store.index.enable();

  const restored = restoreChain(genesisAnchorOf(document), null);
  const bare = createCore({
    rules,
    rng: createRng(1n),
    ...restored,
    snapshotHeights: [],
    miner: null,
    mining: false,
  });
  const core = attachOutbox(bare, outbox);
  const now = { wallMs: rules.genesis.timeMs, monoMs: 0 };
  const history = createHistory();
  const callers: ((answer: unknown) => void)[] = [];

  let disk = Promise.resolve();

  /** Makes the outbox's writes wait until the returned function is called. */
  function holdOutbox(): () => void {
    const { promise, resolve } = Promise.withResolvers<void>();
    disk = promise;
    return resolve;
  }

  async function step(event: CoreEvent): Promise<void> {
    for (const effect of core.step(event, { ...now })) {
      if (effect.type === 'submitted') callers[effect.requestId]!(effect);
      if (effect.type === 'notify') history.onNotice(core, effect.notice, now.wallMs);
      if (effect.type === 'saveOutbox') {
        await disk;
        await outbox.save(effect);
        await step({ type: 'outboxSaved', failure: null });
      }
      if (effect.type === 'persist') {
        await store.persist(effect.batch);
        await step({ type: 'persisted', batch: effect.batch.batch });
      }
    }
  }

  const ask = (event: object): Promise<unknown> =>
    new Promise((resolve, reject) => {
      step({ ...event, requestId: callers.push(resolve) - 1 } as CoreEvent).catch(reject);
    });

  const access = {
    core,
    store,
    config: { name: 'home', member: MEMBER, roles: [], lab: null, household: null, metering: {}, chain: {} },
    dataDir: '/data/home',
    signer: accountSigner(MEMBER),
    regulator: regulatorSigner(0),
    nowMs: () => now.wallMs,
    reorgs: () => [],
    refusedBlocks: () => [],
    network: {},
    transactionStatus: (idHex: string) => history.status(core, idHex),
    submit: (transaction: Transaction, client: unknown) => ask({ type: 'submit', transaction, client }),
    saveRequest: (request: unknown) => ask({ type: 'saveRequest', request }),
  } as unknown as NodeAccess;

  await step({ type: 'wake' });
  return {
    access,
    now,
    step,
    holdOutbox,
    relay: (transaction: Transaction) => ask({ type: 'submit', transaction, isRelayed: true }),
  };
}

/** Starts the node. With an earlier node's `records` it restarts that one, with its outbox and an empty chain. */
export async function startWritingNode(given: TestCommunity = {}, records = new Map<string, Uint8Array>()) {
  const { rules, genesisState } = createTestChain({
    version: 7,
    members: 4,
    miners: MINERS,
    policy: { tariff: flatTariff(), objective: 0 },
    ...given,
  });
  const { genesis } = rules;
  const nonce = createGenesisBlock(genesis, genesisState).signedHeader.header.nonce;
  const { access, now, step, relay, holdOutbox } = await openNode({ genesis, nonce }, rules, records);
  const { chain, mempool } = access.core;
  const sign = (body: TransactionBody): Transaction => signTransaction(rules, body);

  const mined: ReturnType<typeof mineBlock>[] = [];

  async function receive({ block, node }: ReturnType<typeof mineBlock>): Promise<void> {
    now.wallMs = Math.max(now.wallMs, node.timestampMs);
    const bytes = encode(BlockAnnouncement, announce(block));
    await step({ type: 'gossip', topic: 'block', messageId: node.idHex, from: 'miner', bytes });
    assert(chain.tip().idHex === node.idHex, 'the node follows the mined block');
  }

  /** Mines blocks from the node's mempool, or from `bodies` alone. */
  async function mine(blocks: number, bodies?: TransactionBody[]): Promise<void> {
    for (let i = 0; i < blocks; i++) {
      const parent = chain.tip();
      const candidates = bodies?.map(sign) ?? mempool.list().map(({ transaction }) => transaction);
      const next = mineBlock(
        rules,
        { parent, state: tipState(access), author: parent.height % (given.miners ?? MINERS) },
        candidates,
      );

      mined.push(next);
      await receive(next);
    }
  }

  return { ...callersOf(access), access, records, now, mine, mined, receive, sign, relay, holdOutbox };
}
