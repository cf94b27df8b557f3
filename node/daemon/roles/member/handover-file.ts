/**
 * Carries an agent's open steps across a clean stop on a standing clock. A record that is used twice, or after another
 * agent has run, would let the home sign the same energy again. So a start deletes it first, and checks its time.
 */

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import * as z from 'zod';
import type { Handover } from '../../../home/agent/interface.ts';
import { syncDirectory, writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { requireFolder } from '../../../platform/files/folder-watch.ts';
import { int32, uint32 } from '../../rpc/schema/common.ts';
import { stepDecision } from '../../rpc/schema/decisions.ts';

/** The processes of a testnet stop a few ms apart, and all start again at the latest of these times. */
const MAX_CLOCK_DIFFERENCE_MS = 1000;

/** What a member's services pass to those of the next start. */
export interface MemberHandover {
  /** The last restart without a handover, whose guard may still apply; null: there was none. */
  readonly restartedMs: number | null;
  /** Null: no agent has run since then. */
  readonly agent: (Handover & { readonly account: number }) | null;
}

export interface ClockReading {
  readonly nowMs: number;
  readonly isStanding: boolean;
}

function createSchema(): z.ZodType<MemberHandover & { chainMs: number }> {
  const terms = z.strictObject({
    step: uint32(),
    seller: uint32(),
    sellerSequence: uint32(),
    buyer: uint32(),
    buyerSequence: uint32(),
    energyWh: uint32(),
    priceMicroEurPerKwh: int32(),
    expiryHeight: uint32(),
  });
  const step = z.strictObject({
    decision: stepDecision().extend({ atMs: z.number(), reason: z.string() }),
    orderAtMs: z.number().nullable(),
    contracts: z.array(z.strictObject({ terms, sequence: uint32(), included: z.boolean() })),
  });

  return z.strictObject({
    chainMs: z.number(),
    restartedMs: z.number().nullable(),
    agent: z.strictObject({ account: uint32(), decidedUntil: uint32(), steps: z.array(step) }).nullable(),
  });
}

/** Null if the text is damaged. */
function parseHandover(text: string): (MemberHandover & { chainMs: number }) | null {
  try {
    return createSchema().safeParse(JSON.parse(text)).data ?? null;
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

/** Writes nothing on a moving clock, where no start could use it. */
export function writeHandover(path: string, handover: MemberHandover, clock: ClockReading): void {
  if (!clock.isStanding) return;

  // Owner-only: the decisions hold private limits.
  writeFileAtomic(path, `${JSON.stringify({ chainMs: clock.nowMs, ...handover })}\n`, { mode: 0o600 });
}

/** Reads the file and durably deletes it. Returns `'unusable'` if it is damaged or stale, and null if there is none. */
export function takeHandover(path: string, clock: ClockReading): MemberHandover | 'unusable' | null {
  if (!existsSync(path)) return null;

  const text = readFileSync(path, 'utf8');
  requireFolder(path);
  rmSync(path);
  syncDirectory(dirname(path));

  const stored = parseHandover(text);
  if (stored === null || !clock.isStanding) return 'unusable';

  const { chainMs, ...handover } = stored;
  return Math.abs(clock.nowMs - chainMs) <= MAX_CLOCK_DIFFERENCE_MS ? handover : 'unusable';
}
