import type { LinkPolicy, LinkShape } from './interface.ts';

/** Faults to inject into the links to a set of peers. */
export interface LinkRule {
  /** Must be unique among the rules. */
  name: string;
  /** Peer ids; `*` matches every peer. */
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
}

interface Effect extends LinkShape {
  drop: boolean;
}

/** Merges rules: drops or discards if any rule does, with the longest delay and the lowest bandwidth. */
function combine(rules: readonly LinkRule[]): Effect {
  const widths = rules.flatMap(({ kbitPerSecond }) => (kbitPerSecond === null ? [] : [kbitPerSecond]));
  return {
    drop: rules.some((rule) => rule.drop),
    swallow: rules.some((rule) => rule.swallow),
    delayMs: Math.max(...rules.map((rule) => rule.delayMs)),
    jitterMs: Math.max(...rules.map((rule) => rule.jitterMs)),
    // 1 kbit/s is 1 bit per ms.
    bytesPerMs: widths.length === 0 ? null : Math.min(...widths) / 8,
  };
}

/** Builds the link policy for a list of rules; without rules nothing is denied or shaped. */
export function policyOf(rules: readonly LinkRule[]): LinkPolicy {
  if (rules.length === 0) return { denies: () => false };
  const effects = new Map<string, Effect | null>();
  const effectOf = (peerId: string): Effect | null => {
    const known = effects.get(peerId);
    if (known !== undefined) return known;
    const mine = rules.filter(({ peers }) => peers.includes(peerId) || peers.includes('*'));
    const effect = mine.length === 0 ? null : combine(mine);
    effects.set(peerId, effect);
    return effect;
  };
  return {
    denies: (peerId) => effectOf(peerId)?.drop === true,
    shape(peerId) {
      const effect = effectOf(peerId);
      if (effect === null) return null;
      const { swallow, delayMs, jitterMs, bytesPerMs } = effect;
      const harmless = !swallow && delayMs === 0 && jitterMs === 0 && bytesPerMs === null;
      return harmless ? null : { swallow, delayMs, jitterMs, bytesPerMs };
    },
  };
}
