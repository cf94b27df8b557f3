/** Gets a connection for a request: an open one, or a new one dialled at the peer's advertised addresses. */
import type { Connection } from '@libp2p/interface';
import { multiaddr } from '@multiformats/multiaddr';
import type { AddressBook } from './address-book.ts';
import { parseAdvertisedAddress, relayOf } from './addresses.ts';
import { dialEntry } from './dial.ts';
import { withDeadline } from './frames.ts';
import type { Gate } from './gate.ts';
import type { RequestOptions } from './interface.ts';
import type { Links } from './links.ts';
import type { Node } from './node.ts';
import type { RelayClient } from './relay.ts';

interface ReachParts {
  node: Node;
  links: Links;
  gate: Gate;
  relays: RelayClient | null;
  book: Pick<AddressBook, 'entriesOf'>;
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

/** Returns a connection to a peer on our chain, or null if there is none within the timeout. Never throws. */
export async function reach(
  { node, links, gate, relays, book, stopping }: ReachParts,
  peerId: string,
  given: Pick<RequestOptions, 'timeoutMs' | 'dial'> & { addresses: readonly string[] },
): Promise<Connection | null> {
  const known = links.admit(peerId) ? links.connection(peerId) : null;
  if (known !== null || given.addresses.length === 0 || gate.denies(peerId, 'outbound')) return known;
  // Filter like any advertised address: no DNS names, and loopback only if a local peer is connected.
  const fromLoopback = links.upPeers().some(links.isLoopback);
  const targets = given.addresses
    .map((text) => parseAdvertisedAddress(text, fromLoopback))
    // Keep only addresses with the wanted peer id, which the transport then verifies.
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
  // A name is dialled only if the address book has accepted it: from the seeds, or from a member.
  for (const entry of book.entriesOf(peerId)) {
    if (entry.address.isName) routes.push((signal) => dialEntry(node, entry, signal));
  }
  if (routes.length === 0) return null;

  given.dial?.onStart();
  try {
    const opened = await withDeadline((given.dial ?? given).timeoutMs, stopping, async (signal) => {
      const connection = await dialInTurn(routes, signal);
      links.markTemporary(peerId);
      await links.whenIntroduced(connection);
      return links.isUp(peerId) ? links.connection(peerId) : null;
    });
    if (opened !== null) given.dial?.onOpen();
    return opened;
  } catch {
    // The caller reports the peer as not connected, and the relay client keeps the cause.
    return null;
  }
}
