/** Dials an entry of the address book. */
import { type LookupAddress, lookup } from 'node:dns';
import type { LookupFunction } from 'node:net';
import type { Connection } from '@libp2p/interface';
import { multiaddr } from '@multiformats/multiaddr';
import type { BookEntry } from '../addresses/address-book.ts';
import { parseAddress } from '../addresses/addresses.ts';
import type { Node } from '../node.ts';

/** Resolves a name to those of its addresses that a peer on another machine may advertise as numbers. */
const lookUpAdvertisedName: LookupFunction = (host, options, done) => {
  const isAllowed = ({ address, family }: LookupAddress): boolean =>
    parseAddress(`/ip${family}/${address}/tcp/1`)?.loopback === false;

  lookup(host, { ...options, all: true }, (error, found) => {
    if (error !== null) return done(error, []);

    const allowed = found.filter(isAllowed);
    const [first] = allowed;
    if (first === undefined)
      done(Object.assign(new Error(`${host} has no address that may be dialled`), { code: 'ENODATA' }), []);
    else if (options.all === true) done(null, allowed);
    else done(null, first.address, first.family);
  });
};

/**
 * Opens a connection to an entry's address. A name from a peer is checked as the socket resolves it, so that it cannot
 * change between check and use. With `force`, libp2p neither returns an open connection to the peer nor joins a dial in
 * progress.
 */
export function dialEntry(
  node: Node,
  { address, seed }: BookEntry,
  signal: AbortSignal,
  force = false,
): Promise<Connection> {
  if (seed || !address.isName || address.loopback)
    return node.dial(multiaddr(address.text), { signal, force });

  // `node.dial` would not hand `lookup` on to the socket.
  const options = { signal, maxOutboundStreams: 1, lookup: lookUpAdvertisedName };
  return node.services.components.transportManager.dial(multiaddr(address.text), options);
}
