/** Catch-up attacks, compared with their closed form. */
import { earliestTimestampMs, targetAfter } from '../../node/chain/consensus/header.ts';
import type { HeaderNode } from '../../node/chain/consensus/header-chain.ts';
import { workOf } from '../../node/chain/consensus/target.ts';
import { communityRate, steadyBranch } from './difficulty-cells.ts';
import { rngOf } from './statistics.ts';
import { linkSerial } from './world.ts';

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
