/** Stale blocks, selfish mining and catch-up attacks, each compared with its closed form. */
import { earliestTimestampMs, targetAfter } from '../../node/chain/consensus/header.ts';
import type { HeaderNode } from '../../node/chain/consensus/header-chain.ts';
import { workOf } from '../../node/chain/consensus/target.ts';
import { mean } from '../../node/platform/util/statistics.ts';
import { communityRate, equilibriumTarget, steadyBranch } from './difficulty-cells.ts';
import { overSeeds, rngOf } from './statistics.ts';
import { createWorld, linkSerial, type SimMiner } from './world.ts';

export interface StaleResult {
  /** Share of found blocks that are not on the main chain. */
  stale: number;
  /** 1 - exp(-d (1 - 1/N) / T). */
  expected: number;
}

/** N equal miners whose links all take `delayMs`; 1 000 blocks per seed. */
export function staleRate(given: {
  miners: number;
  delayMs: number;
  spacingMs: number;
  seeds: number;
}): StaleResult {
  const { miners: count, delayMs, spacingMs, seeds } = given;
  const rate = communityRate(spacingMs);
  const stale = overSeeds(`stale ${count} ${delayMs} ${spacingMs}`, seeds, (seed) => {
    const world = createWorld({
      seed,
      spacingMs,
      miners: Array.from({ length: count }, (_, author) => ({ author, hashesPerSecond: rate / count })),
      startTarget: equilibriumTarget(rate, spacingMs),
      delayMs: () => delayMs,
    });
    world.runBlocks(1000);
    const found = world.blocks();
    for (const miner of world.miners) miner.hashesPerSecond = 0;
    world.redraw();
    world.runFor(10 * delayMs);
    return 1 - Math.max(...world.miners.map((miner) => miner.tip.height)) / found;
  });
  return {
    stale: mean(stale),
    expected: 1 - Math.exp((-delayMs * (1 - 1 / count)) / spacingMs),
  };
}

/** Share of the chain that a selfish pool gets (Eyal and Sirer 2014, equation 8). */
export function eyalSirer(alpha: number, gamma: number): number {
  const honest = 1 - alpha;
  const above = alpha * honest ** 2 * (4 * alpha + gamma * (1 - 2 * alpha)) - alpha ** 3;
  return above / (1 - alpha * (1 + (2 - alpha) * alpha));
}

const HONEST_MINERS = 20;
/** Small relative to the spacing, so that only the attack causes stale blocks. */
const SELFISH_DELAY_MS = 2;

export interface SelfishResult {
  share: number;
  expected: number;
  /** Share of the honest hash power that mines on the pool's block in a tie. */
  gamma: number;
}

/**
 * A pool with one key withholds its blocks (Eyal and Sirer 2014, algorithm 1) against 20 honest miners. Its blocks
 * reach `fast` of them before any honest block does, and the others after.
 */
export function selfishMining(given: {
  alpha: number;
  fast: number;
  spacingMs: number;
  seeds: number;
}): SelfishResult {
  const { alpha, fast, seeds } = given;
  const label = `selfish ${alpha} ${fast} ${given.spacingMs}`;
  const shares = overSeeds(label, seeds, (seed) => selfishShare(given, seed));
  // The miner of the honest block never switches branch.
  const gamma = (fast / HONEST_MINERS) * (1 - 1 / HONEST_MINERS);
  return { share: mean(shares), expected: eyalSirer(alpha, gamma), gamma };
}

function selfishShare(given: Parameters<typeof selfishMining>[0], seed: bigint): number {
  const { alpha, fast, spacingMs } = given;
  const rate = communityRate(spacingMs);
  const honest = Array.from({ length: HONEST_MINERS }, (_, i) => ({
    author: i + 1,
    hashesPerSecond: (rate * (1 - alpha)) / HONEST_MINERS,
  }));
  const pool = createPool();
  const world = createWorld({
    seed,
    spacingMs,
    miners: [{ author: 0, hashesPerSecond: rate * alpha }, ...honest],
    startTarget: equilibriumTarget(rate, spacingMs),
    delayMs(from, to) {
      if (to.index === 0) return 0;
      if (from.index === 0) return to.index <= fast ? 0 : 2 * SELFISH_DELAY_MS;
      return SELFISH_DELAY_MS;
    },
    onFound(miner, node) {
      if (miner.index !== 0) return false;
      pool.found(miner, node, (block) => world.publish(miner, block));
      world.redraw();
      return true;
    },
    onReceived: (miner, node) => {
      if (miner.index === 0) pool.onBlock(miner, node, (block) => world.publish(miner, block));
    },
  });
  world.runBlocks(1000);
  let own = 0;
  const { tip } = world.miners[1]!;
  for (let node = tip; node.parent !== null; node = node.parent) if (node.author === 0) own++;
  return own / tip.height;
}

