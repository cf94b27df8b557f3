import type { LinkPolicy, LinkShape } from '../interface.ts';

export const ANY_PEER = '*';
/** Put before a peer id. A rule that lists only such ids matches all other peers. */
export const EXCEPT = '!';

/** Faults to inject into the links to a set of peers. */
export interface LinkRule {
  /** Identifies the rule, and must be unique. */
  name: string;
  /** Peer ids; `*` matches every peer. See also `EXCEPT`. */
  peers: readonly string[];
  /** The link is closed and refused in both directions. */
  drop: boolean;
  /** Discard outgoing bytes but keep the connection open: a one-way partition. */
  swallow: boolean;
  delayMs: number;
  /** Random extra delay, 0..jitterMs; byte order is preserved. */
  jitterMs: number;
  /** Outgoing bandwidth in kilobits (1 000 bits) per second; `null`: unlimited. */
  kbitPerSecond: number | null;
  /** Discard the bytes of both directions, but keep the connection open. */
  blackHole?: boolean | undefined;
  /** Incoming bandwidth, from all of these peers together. */
  downloadKbitPerSecond?: number | undefined;
  /** Peers that the node must be able to dial, although the links through which it would learn of them are dropped. */
  addresses?: string[] | undefined;
}

/** Whether no exchange with the rule's peers is possible. */
export function isCutting({ drop, swallow, blackHole }: LinkRule): boolean {
  return drop || swallow || blackHole === true;
}

interface Effect extends LinkShape {
  drop: boolean;
}

function findNarrowest(kbitPerSecond: readonly (number | null | undefined)[]): number | undefined {
  const widths = kbitPerSecond.filter((width) => typeof width === 'number');
  // 1 kbit/s is 1 bit per ms.
  return widths.length === 0 ? undefined : Math.min(...widths) / 8;
}

/** Merges rules: drops or discards if any rule does, with the longest delay and the lowest bandwidth. */
function combine(rules: readonly LinkRule[]): Effect {
  return {
    drop: rules.some((rule) => rule.drop),
    swallow: rules.some((rule) => rule.swallow),
    delayMs: Math.max(...rules.map((rule) => rule.delayMs)),
    jitterMs: Math.max(...rules.map((rule) => rule.jitterMs)),
    bytesPerMs: findNarrowest(rules.map((rule) => rule.kbitPerSecond)) ?? null,
    blackHole: rules.find((rule) => rule.blackHole)?.blackHole,
    downloadBytesPerMs: findNarrowest(rules.map((rule) => rule.downloadKbitPerSecond)),
  };
}

function matches({ peers }: LinkRule, peerId: string): boolean {
  const isInverted = peers.length > 0 && peers.every((peer) => peer.startsWith(EXCEPT));
  return isInverted ? !peers.includes(EXCEPT + peerId) : peers.includes(peerId) || peers.includes(ANY_PEER);
}

/** Builds the link policy for a list of rules; without rules nothing is denied or shaped. */
export function buildLinkPolicy(rules: readonly LinkRule[]): LinkPolicy {
  if (rules.length === 0) return { denies: () => false };
  const effects = new Map<string, Effect | null>();
  const effectOf = (peerId: string): Effect | null => {
    const known = effects.get(peerId);
    if (known !== undefined) return known;
    const mine = rules.filter((rule) => matches(rule, peerId));
    const effect = mine.length === 0 ? null : combine(mine);
    effects.set(peerId, effect);
    return effect;
  };
  return {
    denies: (peerId) => effectOf(peerId)?.drop === true,
    shape(peerId) {
      const effect = effectOf(peerId);
      if (effect === null) return null;
      const { drop: _drop, ...shape } = effect;
      return Object.values(shape).some(Boolean) ? shape : null;
    },
    addresses: rules.flatMap((rule) => rule.addresses ?? []),
  };
}
