/** Chooses the hash function under every Merkle root; the library's own default is seven times slower. */
import { createHash } from 'node:crypto';
import { type Hasher, setHasher } from '@chainsafe/persistent-merkle-tree';
import { equalBytes } from '../util/bytes.ts';
import { assert } from '../util/errors.ts';

export type HasherName = 'hashtree' | 'as-sha256';

/** Uses the native hasher if it is installed and correct, otherwise WebAssembly; both give the same roots. */
export async function installHasher(only?: HasherName): Promise<HasherName> {
  if (only !== 'as-sha256') {
    try {
      const { hasher } = await import('@chainsafe/persistent-merkle-tree/hasher/hashtree');
      install(hasher);
      return 'hashtree';
    } catch (cause) {
      if (only === 'hashtree') throw cause;
    }
  }
  const { hasher } = await import('@chainsafe/persistent-merkle-tree/hasher/as-sha256');
  install(hasher);
  return 'as-sha256';
}

/** Every root depends on the hasher, so first test it against Node's SHA-256, on two chunks in a tree of four. */
function install(hasher: Hasher): void {
  const sha256 = (...parts: Uint8Array[]) => {
    const hash = createHash('sha256');
    for (const part of parts) hash.update(part);
    return hash.digest();
  };
  const chunks = new Uint8Array(64).fill(1);
  const expected = sha256(sha256(chunks), sha256(new Uint8Array(64)));
  const root = new Uint8Array(32);
  hasher.merkleizeBlocksBytes(chunks, 4, root, 0);
  assert(equalBytes(root, expected), `the hasher ${hasher.name} does not compute SHA-256`);
  setHasher(hasher);
}
