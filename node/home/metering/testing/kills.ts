/** Repeatedly kills the processes between a meter and its store, and counts lost and duplicated readings. */

import { setTimeout as pause } from 'node:timers/promises';
import { REFUSED, STORED } from '../reading.ts';
import { openStore } from './helpers.ts';

export type Target = 'broker' | 'node' | 'simulator';

/** A program that is killed and started again. */
export interface Victim {
  /** Resolves when it is up. */
  start(): Promise<void>;
  /** Resolves when it has exited; immediately if it is not running. */
  end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void>;
}

export interface KillOptions {
  /** In start order; without a broker, the node uses its embedded one. */
  victims: Readonly<Partial<Record<Target, Victim>>>;
  /** Resolves when another reading has been stored. */
  flow(): Promise<void>;
  /** Kills per victim. */
  kills: number;
  /** Between 0 and 1. */
  random: () => number;
  onKill?(target: Target, number: number): void;
}

export interface Audit {
  stored: number;
  lost: number;
  countedTwice: number;
  refused: number;
  /** Readings resent after they were stored. */
  duplicates: number;
}

const MOST_PAUSE_MS = 400;

function shuffle<T>(list: T[], random: () => number): void {
  for (let at = list.length - 1; at > 0; at--) {
    const other = Math.floor(random() * (at + 1));
    [list[at], list[other]] = [list[other]!, list[at]!];
  }
}

/**
 * Kills each victim `kills` times, in random order and at random moments while readings flow, then stops all cleanly.
 */
export async function runKills(options: KillOptions): Promise<void> {
  const { kills, flow, random } = options;
  const victims = Object.entries(options.victims) as [Target, Victim][];
  const deaths = victims.flatMap((victim) => Array.from({ length: kills }, () => victim));
  shuffle(deaths, random);
  const killed: Record<Target, number> = { broker: 0, node: 0, simulator: 0 };
  try {
    for (const [, victim] of victims) await victim.start();
    await flow();
    for (const [target, victim] of deaths) {
      await pause(MOST_PAUSE_MS * random());
      await victim.end('SIGKILL');
      await victim.start();
      await flow();
      killed[target] += 1;
      options.onKill?.(target, killed[target]);
    }
    // Stop the simulator first, so that its queued readings still arrive.
    for (const [, victim] of victims.toReversed()) await victim.end('SIGTERM');
  } catch (error) {
    await Promise.all(victims.map(([, victim]) => victim.end('SIGKILL')));
    throw error;
  }
}

/** Compares the store in `dir` with each meter's last sequence; none may be missing after the first stored one. */
export async function auditReadings(dir: string, last: Readonly<Record<string, number>>): Promise<Audit> {
  const store = await openStore(dir, Object.keys(last));
  const found: Audit = { stored: 0, lost: 0, countedTwice: 0, refused: 0, duplicates: 0 };
  for (const [meterId, made] of Object.entries(last)) {
    let first = 1;
    let count = 0;
    for await (const { sequence } of store.readings(meterId, { after: -1 })) {
      if (count === 0) first = sequence;
      count += 1;
    }
    found.stored += count;
    found.lost += made - first + 1 - count;
  }
  const counters = store.counters();
  const sum = (outcomes: readonly (keyof typeof counters)[]) =>
    outcomes.reduce((total, outcome) => total + counters[outcome], 0);
  // Counters are written atomically with the readings, so a surplus means readings were counted twice.
  found.countedTwice = Math.abs(sum(STORED) - found.stored);
  found.refused = sum(REFUSED);
  found.duplicates = counters.duplicate;
  await store.close();
  return found;
}
