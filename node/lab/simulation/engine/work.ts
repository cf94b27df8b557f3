/** Simulated proof of work: real hashing for easy targets, or a marker in the nonce. */
import { hashInto as wasmHashInto } from '@chainsafe/as-sha256';
import { type Header, HeaderBody } from '../../../chain/protocol/types.ts';
import type { HashInto } from '../../../platform/miner/native-hash.ts';
import { createSearcher } from '../../../platform/miner/search.ts';
import { bytesFromBigint } from '../../../platform/util/bytes.ts';
import type { Rng } from '../../../platform/util/rng.ts';

/** Produces and verifies proof of work. */
export interface WorkPort {
  /** Finds a nonce for a header that is due. */
  find(body: HeaderBody, rng: Rng): Uint8Array;
  /** Miners discard hashes above this, which takes them longer. */
  readonly maxTarget?: bigint | undefined;
  /** Default: the protocol's rule. */
  readonly hasWork?: (header: Header, id: Uint8Array) => boolean;
}

/** A simulated block's id starts with a zero byte, however easy its target. */
const MAX_TARGET = 2n ** 248n - 1n;

/** Hashes until the target is met: about 4 096 hashes at the floor. The nonce does not depend on the hasher. */
export function createRealWork(hashInto: HashInto, maxTarget?: bigint): WorkPort {
  const easiest = maxTarget ?? MAX_TARGET;
  const { search } = createSearcher(hashInto);
  return {
    maxTarget,
    find: (body, rng) =>
      search({
        bodyRoot: HeaderBody.hashTreeRoot(body),
        target: bytesFromBigint(body.target < easiest ? body.target : easiest, 32),
        nonceStart: randomNonce(rng),
        maxHashes: Number.POSITIVE_INFINITY,
      }).nonce!,
  };
}

export const realWork = createRealWork(wasmHashInto);

const WORKED = 0x57;

/** The host draws the mining time; the nonce's last byte marks the work as done. */
export const claimedWork: WorkPort = {
  find(_, rng) {
    const nonce = randomNonce(rng);
    nonce[31] = WORKED;
    return nonce;
  },
  hasWork: (header) => header.nonce[31] === WORKED,
};

function randomNonce(rng: Rng): Uint8Array {
  const nonce = new Uint8Array(32);
  for (let i = 0; i < 8; i++) nonce[i] = rng.below(256);
  return nonce;
}
