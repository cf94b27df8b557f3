/** Chooses the proxy of a request from the environment. Its address may hold a password, so only its variable is ever shown. */

export interface ProxySetting {
  /** The name of the environment variable. */
  readonly variable: string;
  /** Not validated. */
  readonly url: string;
}

/** The name in lower case wins, also if its value is empty. */
const findVariable = (name: string): string => (process.env[name] === undefined ? name.toUpperCase() : name);

const readVariable = (name: string): string => process.env[findVariable(name)]?.trim() ?? '';

/** Without the brackets of an IPv6 address, and without a final dot. */
const normaliseHost = (host: string): string => host.toLowerCase().replace(/^\[|[\].]$/g, '');

/** An entry of NO_PROXY is `*`, or a host with its subdomains, or `*.HOST` for those alone. Each may name a port. */
function matchesEntry({ hostname, port, protocol }: URL, entry: string): boolean {
  const [, name = entry, entryPort] = /^(\[.+\]|[^:]+):(\d+)$/.exec(entry) ?? [];
  const defaultPort = protocol === 'https:' ? '443' : '80';
  if (entryPort !== undefined && entryPort !== (port || defaultPort)) return false;
  if (name === '*') return true;

  const host = normaliseHost(hostname);
  const domain = normaliseHost(name.replace(/^\*?\./, ''));
  return host.endsWith(`.${domain}`) || (host === domain && !name.startsWith('*'));
}

/** As in curl, a proxy without a scheme speaks HTTP. undici's SOCKS5 always lets the proxy resolve names. */
function completeUrl(value: string): string {
  return /^\w+:\/\//.test(value) ? value.replace(/^socks5h:/i, 'socks5:') : `http://${value}`;
}

/**
 * Null for a direct request. undici's `EnvHttpProxyAgent` does not tell which way it took, and fails for every host if
 * one variable is malformed.
 */
export function findProxy(address: string): ProxySetting | null {
  const url = new URL(address);
  const exempt = readVariable('no_proxy').match(/[^,\s]+/g) ?? [];
  if (exempt.some((entry) => matchesEntry(url, entry))) return null;

  const names = url.protocol === 'https:' ? ['https_proxy', 'http_proxy'] : ['http_proxy'];
  const name = names.find((each) => readVariable(each) !== '');
  return name === undefined ? null : { variable: findVariable(name), url: completeUrl(readVariable(name)) };
}
