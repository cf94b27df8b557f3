import { WattmeshError } from '../util/errors.ts';

/** The version in the names of protocols. Since 2, blocks are announced without the transactions that peers know. */
const VERSION = '/2';

/** Short names of topics and protocols, and their ids on the wire `/wattmesh/<chain>/<name>/2`. */
export interface Names {
  id(name: string): string;
  /** The short name of an id of this chain, else `null`. */
  name(id: string): string | null;
}

/**
 * Creates the mapping between a chain's short names and its ids on the wire. Errors: `P2P_BAD_OPTIONS` if the chain
 * name is invalid and could make ids ambiguous.
 */
export function createNames(chain: string): Names {
  if (!/^[A-Za-z0-9._-]{1,63}$/.test(chain)) {
    throw new WattmeshError({
      code: 'P2P_BAD_OPTIONS',
      message: `Invalid chain name "${chain}".`,
      remedy: 'Use 1 to 63 letters, digits, dots, underscores and hyphens.',
      details: { chain },
    });
  }
  const prefix = `/wattmesh/${chain}/`;
  return {
    id: (name) => `${prefix}${name}${VERSION}`,
    name: (id) =>
      id.startsWith(prefix) && id.endsWith(VERSION) && id.length > prefix.length + VERSION.length
        ? id.slice(prefix.length, -VERSION.length)
        : null,
  };
}
