/** A hostile peer that runs attacks in sequence and evaluates each over RPC. */
import { isIPv4 } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { setHasher } from '@chainsafe/persistent-merkle-tree';
import { hasher } from '@chainsafe/persistent-merkle-tree/hasher/as-sha256';
import { blockId } from '../../node/chain/protocol/codec.ts';
import type { GenesisDocument } from '../../node/chain/protocol/genesis-file.ts';
import { loadBatchHasher } from '../../node/platform/miner/native-hash.ts';
import { createSearcher } from '../../node/platform/miner/search.ts';
import { createNames } from '../../node/platform/p2p/names.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { createRng, deriveSeed } from '../../node/platform/util/rng.ts';
import type { Arena, Attack, AttackReport, AttackResult } from './attack.ts';
import { BLOCK_ATTACKS } from './attacks-blocks.ts';
import { GOSSIP_ATTACKS } from './attacks-gossip.ts';
import { IDENTITY_ATTACKS } from './attacks-identity.ts';
import { MINING_ATTACKS } from './attacks-mining.ts';
import { NOTHING, SYNC_ATTACKS, statusBytes } from './attacks-sync.ts';
import { WIRE_ATTACKS } from './attacks-wire.ts';
import { type Baseline, evaluateAttack, measureBaseline } from './evaluate.ts';
import { createForge } from './forge.ts';
import { createHostilePeer, type HostilePeer, type PeerOptions } from './peer.ts';
import { randomBytes } from './tools.ts';
import { createView, waitFor } from './view.ts';

export const ATTACKS: readonly Attack[] = [
  ...WIRE_ATTACKS,
  ...BLOCK_ATTACKS,
  ...MINING_ATTACKS,
  ...GOSSIP_ATTACKS,
  ...SYNC_ATTACKS,
  ...IDENTITY_ATTACKS,
];

export interface ByzantineOptions {
  /** Multiaddr with the peer id, and `http://HOST:PORT`; both on this machine. */
  target: { p2p: string; rpc: string };
  /** Nodes that the target must stay linked to and agree with. */
  honest: readonly { name: string; url: string }[];
  genesis: GenesisDocument;
  /**
   * The attacker's keys. `memberSeed` is the account key of an admitted miner; without it, attacks that need one are
   * skipped.
   */
  keys: { memberSeed?: Uint8Array };
  /** Names of attacks, in this order; all where it is left out. */
  attacks?: readonly string[];
  seed: bigint;
  signal: AbortSignal;
  log(line: string): void;
}

/**
 * Runs the attacks in sequence and reports on each; stops if the target crashes. Errors: `BYZANTINE_TARGET` if the
 * target is not on this machine, `BYZANTINE_ATTACK` for an unknown name.
 */
export async function runByzantinePeer(options: ByzantineOptions): Promise<AttackReport[]> {
  requireLoopback(options);
  const attacks = selectAttacks(options.attacks);
  setHasher(hasher);

  const arena = await createArena(options);
  const reports: AttackReport[] = [];
  try {
    for (const attack of attacks) {
      options.signal.throwIfAborted();
      const report = await perform(arena, attack);
      options.log(formatReport(report));
      reports.push(report);
      // There is nothing left to attack.
      if (report.crashed) break;
    }
  } finally {
    await arena.close();
  }

  return reports;
}

async function perform(arena: OpenArena, attack: Attack): Promise<AttackReport> {
  const untried = {
    attack: attack.name,
    sent: 0,
    outcome: 'skipped' as const,
    disconnectedAfterMs: null,
    crashed: false,
    rssGrowthMiB: 0,
    honestTipAdvanced: true,
  };

  if (attack.needsMiner === true && arena.forge.miner === null) {
    return { ...untried, ok: true, detail: 'requires a miner key' };
  }

  let before: Baseline;
  try {
    before = await measureBaseline(arena);
  } catch (error) {
    arena.signal.throwIfAborted();
    const detail = `the target was unreachable before the attack: ${(error as Error).message}`;
    return { ...untried, crashed: true, honestTipAdvanced: false, ok: false, detail };
  }

  try {
    return await evaluateAttack(arena, { attack, before, result: await attempt(arena, attack) });
  } finally {
    await arena.clear();
  }
}

/** Runs one attack. If it cannot run, it counts as failed, and the others continue. */
async function attempt(arena: Arena, attack: Attack): Promise<AttackResult> {
  try {
    return await attack.run(arena);
  } catch (error) {
    arena.signal.throwIfAborted();
    const fault = `the attack could not run: ${(error as Error).message}`;
    return { sent: 0, sinceMs: performance.now(), culprit: null, fault };
  }
}

