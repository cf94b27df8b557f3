/** Reaching a peer that a request is for: by the open connection, or by dialling the addresses that it has named. */
import type { Connection } from '@libp2p/interface';
import { multiaddr } from '@multiformats/multiaddr';
import { parseAdvertisedAddress, relayOf } from './addresses.ts';
import { withDeadline } from './frames.ts';
import type { Gate } from './gate.ts';
import type { Links } from './links.ts';
import type { Node } from './node.ts';
import type { RelayClient } from './relay.ts';

/** How often a fresh connection is looked at until the peer is known to speak our chain. */
const LOOK_MS = 10;

interface ReachParts {
  node: Node;
  links: Links;
  gate: Gate;
  relays: RelayClient | null;
  stopping: AbortSignal;
}

type Route = (signal: AbortSignal) => Promise<Connection>;

/** Throws the last route's error if all fail. */
async function dialInTurn([route, ...rest]: readonly Route[], signal: AbortSignal): Promise<Connection> {
  try {
    return await route!(signal);
  } catch (error) {
    if (rest.length === 0 || signal.aborted) throw error;
    return dialInTurn(rest, signal);
  }
}

/** The connection to a peer that speaks our chain; null when there is none within the time. Never throws. */
export async function reach(
  { node, links, gate, relays, stopping }: ReachParts,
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
  // Relays first, connected ones before others: a direct dial to a home behind a router only times out.
  const routes: Route[] =
    relays === null
      ? []
      : given.addresses
          .flatMap((text) => relayOf(text, peerId) ?? [])
          .sort((a, b) => Number(links.isUp(b)) - Number(links.isUp(a)))
          .map((relayId) => () => relays.dial(relayId, peerId));
  if (targets.length > 0) routes.push((signal) => node.dial(targets, { signal }));
  if (routes.length === 0) return null;
  try {
    return await withDeadline(given.timeoutMs, stopping, async (signal) => {
      const connection = await dialInTurn(routes, signal);
      while (!links.isUp(peerId) && connection.status === 'open') {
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
