/** The address at which a founder's node accepts connections. */
import { isIPv4, isIPv6 } from 'node:net';

/** The listen address for a public multiaddress; null if others could not dial it. */
export function parseAddress(address: string): { host: string; port: number } | null {
  const [, kind, name = '', digits] =
    /^\/(ip[46]|dns[46]?)\/([\w.:-]+)\/tcp\/([1-9]\d*)$/.exec(address) ?? [];
  const port = Number(digits);
  if (kind === undefined || port > 65_535 || name === '0.0.0.0' || name === '::') return null;
  if ((kind === 'ip4' && !isIPv4(name)) || (kind === 'ip6' && !isIPv6(name))) return null;

  const isLoopback = name === 'localhost' || name === '::1' || (kind === 'ip4' && name.startsWith('127.'));
  if (isLoopback) return { host: name, port };
  return { host: '*', port };
}
