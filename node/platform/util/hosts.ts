/** Listen hosts (IPv4, IPv6 or a name) and the URLs that reach them. */

/** Lower case; an IPv6 address in its shortest form, without brackets. Other text is not validated. */
export function canonicalHost(host: string): string {
  const bare = host.replace(/^\[(.*:.*)\]$/, '$1');
  if (!bare.includes(':')) return bare.toLowerCase();
  const url = `http://[${bare}]`;
  return /^[\da-f:.]+$/i.test(bare) && URL.canParse(url) ? new URL(url).hostname.slice(1, -1) : bare;
}

/** The host to bind. `localhost` is always 127.0.0.1, whichever family the resolver prefers. */
export function bindHost(host: string): string {
  const canonical = canonicalHost(host);
  return canonical === 'localhost' ? '127.0.0.1' : canonical;
}

/** `HOST:PORT`, with an IPv6 address in brackets. */
export function hostAndPort(host: string, port: number): string {
  const canonical = canonicalHost(host);
  return canonical.includes(':') ? `[${canonical}]:${port}` : `${canonical}:${port}`;
}

const LOOPBACK_OF_WILDCARD = new Map([
  ['', '127.0.0.1'],
  ['0.0.0.0', '127.0.0.1'],
  ['::', '::1'],
]);

/** The URL at which a client on the same machine reaches a listener. */
export function listenerUrl(scheme: string, host: string, port: number): string {
  const bound = bindHost(host);
  return `${scheme}://${hostAndPort(LOOPBACK_OF_WILDCARD.get(bound) ?? bound, port)}`;
}
