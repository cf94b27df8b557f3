/** An in-process node for the RPC handlers: a core on the trunk and an in-memory store. */

import type { CoreEvent } from '../../node/chain/core/events.ts';
import { createCore } from '../../node/chain/core/node.ts';
import { rethrowBugs } from '../../node/chain/core/rethrow-bugs.ts';
import { accountSigner } from '../../node/chain/market/testing/helpers.ts';
import { announce, BlockAnnouncement } from '../../node/chain/protocol/announcement.ts';
import { encode } from '../../node/chain/protocol/codec.ts';
import type { NodeAccess } from '../../node/daemon/access/node-access.ts';
import { createChainStore } from '../../node/daemon/store/chain/chain-store.ts';
import { createHistory } from '../../node/daemon/store/chain/history.ts';
import { verifyChain } from '../../node/daemon/store/chain/verify-chain.ts';
import { createMemoryStore } from '../../node/platform/storage/testing/memory-store.ts';
import { createRng } from '../../node/platform/util/rng.ts';
import type { World } from './world.ts';

const MEMBER = 0;

const CONFIG: NodeAccess['config'] = {
  name: 'n01',
  roles: ['miner', 'prosumer'],
  member: MEMBER,
  oracle: null,
  p2p: { host: '127.0.0.1', port: 0, seeds: [], announce: [], targetPeers: 8 },
  rpc: { host: '127.0.0.1', port: 0, insecureNonLoopback: false, allowedHosts: [] },
  mining: { enabled: true, hashPower: 1 },
  chain: { start: 'genesis', keepBlocks: null, reorgDepth: 720 },
  feeds: { prices: null, pricesFromMs: null, seed: '1', weather: 'climate' },
  metering: null,
  household: null,
  log: { level: 'info' },
  dev: true,
  lab: null,
} as NodeAccess['config'];

/** Stub adapters; the handlers do not depend on their results. */
function adapters(): Pick<NodeAccess, 'network' | 'miner' | 'agent'> {
  const network = {
    peerId: 'self',
    addresses: () => [],
    bans: () => [],
    controls: {
      add: async (address: string) => ({ peerId: 'other', address }),
      drop: (peerId: string) => ({ peerId, wasConnected: true, wasAdded: false }),
      ban: (peerId: string) => ({ peerId, untilMs: null, wasConnected: false }),
      unban: (peerId: string) => ({ peerId, wasBanned: false }),
    },
    peers: () => [],
    meshPeers: () => [],
    traffic: () => ({ receivedBytes: 0, sentBytes: 0, connections: 0 }),
  };
  const stats = {
    running: true,
    hashesTotal: 1000,
    hashesPerSecond: 10,
    declaredHashesPerSecond: 10,
    hasher: 'as-sha256',
    hashersPassedOver: [],
  };
  return { network, miner: { stats: () => stats }, agent: null } as unknown as ReturnType<typeof adapters>;
}

/** A node that has synced the whole trunk from a peer. */
export async function createAccess(world: World): Promise<NodeAccess> {
  const store = createChainStore(createMemoryStore(), 0n);
  store.index.enable();
  const history = createHistory();
  const core = createCore({
    rules: world.rules,
    start: world.startAt(0),
    replay: [],
    snapshotHeights: [],
    miner: { signer: accountSigner(MEMBER), ownBlocks: [] },
    mining: false,
    rng: createRng(1n),
  });
  const now = { wallMs: world.genesis.timestampMs, monoMs: 0 };
  const step = async (event: CoreEvent) => {
    const effects = rethrowBugs(core.step(event, { ...now }));
    for (const effect of effects) {
      if (effect.type === 'persist') await store.persist(effect.batch);
      if (effect.type === 'notify') history.onNotice(core, effect.notice, now.wallMs);
    }
    return effects;
  };
  for (const { node, block } of world.trunk) {
    now.wallMs = node.timestampMs;
    await step({
      type: 'gossip',
      topic: 'block',
      messageId: node.idHex,
      from: 'peer',
      bytes: encode(BlockAnnouncement, announce(block)),
    });
  }
  if (core.chain.tip().idHex !== world.trunk.at(-1)!.node.idHex)
    throw new Error('the main chain was rejected');
  return {
    ...adapters(),
    config: CONFIG,
    dataDir: '/data/n01',
    version: '0.1.0',
    startedMs: world.genesis.timestampMs,
    nowMs: () => now.wallMs,
    core,
    store,
    agentFailures: () => 0,
    signer: accountSigner(MEMBER),
    async submit(transaction) {
      const effects = await step({ type: 'submit', requestId: 1, transaction });
      const done = effects.find((effect) => effect.type === 'submitted')!;
      return { idHex: done.idHex, violation: done.violation };
    },
    saveRequest: async () => ({ violation: { code: 'STORE_IO_FAILED', message: 'this node has no outbox' } }),
    transactionStatus: (idHex) => history.status(core, idHex),
    setMining: (on) => void core.step({ type: 'setMining', on }, { ...now }),
    reorgs: () => history.reorgs(),
    refusedBlocks: history.refusedBlocks,
    arrivals: () => history.arrivals(),
    damage: () => [],
    verify: ({ to }) => verifyChain(core.chain, store, { to, shouldRepair: false }),
    unready: () => [],
    shutdown: () => undefined,
  };
}
