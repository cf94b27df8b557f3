/** Types of an attack, its environment and its report. */
import type { Names } from '../../node/platform/p2p/names.ts';
import type { Rng } from '../../node/platform/util/rng.ts';
import type { Forge } from './forge.ts';
import type { HostilePeer, PeerOptions } from './peer.ts';
import type { TargetView } from './view.ts';

/**
 * banned: disconnected and refused on reconnection. disconnected: may reconnect. penalised: still connected, with
 * penalty points. refused: every attempt was rejected. ignored: no harm and no penalty. skipped: not run.
 */
export type AttackOutcome = 'banned' | 'disconnected' | 'penalised' | 'refused' | 'ignored' | 'skipped';

export interface AttackReport {
  attack: string;
  /** Bad messages, frames, streams or sockets sent. */
  sent: number;
  outcome: AttackOutcome;
  /** Time from the first bad byte to the disconnection; null while connected. */
  disconnectedAfterMs: number | null;
  /** The target's process exited, restarted or stopped responding. */
  crashed: boolean;
  /** Growth of the target's resident memory over the attack, MiB; negative where it shrank. */
  rssGrowthMiB: number;
  /** The target accepted a block after the attack and agrees with the honest nodes on the chain. */
  honestTipAdvanced: boolean;
  /** The verdict: outcome and figures are within what the attack allows. */
  ok: boolean;
  /** The measurements, and the failures if `ok` is false. */
  detail: string;
  /** Why nothing was sent, if the attack knows. */
  skip?: string | undefined;
}

/** The result of running an attack; the runner then determines how the target treated the sender. */
export interface AttackResult {
  sent: number;
  /** Monotonic time of the first bad byte, ms. */
  sinceMs: number;
  /** The peer whose connection is checked afterwards; null if the attack determines the outcome itself. */
  culprit: HostilePeer | null;
  outcome?: AttackOutcome;
  disconnectedAfterMs?: number | null;
  detail?: string;
  /** Why nothing may have been sent, although the target is sound. */
  skip?: string;
  /** Failure of an attack-specific check. */
  fault?: string | null;
}

export interface Arena {
  readonly view: TargetView;
  /** Address of the target as a multiaddr, its peer id included. */
  readonly address: string;
  readonly names: Names;
  readonly forge: Forge;
  readonly rng: Rng;
  readonly signal: AbortSignal;
  /** Describes the target's penalty on a peer that only requested the chain; null if there is none. */
  blameOfInnocent(): Promise<string | null>;
  /** Brings the forge to the target's tip. */
  refresh(): Promise<void>;
  /** Creates a new identity and connects it to the target; it is stopped after the attack. */
  meet(options?: Partial<PeerOptions>): Promise<HostilePeer>;
  /** Creates a new identity like `meet`, without connecting it. */
  create(options?: Partial<PeerOptions>): Promise<HostilePeer>;
}

/** The kinds of misbehaviour that a node must withstand. */
export const THREATS = [
  'replay',
  'held streams',
  'malformed bytes',
  'invalid gossip',
  'gossip control',
  'invalid block',
  'header spam',
  'withheld blocks',
  'equivocation',
  'fork below finality',
  'crowding out peers',
  'stalled sync',
  'forged identity',
] as const;

type Threat = (typeof THREATS)[number];

export interface Attack {
  readonly name: string;
  readonly threat: Threat;
  /** What the attacker sends. */
  readonly description: string;
  /** It needs the key of an admitted miner. */
  readonly needsMiner?: boolean;
  readonly allows: readonly AttackOutcome[];
  /** The link must have ended within this time of the first bad byte, or within 100 bad messages. */
  readonly outWithinMs?: number;
  run(arena: Arena): Promise<AttackResult>;
}

/** What most attacks must end in. */
export const PROMPT_BAN = { allows: ['banned'], outWithinMs: 10_000 } as const;

/** Maximum bad messages before the sender is disconnected, for attacks that set `outWithinMs`. */
export const OUT_WITHIN_MESSAGES = 100;
/** Maximum growth of the target's resident memory in one attack. */
export const MAX_RSS_GROWTH_MIB = 20;
