/** Reaching a peer that a request is for: by the open connection, or by dialling the addresses that it has named. */
import type { Connection } from '@libp2p/interface';
import { multiaddr } from '@multiformats/multiaddr';
import { parseAdvertisedAddress } from './addresses.ts';
import { withDeadline } from './frames.ts';
import type { Gate } from './gate.ts';
import type { Links } from './links.ts';
import type { Node } from './node.ts';

/** How often a fresh connection is looked at until the peer is known to speak our chain. */
const LOOK_MS = 10;

interface ReachParts {
  node: Node;
  links: Links;
  gate: Gate;
  stopping: AbortSignal;
}

/** The connection to a peer that speaks our chain; null when there is none within the time. Never throws. */
export async function reach(
  { node, links, gate, stopping }: ReachParts,
  peerId: string,
  given: { addresses: readonly string[]; timeoutMs: number },
): Promise<Connection | null> {
  const known = links.admit(peerId) ? links.connection(peerId) : null;
  if (known !== null || given.addresses.length === 0 || gate.denies(peerId, 'outbound')) return known;
  // What strangers name is dialled as what peers tell is: no names to look up, this machine only from this machine.
  const fromLoopback = links.upPeers().some(links.isLoopback);
  const targets = given.addresses
    .map((text) => parseAdvertisedAddress(text, fromLoopback))
    // Only what ends in the wanted peer: the transport checks that it is this one that answers.
    .flatMap((address) => (address?.peerId === peerId ? [multiaddr(address.text)] : []));
  if (targets.length === 0) return null;
  try {
    return await withDeadline(given.timeoutMs, stopping, async (signal) => {
      await node.dial(targets, { signal });
      while (!links.isUp(peerId)) {
        signal.throwIfAborted();
        await new Promise((resolve) => setTimeout(resolve, LOOK_MS));
      }
      return links.connection(peerId);
    });
  } catch {
    // Whoever asked hears that the peer is not connected.
    return null;
  }
}
