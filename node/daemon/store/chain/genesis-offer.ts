/** Encodes and parses the genesis document that a node sends to a joining peer. */
import { checkGenesis } from '../../../chain/consensus/genesis.ts';
import {
  type GenesisDocument,
  genesisFromJson,
  genesisToJson,
} from '../../../chain/protocol/genesis-file.ts';
import { PROTOCOL_VERSION } from '../../../chain/protocol/types.ts';
import { genesisVersion, isKnownVersion } from '../../../chain/protocol/versions.ts';
import { MAX_GENESIS_BYTES } from '../../../platform/p2p/membership/genesis-protocol.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';

/** Encodes the document with its protocol version. Null if it exceeds the size that peers accept. */
export function encodeOffer(document: GenesisDocument): Uint8Array | null {
  const text = JSON.stringify({
    protocolVersion: genesisVersion(document.genesis),
    ...(JSON.parse(genesisToJson(document)) as object),
  });

  const bytes = new TextEncoder().encode(text);
  return bytes.length > MAX_GENESIS_BYTES ? null : bytes;
}

function versionOf(text: string): unknown {
  try {
    return (JSON.parse(text) as { protocolVersion?: unknown } | null)?.protocolVersion;
  } catch {
    return null;
  }
}

/**
 * Parses an untrusted offer. Throws JOIN_GENESIS if it cannot start a chain, JOIN_VERSION for the genesis of another
 * protocol version. The nonce is not checked.
 */
export function readOffer(bytes: Uint8Array, options: { development: boolean }): GenesisDocument {
  const text = new TextDecoder().decode(bytes);
  const version = versionOf(text);
  if (typeof version !== 'number') throw noGenesis('it is not a genesis document');
  requireKnownVersion(version);

  let document: GenesisDocument;
  try {
    document = genesisFromJson(text);
  } catch (cause) {
    throw noGenesis((cause as Error).message, cause);
  }

  const refused = checkGenesis(document.genesis, options);
  if (refused === null) return document;

  const why = `${refused.message} (${refused.code})`;
  if (options.development || checkGenesis(document.genesis, { development: true }) !== null)
    throw noGenesis(why);
  throw developmentChain(why);
}

/** Throws JOIN_VERSION. */
export function requireKnownVersion(version: number): void {
  if (!isKnownVersion(version)) {
    throw new WattmeshError({
      code: 'JOIN_VERSION',
      message: `the community uses protocol version ${version}; this release uses version ${PROTOCOL_VERSION}`,
      remedy: 'install the release of wattmesh that the community runs',
      details: { version },
    });
  }
}

export function developmentChain(why: string): WattmeshError {
  return new WattmeshError({
    code: 'JOIN_GENESIS',
    message: `this is a development community: ${why}`,
    remedy: 'join with --dev for testing only; a few miners can rewrite its chain',
  });
}

function noGenesis(why: string, cause?: unknown): WattmeshError {
  return new WattmeshError({
    code: 'JOIN_GENESIS',
    message: `the peer sent an invalid genesis: ${why}`,
    remedy: 'try another node of the community',
    cause,
  });
}
