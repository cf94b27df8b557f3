/** Converts `p2p.host` and `p2p.port` to the numeric multiaddress that libp2p listens on. */
import { lookup } from 'node:dns/promises';
import { WattmeshError } from '../../util/errors.ts';
import { bindHost } from '../../util/hosts.ts';
import type { NetworkOptions } from '../interface.ts';

type Resolver = (host: string) => Promise<{ address: string; family: number }>;

/** Builds the multiaddress to listen on. A name is resolved once, to its first address. Throws P2P_LISTEN_FAILED. */
export async function resolveListenAddress(
  host: string,
  port: number,
  resolve: Resolver = lookup,
): Promise<string> {
  try {
    const { address, family } = await resolve(bindHost(host) || '0.0.0.0');
    if (address.includes('%')) throw new Error('peers cannot dial a link-local address');
    return `/ip${family}/${address}/tcp/${port}`;
  } catch (cause) {
    throw new WattmeshError({
      code: 'P2P_LISTEN_FAILED',
      message: `cannot listen on p2p.host "${host}": ${(cause as Error).message}`,
      remedy:
        'use an address or name of this machine, * for all its addresses, 0.0.0.0 for all IPv4 ones, or :: for all IPv6 ones',
      details: { host, port },
      cause,
    });
  }
}

/** The network's addresses according to the `p2p` settings. */
export async function resolveAddressOptions(p2p: {
  listen?: boolean | undefined;
  host: string;
  port: number;
  announce: string[];
  seeds: string[];
  upnp?: boolean | undefined;
  gateways?: string[] | undefined;
}): Promise<Pick<NetworkOptions, 'listen' | 'announce' | 'seeds' | 'upnp'>> {
  if (p2p.listen === false) return { listen: null, announce: [], seeds: p2p.seeds };

  const { host, port, announce, seeds, gateways = [] } = p2p;
  const listen =
    host === '*'
      ? [`/ip4/0.0.0.0/tcp/${port}`, `/ip6/::/tcp/${port}`]
      : await resolveListenAddress(host, port);
  return { listen, announce, seeds, ...(p2p.upnp ? { upnp: { gateways } } : {}) };
}

export function p2pListenError(cause: unknown, listen: NetworkOptions['listen']): WattmeshError {
  const busy = String(cause).includes('EADDRINUSE');
  return new WattmeshError({
    code: busy ? 'P2P_PORT_BUSY' : 'P2P_LISTEN_FAILED',
    message: busy ? `Another process listens on ${listen}.` : `The network cannot listen on ${listen}.`,
    remedy: 'Choose another listen address (p2p.host, p2p.port), or stop the process that uses this one.',
    details: { listen },
    cause,
  });
}
