/** Setup that runs before every test file. */
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { installHasher } from '../../node/platform/crypto/hasher.ts';

/**
 * Property tests use a fixed seed, so results are the same everywhere. Set `WATTMESH_TEST_SEED` (an integer) for other
 * inputs; a failure prints the seed and path that reproduce it.
 */
fc.configureGlobal({ seed: Number(process.env.WATTMESH_TEST_SEED ?? 20_251) });

// No result may depend on how full this machine's disk is. The nodes that a test starts inherit the variable.
process.env.WATTMESH_NO_DISK_WARNING = '1';

/** Vitest compares arrays of bytes key by key, which takes seconds for a serialised state. It still reports differences. */
function sameBytes(a: unknown, b: unknown): true | undefined {
  if (!(a instanceof Uint8Array && b instanceof Uint8Array) || a.constructor !== b.constructor)
    return undefined;
  return Buffer.compare(a, b) === 0 ? true : undefined;
}

expect.addEqualityTesters([sameBytes]);

// As every program does: the Merkle library's default is seven times slower.
await installHasher();
