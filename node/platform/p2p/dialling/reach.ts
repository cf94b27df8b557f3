/** Gets a connection for a request: an open one, or a new one dialled at the peer's advertised addresses. */
import type { Connection } from '@libp2p/interface';
import { multiaddr } from '@multiformats/multiaddr';
import type { AddressBook } from '../addresses/address-book.ts';
import { parseAdvertisedAddress, parseRelayId } from '../addresses/addresses.ts';
import type { RequestOptions } from '../interface.ts';
import type { PeerParts } from '../parts.ts';
import { withDeadline } from '../transport/frames.ts';
import { dialEntry } from './dial.ts';
import type { RelayClient } from './relay.ts';

interface ReachParts extends Pick<PeerParts, 'node' | 'links' | 'gate'> {
  relays: RelayClient | null;
  book: Pick<AddressBook, 'entriesOf'>;
  stopping: AbortSignal;
}

/** One way to dial a peer. `force`: an earlier route is still being dialled, and libp2p must not wait for it. */
type Route = (signal: AbortSignal, force: boolean) => Promise<Connection>;

/**
 * The time that a route gets before the next one starts. A negotiation allows ten seconds for a dial, and an intent
 * carries up to four addresses.
 */
const HEAD_START_MS = 2_500;

/**
 * Starts each route when the one before has failed or had its head start, as in RFC 8305, and cancels the others when
 * one connects. A time limit per address would instead fail slow handshakes. Throws if all fail.
 */
async function dialStaggered(routes: readonly Route[], signal: AbortSignal): Promise<Connection> {
  const finished = new AbortController();
  const either = AbortSignal.any([signal, finished.signal]);
  const attempts: Promise<Connection>[] = [];
  let isOverlapping = false;
  let timer: NodeJS.Timeout | undefined;

  try {
    for (const route of routes) {
      either.throwIfAborted();
      attempts.push(route(either, isOverlapping));

      const outcome = await Promise.race([
        Promise.any(attempts).catch(() => 'failed' as const),
        new Promise<'late'>((resolve) => {
          timer = setTimeout(resolve, HEAD_START_MS, 'late');
        }),
      ]);
      clearTimeout(timer);
      if (typeof outcome !== 'string') return outcome;
      isOverlapping = outcome === 'late';
    }
    return await Promise.any(attempts);
  } finally {
    finished.abort();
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
          .flatMap((text) => parseRelayId(text, peerId) ?? [])
          .sort((a, b) => Number(links.isUp(b)) - Number(links.isUp(a)))
          .map((relayId) => () => relays.dial(relayId, peerId));
  for (const target of targets) routes.push((signal, force) => node.dial([target], { signal, force }));
  // A name is dialled only if the address book has accepted it: from the seeds, or from a member.
  for (const entry of book.entriesOf(peerId)) {
    if (entry.address.isName) routes.push((signal, force) => dialEntry(node, entry, signal, force));
  }
  if (routes.length === 0) return null;

  given.dial?.onStart();
  try {
    const opened = await withDeadline((given.dial ?? given).timeoutMs, stopping, async (signal) => {
      const connection = await dialStaggered(routes, signal);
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
