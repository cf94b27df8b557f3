import { peerIdFromString } from '@libp2p/peer-id';
import { multiaddr } from '@multiformats/multiaddr';
import { createLru } from '../../util/lru.ts';

const MAX_ADDRESS_CHARS = 256;
/**
 * Matches a DNS address whose last label starts with a letter. A socket does not look up a host that reads as a number,
 * so such a "name" would escape the checks.
 */
const HOST_NAME = /^\/dns[46]?\/(?:[\w-]+\.)*[a-z][\w-]*\.?\//i;

/** A dialable address: host, TCP port and, unless a seed left it out, the peer id. */
export interface DialAddress {
  readonly text: string;
  /** The text without the peer id. */
  readonly endpoint: string;
  readonly peerId: string | null;
  readonly isName: boolean;
  readonly loopback: boolean;
}

/** A cache, because peers name the same addresses again and again. */
const parsedAddresses = createLru<string, DialAddress>(4096);

/** Parses `/ip4|ip6|dns|dns4|dns6/HOST/tcp/PORT[/p2p/ID]`; `null` for anything else, or an undialable host. */
export function parseAddress(text: string): DialAddress | null {
  if (text.length > MAX_ADDRESS_CHARS) return null;

  const address = parsedAddresses.get(text) ?? parseUncached(text);
  if (address !== null) parsedAddresses.set(text, address);
  return address;
}

/** A peer id in its usual form; `null` for any other text. */
export function parsePeerId(text: string): string | null {
  return parseAddress(`/ip4/127.0.0.1/tcp/1/p2p/${text}`)?.peerId ?? null;
}

function parseUncached(text: string): DialAddress | null {
  try {
    const parsed = multiaddr(text);
    const [host, tcp, p2p, ...rest] = parsed.getComponents();
    if (host?.value === undefined || tcp?.name !== 'tcp' || rest.length > 0) return null;
    const port = Number(tcp.value);
    if (!Number.isInteger(port) || port < 1 || port > 65_535) return null;
    if (!isDialableHost(host.name, host.value)) return null;
    if (p2p !== undefined && (p2p.name !== 'p2p' || p2p.value === undefined)) return null;
    const peerId = p2p?.value === undefined ? null : peerIdFromString(p2p.value).toString();
    return {
      text: parsed.toString(),
      endpoint: `/${host.name}/${host.value}/tcp/${port}`,
      peerId,
      isName: host.name.startsWith('dns'),
      loopback: isLoopback(host.name, host.value),
    };
  } catch {
    return null;
  }
}

/**
 * Parses an address advertised by a peer. Requires a peer id. Only a proven member may give a name, so that a stranger
 * cannot trigger DNS lookups. Loopback is accepted only from a peer on this machine.
 */
export function parseAdvertisedAddress(
  text: string,
  fromLoopback: boolean,
  fromMember = false,
): DialAddress | null {
  const address = parseAddress(text);
  if (
    address === null ||
    address.peerId === null ||
    (address.isName && !(fromMember && HOST_NAME.test(address.text)))
  )
    return null;
  return address.loopback && !fromLoopback ? null : address;
}

/**
 * Builds a peer's address behind a relay. It names the relay by id only: each node knows best at which address it
 * reaches that relay.
 */
export function formatRelayedAddress(relayId: string, peerId: string): string {
  return `/p2p/${relayId}/p2p-circuit/p2p/${peerId}`;
}

/** The relay in a relayed address of this peer; `null` for any other text. */
export function parseRelayId(text: string, peerId: string): string | null {
  const relayId = text.split('/')[2] ?? '';
  return text === formatRelayedAddress(relayId, peerId) ? relayId : null;
}

function isLoopback(kind: string, host: string): boolean {
  if (kind === 'ip4') return host.startsWith('127.');
  return host === (kind === 'ip6' ? '::1' : 'localhost');
}

function isDialableHost(kind: string, host: string): boolean {
  if (kind === 'dns' || kind === 'dns4' || kind === 'dns6') return host.length > 0;
  if (kind === 'ip6') return host !== '::' && !/^(?:f[ef]|::ffff:)/i.test(host);
  if (kind !== 'ip4') return false;
  const first = Number(host.split('.')[0]);
  return first !== 0 && first < 224;
}