/** The pool's private branch: its unpublished blocks, oldest first, and its view of the public tip. */
function createPool() {
  const secret: HeaderNode[] = [];
  let open: HeaderNode | null = null;
  let isTied = false;
  type Publish = (node: HeaderNode) => void;
  const publishFirst = (count: number, publish: Publish): void => {
    for (const node of secret.splice(0, count)) publish(node);
  };
  return {
    found(miner: SimMiner, node: HeaderNode, publish: Publish): void {
      miner.tip = node;
      secret.push(node);
      if (isTied) publishFirst(secret.length, publish);
      isTied = false;
    },
    onBlock(miner: SimMiner, node: HeaderNode, publish: Publish): void {
      if (open !== null && node.work <= open.work) return;
      open = node;
      const lead = miner.tip.height - node.height;
      if (secret.length === 0 || lead < 0) {
        // The pool has no private blocks, or has fallen behind.
        secret.length = 0;
        isTied = false;
        return;
      }
      isTied = lead === 0;
      publishFirst(lead <= 1 ? secret.length : 1, publish);
    },
  };
}

/** Probability that an attacker with share q overtakes k confirmations (Rosenfeld 2014, one block ahead to begin). */
export function rosenfeld(q: number, k: number): number {
  const p = 1 - q;
  let sum = 0;
  let coefficient = 1;
  for (let m = 0; m <= k; m++) {
    if (m > 0) coefficient = (coefficient * (m + k - 1)) / m;
    sum += coefficient * (p ** k * q ** m - p ** m * q ** k);
  }
  return 1 - sum;
}

export interface CatchUpResult {
  probability: number;
  expected: number;
}

/** The attacker gives up when it is this many honest blocks behind. */
const HOPELESS_BLOCKS = 50;

/**
 * Share of races that an attacker wins by work after `confirmations` honest blocks, starting one block ahead, with the
 * real retarget on both branches.
 */
export function catchUp(given: {
  q: number;
  confirmations: number;
  spacingMs: number;
  races: number;
  /** The attacker's timestamps. */
  stamp: 'clock' | 'earliest';
}): CatchUpResult {
  const { q, confirmations, spacingMs, races, stamp } = given;
  const fork = steadyBranch(spacingMs);
  const rng = rngOf(1n, `catch-up ${q} ${confirmations} ${spacingMs} ${stamp}`);
  const rate = communityRate(spacingMs) / 1000;
  let serial = 1_000_000;
  const extend = (parent: HeaderNode, author: number, timestampMs: number) =>
    linkSerial(
      parent,
      targetAfter(parent, spacingMs),
      {
        author,
        timestampMs: Math.max(timestampMs, earliestTimestampMs(parent, spacingMs)),
      },
      ++serial,
    );
  const nextWork = (tip: HeaderNode) => Number(workOf(targetAfter(tip, spacingMs)));
  let won = 0;
  for (let race = 0; race < races; race++) {
    let nowMs = fork.timestampMs + spacingMs;
    let honest = fork;
    let attacker = extend(fork, 1, stamp === 'clock' ? nowMs : 0);
    for (;;) {
      const honestRate = (rate * (1 - q)) / nextWork(honest);
      const attackRate = (rate * q) / nextWork(attacker);
      nowMs += -Math.log(1 - rng.next()) / (honestRate + attackRate);
      if (rng.next() * (honestRate + attackRate) < honestRate) honest = extend(honest, 0, Math.floor(nowMs));
      else attacker = extend(attacker, 1, stamp === 'clock' ? Math.floor(nowMs) : 0);
      if (honest.height - fork.height < confirmations) continue;
      if (attacker.work > honest.work) {
        won++;
        break;
      }
      if (Number(honest.work - attacker.work) > HOPELESS_BLOCKS * nextWork(honest)) break;
    }
  }
  return { probability: won / races, expected: rosenfeld(q, confirmations) };
}
