/**
 * Runs a testnet's community in one process: the daemon's households and oracles on every node, real signatures, real
 * proof of work and a virtual clock. Results are read through each node's own RPC handlers.
 */

import { listParties } from '../../../chain/market/parties.ts';
import { kindOf, transactionIdHex } from '../../../chain/protocol/codec.ts';
import type { GenesisDocument } from '../../../chain/protocol/genesis-file.ts';
import { targetWithZeros } from '../../../chain/protocol/hash-zeros.ts';
import type { MemberServices } from '../../../daemon/roles/member/member-services.ts';
import type { HomeDelivery } from '../../../daemon/roles/metering/household-file.ts';
import type { RpcClient } from '../../../daemon/rpc/client.ts';
import type { NegotiationEffort } from '../../../home/analytics/kpi/welfare-kpis.ts';
import type { Expired } from '../../../outputs/reports/chain/lost.ts';
import { identityCachedVerifier } from '../../../platform/crypto/cached-verifier.ts';
import { loadVerifier } from '../../../platform/crypto/ed25519.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { loadBatchHasher } from '../../../platform/miner/native-hash.ts';
import { yieldToSignal } from '../../../platform/time/yield.ts';
import type { Rng } from '../../../platform/util/rng.ts';
import { createAccess, createCall } from './household-access.ts';
import { memoisedVerifier } from './keys.ts';
import { createSimMembers, type HouseholdNode } from './members.ts';
import { GOOD_LINKS } from './network.ts';
import { createSimulation, type Simulation } from './simulation.ts';
import { createRealWork, type WorkPort } from './work.ts';

export interface HouseholdRunOptions {
  /** Determines links, delays and the times at which blocks are found. */
  seed: bigint;
  document: GenesisDocument;
  nodes: readonly HouseholdNode[];
  /** Total hashes per second of all miners, divided in proportion to hash power. */
  hashesPerSecond: number;
  /** Ends the run, and the queries of its nodes. */
  signal?: AbortSignal | undefined;
}

export interface HouseholdRun {
  readonly simulation: Simulation;
  /** `call` queries a node through its RPC handlers. Throws the node's own errors. */
  readonly nodes: readonly { name: string; call: RpcClient['call'] }[];
  /** Behind-the-meter flows, in node order; they are not on the chain. */
  readonly deliveries: readonly (readonly HomeDelivery[])[];
  /** The transactions that some node saw expire so far. */
  expired(): Expired[];
  /** Negotiation effort so far, over all members. */
  negotiation(): NegotiationEffort;
  /** Hashes up to each winning nonce so far, over all miners. */
  hashes(): number;
}

/** Minimum links per node. */
const DEGREE = 3;
/** Status polling interval, ms. Longer than on a real network, because these links are lossless. */
const STATUS_MS = 15_000;
/** One in this many nodes that receive a block re-executes it instead of using the shared result. */
const REPEAT_ONE_IN = 16;

