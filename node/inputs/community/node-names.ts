/** The names of a testnet's nodes. Loads neither libp2p nor the manifest's schema, so that commands start quickly. */
import { accountName } from '../../chain/protocol/accounts.ts';
import type { HomeNames } from '../../chain/protocol/home-names.ts';
import { deriveKeySeed, publicKeyOf } from './keys.ts';

const BASE58 = '123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz';
/** An identity multihash of a protobuf ed25519 key, without the first byte: a zero, which base58 writes as "1". */
const PEER_ID_PREFIX = '2408011220';

export interface NamedNode {
  name: string;
  member: number | null;
}

/** The libp2p peer id of an ed25519 public key. */
function encodePeerId(publicKey: Uint8Array): string {
  let digits = '';
  for (let rest = BigInt(`0x${PEER_ID_PREFIX}${publicKey.toHex()}`); rest > 0n; rest /= 58n) {
    digits = BASE58[Number(rest % 58n)] + digits;
  }
  return `1${digits}`;
}

/** All names of a node, whether it runs or not. One without a member was added later, and its peer id is random. */
export function deriveNames(seed: string, { name, member }: NamedNode): HomeNames {
  if (member === null) return { node: name, member: null, peerId: null };
  const peerId = encodePeerId(publicKeyOf(deriveKeySeed(seed, `${name} peer`)));
  return { node: name, member: accountName(member), peerId };
}

/** Names by member number, for CSV files: the one from the community file, or else that of the member's node. */
export function nameMembers(fileNames: readonly string[], nodes: readonly NamedNode[]): string[] {
  const names = [...fileNames];
  for (const { name, member } of nodes) if (member !== null) names[member] ||= name;
  return names;
}
