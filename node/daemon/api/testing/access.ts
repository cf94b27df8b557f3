/** Shared test fixture: a simulated chain, queried through the RPC handlers. */

import { createGenesisBlock, createGenesisState } from '../../../chain/consensus/genesis.ts';
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import type { Notice, PersistBatch } from '../../../chain/core/events.ts';
import type { Core } from '../../../chain/core/node.ts';
import { transactionId } from '../../../chain/protocol/codec.ts';
import type { Receipts } from '../../../chain/protocol/receipts.ts';
import type { Signer } from '../../../chain/protocol/signing.ts';
import type { Transaction } from '../../../chain/protocol/types.ts';
import { BASE_VERSION, isKnownVersion } from '../../../chain/protocol/versions.ts';
import { createSimCommunity, type SimCommunity } from '../../../lab/simulation/engine/community.ts';
import { GOOD_LINKS } from '../../../lab/simulation/engine/network.ts';
import { createSimulation, type Simulation } from '../../../lab/simulation/engine/simulation.ts';
import { loadVerifier, signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import type { Miner } from '../../../platform/miner/miner.ts';
import type { Network } from '../../../platform/p2p/interface.ts';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import { createDispatcher, type Dispatcher } from '../../rpc/dispatch.ts';
import { DEFAULT_LIMITS } from '../../rpc/limits.ts';
import type { HandlerName, ParamsInput, Result } from '../../rpc/schema/methods.ts';
import { createChainStore } from '../../store/chain/chain-store.ts';
import type { ArrivalRecord, TransactionStatus } from '../../store/chain/history.ts';
import { createHistory } from '../../store/chain/history.ts';
import type { ReorgRecord } from '../../store/chain/reorg-record.ts';
import type { DamageRecord } from '../../store/chain/stored-records.ts';
import { verifyChain } from '../../store/chain/verify-chain.ts';
import { createHandlers } from '../index.ts';

const NODES = 5;
const SPACING_MS = 2000;

export interface RpcFailure {
  code: number;
  message: string;
  data: { reason: string; hint: string } & Record<string, unknown>;
}

type Version = NonNullable<Parameters<typeof createSimCommunity>[0]['version']>;

/** Every protocol version, oldest first. Trading and payment tests run on each. */
export const VERSIONS: Version[] = [];
for (let version = BASE_VERSION; isKnownVersion(version); version++) VERSIONS.push(version as Version);

export interface FixtureOptions {
  /** Default: the newest. */
  version?: Version;
  /** Replaces the simulated community's default regulator. */
  regulators?: readonly Signer[];
  threshold?: number;
}

export interface Fixture {
  simulation: Simulation;
  community: SimCommunity;
  core: Core;
  access: NodeAccess;
  /** The node's stored records, for tests to corrupt. */
  records: Map<string, Uint8Array>;
  /** Receipts of the main chain as the blocks were executed, by block hash. */
  executed: Map<string, { node: HeaderNode; receipts: Receipts }>;
  damage: DamageRecord[];
  unready: string[];
  shutdowns: () => number;
  /** Advances virtual time and writes the results to the store. */
  run(durationMs: number): Promise<void>;
  /** Calls the dispatcher with JSON text; it checks each result against its schema. Throws on an RPC error. */
  call<M extends HandlerName>(method: M, params?: ParamsInput<M> | readonly unknown[]): Promise<Result<M>>;
  fail(method: HandlerName, params?: unknown): Promise<RpcFailure>;
  /** Queries the same chain and mempool through a node with other keys or another configuration. */
  as(own: Partial<NodeAccess>): Pick<Fixture, 'call' | 'fail'>;
}

/**
 * Gives a community other regulators. Its members then do not trade, because they would sign for the original genesis.
 */
function replaceRegulators(
  community: SimCommunity,
  { regulators, threshold = 1 }: FixtureOptions,
): SimCommunity {
  if (regulators === undefined) return community;
  const genesis = {
    ...community.document.genesis,
    regulators: regulators.map(({ publicKey }) => publicKey),
    regulatorThreshold: threshold,
  };
  const { signedHeader } = createGenesisBlock(genesis, createGenesisState(genesis));
  return { ...community, document: { genesis, nonce: signedHeader.header.nonce }, traffic: () => [] };
}

export async function createFixture(seed: number, options: FixtureOptions = {}): Promise<Fixture> {
  await installHasher();
  const size = { members: NODES, miners: NODES, version: options.version ?? VERSIONS.at(-1)! };
  const drawn = createSimCommunity({ seed: BigInt(seed), ...size, signerFromSeed });
  const community = replaceRegulators(drawn, options);
  const records = new Map<string, Uint8Array>();
  const store = createChainStore(createMemoryStore(records), 0n);
  store.index.enable();
  const history = createHistory();
  const executed: Fixture['executed'] = new Map();
  const batches: PersistBatch[] = [];
  const note = (notice: Notice): void => {
    if (notice.type === 'tip') {
      batches.push(buildBatch(core(), notice));
      for (const { node, execution } of notice.connected) {
        executed.set(node.idHex, { node, receipts: execution.receipts });
      }
    }
    history.onNotice(core(), notice, community.document.genesis.timeMs + simulation.nowMs());
  };
  const simulation = await createSimulation({
    seed: BigInt(seed),
    document: community.document,
    verifier: loadVerifier().verifier,
    nodes: community.members.map(({ account }, member) => ({
      miner: { member, signer: account },
      hashesPerSecond: 4096 / (SPACING_MS / 1000) / NODES,
    })),
    conditions: GOOD_LINKS,
    degree: 3,
    eager: true,
    traffic: community.traffic,
    observer: { onNotice: ({ index }, notice) => (index === 0 ? note(notice) : undefined) },
  });
  const core = () => simulation.machines[0]!.core!;
  const fakes = createFakeParts(simulation, core);
  const access = {
    ...fakes.parts,
    core: core(),
    store,
    signer: community.members[0]!.account,
    transactionStatus: (idHex: string): TransactionStatus => history.status(core(), idHex),
    reorgs: (): readonly ReorgRecord[] => history.reorgs(),
    refusedBlocks: history.refusedBlocks,
    arrivals: (): readonly ArrivalRecord[] => history.arrivals(),
    verify: ({ to }: { to: number }) => verifyChain(core().chain, store, { to, shouldRepair: false }),
  };
  return {
    simulation,
    community,
    core: core(),
    access,
    records,
    executed,
    damage: fakes.damage,
    unready: fakes.unready,
    shutdowns: fakes.shutdowns,
    async run(durationMs) {
      await simulation.run(durationMs);
      for (const batch of batches.splice(0)) await store.persist(batch);
    },
    ...callersOf(access),
    as: (own) => callersOf({ ...access, ...own }),
  };
}

export function callersOf(access: NodeAccess): Pick<Fixture, 'call' | 'fail'> {
  return callers(
    createDispatcher({
      handlers: createHandlers(access),
      limits: DEFAULT_LIMITS,
      log: () => {},
      checkResults: true,
    }),
  );
}

function callers(dispatcher: Dispatcher): Pick<Fixture, 'call' | 'fail'> {
  const ask = async (method: string, params: unknown) => {
    const text = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
    const answer = await dispatcher.handle(text, { access: 'admin', subscriptions: null });
    return JSON.parse(answer!.toString()) as { result: unknown; error?: RpcFailure };
  };
  return {
    async call(method, params) {
      const { result, error } = await ask(method, params ?? {});
      if (error !== undefined) throw new Error(`${method}: ${JSON.stringify(error)}`);
      return result as Result<typeof method>;
    },
    async fail(method, params) {
      const { result, error } = await ask(method, params ?? {});
      if (error === undefined) throw new Error(`${method} succeeded: ${JSON.stringify(result)}`);
      return error;
    },
  };
}

function buildBatch(core: Core, notice: Extract<Notice, { type: 'tip' }>): PersistBatch {
  const tip = core.chain.tip();
  return {
    batch: 0,
    blocks: notice.connected.map(({ node, block, execution }) => ({
      node,
      block,
      receipts: execution.receipts,
    })),
    snapshots: [],
    dropSnapshots: [],
    commit: { tipId: tip.id, tipHeight: tip.height, finalHeight: notice.finalHeight, snapshotHeight: 0 },
    authored: null,
    forgetAuthored: [],
  };
}

/** Fakes for the parts of `NodeAccess` other than the chain. */
function createFakeParts(simulation: Simulation, core: () => Core) {
  const damage: DamageRecord[] = [];
  const unready: string[] = [];
  let shutdowns = 0;
  const peer = {
    peerId: '12D3KooWPeer',
    address: '/ip4/127.0.0.1/tcp/40001',
    direction: 'outbound' as const,
    connectedAtMs: 1_755_208_800_000,
    agent: 'wattmesh/0.1.0 node-02',
    meshTopics: ['block', 'tx'],
    score: -1.5,
    rttMs: 0.4,
    rttAgeMs: 1500,
    isSilent: false,
  };
  const network = {
    peerId: '12D3KooWSelf',
    addresses: () => ['/ip4/127.0.0.1/tcp/40000/p2p/12D3KooWSelf'],
    peers: () => [peer],
    meshPeers: () => [peer.peerId],
    traffic: () => ({ receivedBytes: 5000, sentBytes: 3000, connections: 4 }),
  } as unknown as Network;
  const miner = {
    stats: () => ({
      running: true,
      hashesTotal: 123_456,
      hashesPerSecond: 409.6,
      declaredHashesPerSecond: 450,
      hasher: 'as-sha256',
      hashersPassedOver: [],
    }),
  } as unknown as Miner;
  const startMs = core().chain.genesis.timestampMs;
  const now = () => ({ wallMs: Math.floor(startMs + simulation.nowMs()), monoMs: simulation.nowMs() });
  const parts = {
    config: {
      name: 'node-01',
      roles: ['miner' as const, 'prosumer' as const],
      member: 0,
      oracle: null,
      p2p: { host: '127.0.0.1', port: 0, seeds: [], announce: [], targetPeers: 8 },
      rpc: { host: '127.0.0.1', port: 0, insecureNonLoopback: false, allowedHosts: [] },
      mining: { enabled: true, hashPower: 1 },
      chain: { start: 'genesis' as const, keepBlocks: null, reorgDepth: 720 },
      feeds: { prices: null, pricesFromMs: null, seed: '1', weather: 'climate' },
      metering: null,
      household: null,
      log: { level: 'info' as const },
      dev: true,
      lab: null,
    },
    dataDir: '/data/node-01',
    version: '0.1.0',
    startedMs: 1_755_208_800_000,
    nowMs: () => startMs + simulation.nowMs(),
    network,
    miner,
    agent: null,
    agentFailures: () => 0,
    async submit(transaction: Transaction) {
      // Submit twice: once to perform the effects, and once to read the verdict.
      simulation.submit(0, transaction);
      const effects = core().step({ type: 'submit', requestId: 9, transaction }, now());
      const done = effects.find((effect) => effect.type === 'submitted');
      return { idHex: transactionId(transaction).toHex(), violation: done!.violation };
    },
    saveRequest: () => Promise.reject(new Error('this fixture keeps no request ids')),
    setMining: (on: boolean) => void core().step({ type: 'setMining', on }, now()),
    damage: () => damage,
    unready: () => unready,
    shutdown: () => void shutdowns++,
  };
  return { parts, damage, unready, shutdowns: () => shutdowns };
}