function formatReport(report: AttackReport): string {
  const { attack, outcome, sent, disconnectedAfterMs, rssGrowthMiB, ok, detail } = report;
  const out =
    disconnectedAfterMs === null ? '' : `, disconnected after ${Math.round(disconnectedAfterMs)} ms`;
  const growth = `${rssGrowthMiB >= 0 ? '+' : ''}${rssGrowthMiB.toFixed(1)} MiB`;
  const label = sent === 0 ? 'skip' : 'ok  ';
  return `${ok ? label : 'FAIL'} ${attack}: ${outcome}, ${sent} sent${out}, ${growth}; ${detail}`;
}

interface OpenArena extends Arena {
  /** Stops the peers of an attack. */
  clear(): Promise<void>;
  close(): Promise<void>;
}

async function createArena(options: ByzantineOptions): Promise<OpenArena> {
  const { genesis: document, signal, target } = options;
  const rng = createRng(deriveSeed(options.seed, 'byzantine peer'));
  const minerSeed = options.keys.memberSeed ?? null;
  const searcher = createSearcher((await loadBatchHasher()).hashInto);
  const forge = createForge({ document, minerSeed, rng, searcher, signal, now: Date.now });
  const names = createNames(blockId(forge.genesisTip.block.signedHeader.header).toHex().slice(0, 16));
  const view = createView(options);

  const peers: HostilePeer[] = [];
  const base = { view, address: target.p2p, names, forge, rng, signal };
  const make = (given: Partial<PeerOptions>): Promise<HostilePeer> =>
    createHostilePeer({
      seed: randomBytes(rng, 32),
      names,
      target: target.p2p,
      answer: (protocol) => (protocol === 'status' ? statusBytes({ forge }) : NOTHING),
      ...given,
    });

  /** An honest peer that only requests the chain; the target must not penalise it. */
  const scout = await make({});

  const open: OpenArena = {
    ...base,
    async create(given = {}) {
      const peer = await make(given);
      peers.push(peer);
      return peer;
    },
    async meet(given = {}) {
      const peer = await open.create(given);
      await peer.connect();
      if (!(await waitFor(10_000, async () => (await view.peer(peer.peerId)) !== null, signal))) {
        throw new Error('the target does not list a newly connected peer');
      }
      return peer;
    },
    async blameOfInnocent() {
      const peer = await view.peer(scout.peerId);
      if (peer === null) return `an honest peer was disconnected by ${scout.closedBy() ?? 'nobody'}`;
      return peer.score < 0 ? `an honest peer has score ${peer.score}` : null;
    },
    async refresh() {
      if (!scout.isOpen()) await scout.connect();
      await forge.follow((protocol, bytes) => scout.request(protocol, bytes));
    },
    async clear() {
      await Promise.all(peers.splice(0).map((peer) => peer.stop()));
    },
    async close() {
      await open.clear();
      await scout.stop();
    },
  };

  await scout.connect();
  await open.refresh();
  // Let the first connections settle before measuring.
  await delay(500, undefined, { signal });
  return open;
}

function selectAttacks(names: readonly string[] | undefined): readonly Attack[] {
  if (names === undefined) return ATTACKS;
  return names.map((name) => {
    const attack = ATTACKS.find((known) => known.name === name);
    if (attack !== undefined) return attack;
    throw new WattmeshError({
      code: 'BYZANTINE_ATTACK',
      message: `unknown attack "${name}"`,
      remedy: `choose one of: ${ATTACKS.map((known) => known.name).join(', ')}`,
      details: { attack: name },
    });
  });
}

const isLoopback = (host: string) => isIPv4(host) && host.startsWith('127.');

/** Attacks may only target local nodes. */
function requireLoopback({ target }: ByzantineOptions): void {
  const host = new URL(target.rpc).hostname;
  const p2pHost = /^\/ip4\/([^/]+)\/tcp\//.exec(target.p2p)?.[1] ?? '';
  if (isLoopback(p2pHost) && (host === 'localhost' || isLoopback(host))) return;
  throw new WattmeshError({
    code: 'BYZANTINE_TARGET',
    message: `${target.p2p} is not a local node`,
    remedy: 'attack a testnet on 127.0.0.1 only',
    details: { ...target },
  });
}
