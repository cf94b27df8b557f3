/** `faults.json`: the link faults and clock skews of a testnet, stored so that they survive a node's restart. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import type { Ban } from './ban-links.ts';

/** The names of the rules that the testnet's commands store. A node has at most one of each. */
export const RULE_NAMES = ['partition', 'topology', 'slow', 'throttle', 'black-hole', 'guests'] as const;
export type RuleName = (typeof RULE_NAMES)[number];

/** Whether a rule only keeps out guests: the peers that the testnet did not start. It parts none of its own nodes. */
export const isGuestRule = ({ name }: { name: string }): boolean => name === 'guests';

/** Ends the name under which a node is sent a cut, if its other links still lead to every miner. */
export const BYPASSED = '-bypassed';

const Rule = z.object({
  name: z.string(),
  peers: z.array(z.string()),
  drop: z.boolean(),
  swallow: z.boolean(),
  delayMs: z.number(),
  jitterMs: z.number(),
  kbitPerSecond: z.number().nullable(),
  blackHole: z.boolean().optional(),
  downloadKbitPerSecond: z.number().optional(),
  addresses: z.array(z.string()).optional(),
});

const Faults = z.object({
  /** By node; a node without faults is left out. */
  links: z.record(z.string(), z.array(Rule)),
  skewsMs: z.record(z.string(), z.number()),
});
export type Faults = z.infer<typeof Faults>;

/** The stored faults, and the bans between the testnet's nodes. */
export interface FaultsInForce extends Faults {
  bans: readonly Ban[];
}

export const faultsPath = (dir: string): string => join(dir, 'faults.json');

/** The active faults; a missing or corrupt file means none. */
export function readFaults(dir: string): Faults {
  try {
    return Faults.parse(JSON.parse(readFileSync(faultsPath(dir), 'utf8')));
  } catch {
    return { links: {}, skewsMs: {} };
  }
}

export function hasSlowLinks({ links }: Pick<Faults, 'links'>): boolean {
  return Object.values(links).some((rules) =>
    rules.some(({ name }) => name === 'slow' || name === 'throttle'),
  );
}