/** The same options give the same events, blocks and answers. */
export async function createHouseholdRun(options: HouseholdRunOptions): Promise<HouseholdRun> {
  await installHasher();

  const { seed, document } = options;
  const remembering = memoisedVerifier(loadVerifier().verifier);
  const verifier = identityCachedVerifier(remembering);

  const nodes = options.nodes.map((node) => {
    const { account, meter } = node.keys;
    const trusted = {
      account: account && remembering.trusting(account),
      meter: meter && remembering.trusting(meter),
    };
    return { ...node, keys: { ...node.keys, ...trusted } };
  });

  const machineOf = attach(nodes);
  const { genesis } = document;
  const members = createSimMembers({ genesis, nodes, machineOf, verifier, simulation: () => simulation });

  const zeros = nodes.find(isMiner)?.config.mining.minHashZeros;
  const maxTarget = zeros === undefined ? undefined : targetWithZeros(zeros);
  const work = createCountingWork(createRealWork((await loadBatchHasher()).hashInto, maxTarget));

  const expired = new Map<string, Expired>();
  const onNotice: typeof members.onNotice = (machine, notice) => {
    members.onNotice(machine, notice);
    if (notice.type !== 'dropped' || notice.violation.code !== 'TX_EXPIRED') return;

    const { body } = notice.transaction;
    const id = transactionIdHex(notice.transaction);
    expired.set(id, { id, kind: kindOf(body), step: body.step, parties: listParties(body) });
  };

  const simulation: Simulation = await createSimulation({
    seed,
    document,
    verifier,
    nodes: minersOf(options),
    conditions: GOOD_LINKS,
    degree: DEGREE,
    work: work.port,
    repeatOneIn: REPEAT_ONE_IN,
    limits: { statusMs: STATUS_MS },
    traffic: members.onTip,
    onGossip: members.onGossip,
    observer: { onNotice },
    signal: options.signal,
  });

  for (const { store } of simulation.machines) store!.index.enable();
  return {
    simulation,
    nodes: nodes.map((node, index) =>
      callerOf(
        { machine: simulation.machines[machineOf[index]!]!, services: members.services[index]!, work },
        node,
        options.signal,
      ),
    ),
    deliveries: members.deliveries,
    expired: () => [...expired.values()],
    negotiation: members.negotiation,
    hashes: work.total,
  };
}

/**
 * The machine of each node: miners are full nodes of their own, every other member's device is attached to one of them,
 * as light nodes are. Without miners every node is full.
 */
function attach(nodes: readonly HouseholdNode[]): number[] {
  const full = nodes.flatMap((node, index) => (isMiner(node) ? [index] : []));
  if (full.length === 0) return nodes.map((_, index) => index);
  let guests = 0;
  return nodes.map((_, index) => {
    const own = full.indexOf(index);
    return own >= 0 ? own : guests++ % full.length;
  });
}

const isMiner = ({ config }: HouseholdNode) => config.roles.includes('miner');

/** Options of the full nodes, in the order in which `attach` numbers them. */
function minersOf({ nodes, document, hashesPerSecond }: HouseholdRunOptions) {
  const power = nodes.filter(isMiner).reduce((sum, { config }) => sum + config.mining.hashPower, 0);
  const full = nodes.filter(isMiner);
  return (full.length === 0 ? nodes : full).map((node) => {
    const { config, keys } = node;
    const { member } = config;
    if (!isMiner(node) || member === null || keys.account === null)
      return { miner: null, hashesPerSecond: 0 };

    const isAdmitted = document.genesis.miners.some((miner) => miner.member === member);
    return {
      miner: isAdmitted ? { member, signer: keys.account } : null,
      hashesPerSecond: (hashesPerSecond * config.mining.hashPower) / power,
    };
  });
}

/** Real proof of work with a hash count: each search counts from 0 in the last bytes of the nonce. */
function createCountingWork(realWork: WorkPort): { port: WorkPort; of(rng: Rng): number; total(): number } {
  const hashes = new Map<Rng, number>();
  return {
    port: {
      ...realWork,
      find(body, rng) {
        const nonce = realWork.find(body, rng);
        const tried = new DataView(nonce.buffer).getUint32(28) + 1;
        hashes.set(rng, (hashes.get(rng) ?? 0) + tried);
        return nonce;
      },
    },
    of: (rng) => hashes.get(rng) ?? 0,
    total: () => [...hashes.values()].reduce((sum, count) => sum + count, 0),
  };
}

function callerOf(
  parts: {
    machine: Simulation['machines'][number];
    services: MemberServices;
    work: ReturnType<typeof createCountingWork>;
  },
  node: HouseholdNode,
  signal: AbortSignal | undefined,
): HouseholdRun['nodes'][number] {
  const { machine, services, work } = parts;
  // An attached member does not mine, even if its machine does.
  const hashesTotal = () => (isMiner(node) ? work.of(machine.rng) : 0);
  const access = createAccess({ machine, node, services, hashesTotal, signal });
  const answer = createCall(access);
  const call: RpcClient['call'] = async (method, ...params) => {
    await yieldToSignal(signal);
    return answer(method, ...params);
  };
  return { name: node.config.name, call };
}
