/** Reads the guards that keep a miner from signing twice on one parent. */

import type { OwnBlock } from '../../../chain/core/own-conflicts.ts';
import { indexOfKey } from '../../../chain/protocol/authorities.ts';
import { decodeSignal } from '../../../chain/protocol/miner-signal.ts';
import type { SignedHeader } from '../../../chain/protocol/types.ts';
import { decodeAuthored } from '../../../platform/storage/authored.ts';
import type { CommitRecord } from '../../../platform/storage/commit.ts';
import type { Store } from '../../../platform/storage/interface.ts';
import { familyRange, parseKey } from '../../../platform/storage/layout.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import type { Records } from './stored-records.ts';

/** Placeholder for a signing guard's unreadable block id. */
const UNREADABLE = new Uint8Array(32);

export async function readGuards(store: Store, tipHeight: number): Promise<OwnBlock[]> {
  const { from, to } = familyRange('authored');
  const own: OwnBlock[] = [];
  for await (const entry of store.range(from, to)) {
    const parsed = parseKey(entry.key);
    if (parsed?.family !== 'authored') continue;

    // The key alone is the guard: even with a corrupt value, it shows that the miner signed on this parent.
    const signed = 'damaged' in entry ? null : decodeAuthored(entry.value);
    own.push({ parent: parsed.id, ...(signed ?? { id: UNREADABLE, height: tipHeight }) });
  }

  return own;
}

/**
 * Adds guards for this member's stored non-final blocks, because a guard may be lost or corrupt while its block
 * survives. They follow any corrupt guard of the same parent, because the miner uses the last entry per parent.
 */
export function addStoredGuards(
  guards: readonly OwnBlock[],
  records: Records,
  { member, keys }: { member: number | null; keys: readonly Uint8Array[] },
  { commit, changes }: { commit: CommitRecord | null; changes: SignedHeader[] },
): OwnBlock[] {
  const guarded = new Set(guards.filter(({ id }) => id !== UNREADABLE).map(({ parent }) => parent.toHex()));
  const members = new Set([member]);
  for (const { header } of [...changes, ...records.headers.values()]) {
    const signal = decodeSignal(header.body);
    if (signal?.kind === 'change' && indexOfKey(keys, signal.newKey) >= 0) members.add(signal.member);
  }

  const own = [...guards];
  for (const [idHex, { header }] of records.headers) {
    const { author, height, parent, timestampMs } = header.body;
    if (!members.has(author) || height <= (commit?.finalHeight ?? 0) || guarded.has(parent.toHex())) continue;
    own.push({ parent, id: fromHex(idHex)!, height, timestampMs });
  }

  return own;
}
