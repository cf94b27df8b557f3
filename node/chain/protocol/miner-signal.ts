/**
 * Miner changes and recoveries in headers, so that headers alone determine who may mine. A signal occupies the
 * `conflicts` field, and its header casts no finality vote (docs/protocol/authorities.md).
 */
import type { MinerChange } from './authorities.ts';
import { Conflicts, type HeaderBody } from './types.ts';
import { isKnownVersion, rulesOfVersion } from './versions.ts';

export type MinerSignal = ({ kind: 'change' } & MinerChange) | { kind: 'recovery'; checkpoint: Uint8Array };

const ascii = (text: string) => Uint8Array.from(text, (character) => character.charCodeAt(0));
const TAGS = { change: ascii('wattmesh/miner/1'), recovery: ascii('wattmesh/recover') };
/** Byte offsets of the two 32-byte fields and the member number. */
const FIRST = 16;
const SECOND = 48;
const MEMBER = 80;

export function encodeSignal(signal: MinerSignal): Uint8Array {
  const bytes = new Uint8Array(Conflicts.lengthBytes);
  bytes.set(TAGS[signal.kind]);
  if (signal.kind === 'recovery') {
    bytes.set(signal.checkpoint, FIRST);
  } else {
    bytes.set(signal.oldKey, FIRST);
    bytes.set(signal.newKey, SECOND);
    new DataView(bytes.buffer).setUint32(MEMBER, signal.member, true);
  }
  return bytes;
}

const startsWith = (bytes: Uint8Array, tag: Uint8Array) => tag.every((byte, i) => bytes[i] === byte);

/** Null for an ordinary header. */
export function decodeSignal({
  version,
  conflicts,
}: Pick<HeaderBody, 'version' | 'conflicts'>): MinerSignal | null {
  if (conflicts[0] === 0 || !isKnownVersion(version) || !rulesOfVersion(version).changesAuthorities)
    return null;

  const first = conflicts.slice(FIRST, SECOND);
  if (startsWith(conflicts, TAGS.recovery)) return { kind: 'recovery', checkpoint: first };
  if (!startsWith(conflicts, TAGS.change)) return null;

  const member = new DataView(conflicts.buffer, conflicts.byteOffset).getUint32(MEMBER, true);
  return { kind: 'change', oldKey: first, newKey: conflicts.slice(SECOND, MEMBER), member };
}
