import type { ConnectionGater } from '@libp2p/interface';
import type { LinkDirection, LinkPolicy, LinkShape } from '../interface.ts';
import type { Penalties } from '../penalties.ts';
import type { Choices } from './choices.ts';
import { type InboundOptions, limitInbound } from './inbound-limits.ts';

/** Allows or denies links, by the link policy, the allowed peers, bans and connection limits. */
export interface Gate {
  /** Whether the peer is denied by the link policy, not among the allowed peers, or banned. */
  denies(peerId: string, direction: LinkDirection): boolean;
  /** The peer whose connection was refused last; empty if there is none. */
  lastRefused(): string;
  /** Traffic shaping that the link policy applies to a peer. */
  shape(peerId: string): LinkShape | null;
  setPolicy(policy: LinkPolicy): void;
  readonly gater: ConnectionGater;
}

export function createGate(
  options: InboundOptions & {
    penalties: Penalties;
    choices: Choices;
    policy: LinkPolicy;
    admits: (peerId: string) => boolean;
  },
): Gate {
  const { penalties, choices, admits, log } = options;
  let policy = options.policy;
  let lastRefused = '';
  const denies = (peerId: string, direction: LinkDirection): boolean =>
    policy.denies(peerId, direction) ||
    !admits(peerId) ||
    penalties.isBanned(peerId) ||
    choices.isBanned(peerId);
  const refuses = (peerId: string, direction: LinkDirection): boolean => {
    if (!denies(peerId, direction)) return false;
    lastRefused = peerId;
    log('debug', 'link refused', { peerId, direction });
    return true;
  };

  return {
    denies,
    lastRefused: () => lastRefused,
    shape: (peerId) => policy.shape?.(peerId) ?? null,
    setPolicy: (next) => {
      policy = next;
    },
    gater: {
      ...limitInbound(options),
      denyDialPeer: (peer) => refuses(peer.toString(), 'outbound'),
      denyInboundEncryptedConnection: (peer) => refuses(peer.toString(), 'inbound'),
      denyOutboundEncryptedConnection: (peer) => refuses(peer.toString(), 'outbound'),
    },
  };
}
