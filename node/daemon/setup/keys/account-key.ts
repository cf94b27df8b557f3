/** Selects a node's signing key and locks it against other local processes on the same chain. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import type { Core } from '../../../chain/core/node.ts';
import type { Signer } from '../../../chain/protocol/signing.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import { isLocked, takeLock } from '../../../platform/files/socket-lock.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import type { AccountSigner } from '../../roles/member/key-change.ts';
import { createMemberFinder } from '../../roles/member/own-member.ts';

/** Returns the next key once it belongs to a member, i.e. the regulator's change is in force; else the current key. */
export function keyInForce(state: StateStore, account: Signer | null, next: Signer | null): Signer | null {
  if (next === null) return account;
  return createMemberFinder(null)(state, next.publicKey) === null ? account : next;
}

/** A signer that always has the key in force at the tip, so that it also follows a reorganisation. */
function followKeyInForce({ chain }: Pick<Core, 'chain'>, current: Signer, next: Signer): AccountSigner {
  let last: { state: StateStore; signer: Signer } | null = null;
  const choose = (): Signer => {
    const { state } = chain.execution(chain.tip());
    if (last?.state !== state) last = { state, signer: keyInForce(state, current, next)! };
    return last.signer;
  };

  return {
    get publicKey() {
      return choose().publicKey;
    },
    nextKey: next.publicKey,
    sign: (message) => choose().sign(message),
  };
}

export function nameKeyLock(publicKey: Uint8Array, chain: Uint8Array): string {
  return createHash('sha256').update(chain).update(publicKey).digest('hex').slice(0, 32);
}

function inUseError(): WattmeshError {
  return new WattmeshError({
    code: 'KEYS_IN_USE',
    message: 'another process on this computer signs with the same key',
    remedy: 'stop the other node; if it is a copy, create separate keys: wattmesh init --join ADDRESS',
  });
}

/** A copied testnet has the keys and genesis of its original, but is a network of its own. */
export function identifyNetwork(genesisRoot: Uint8Array, copyIdPath: string | null): Uint8Array {
  const copyId = copyIdPath !== null && existsSync(copyIdPath) ? [readFileSync(copyIdPath)] : [];
  return Buffer.concat([genesisRoot, ...copyId]);
}

/** Looks at a key's lock without taking it. Throws KEYS_IN_USE. */
export async function requireUnlocked(publicKey: Uint8Array, network: Uint8Array): Promise<void> {
  if (await isLocked(nameKeyLock(publicKey, network))) throw inUseError();
}

/**
 * Locks a key for this process until it is released. Throws KEYS_IN_USE if another process holds it: both would sign
 * conflicting blocks and orders. Use on other computers is not detected.
 */
export async function lockKey(
  publicKey: Uint8Array,
  chain: Uint8Array,
  platform: NodeJS.Platform = process.platform,
): Promise<() => Promise<void>> {
  const release = await takeLock(nameKeyLock(publicKey, chain), platform);
  if (release === null) throw inUseError();
  return release;
}

/** Locks the account key in force and any next one, and returns the signer for both. Throws KEYS_IN_USE. */
export async function lockAccountKey(
  { chain }: Core,
  current: Signer | null,
  next: Signer | null,
  copyIdPath: string | null = null,
): Promise<{ account: Signer | null; release: () => Promise<void> }> {
  const account = keyInForce(chain.execution(chain.tip()).state, current, next);
  if (account === null) return { account, release: async () => {} };

  const network = identifyNetwork(chain.rules.genesisRoot, copyIdPath);
  const release = await lockKey(account.publicKey, network);
  if (current === null || next === null || equalBytes(account.publicKey, next.publicKey))
    return { account, release };

  const releaseNext = await lockKey(next.publicKey, network).catch(async (error: unknown) => {
    await release();
    throw error;
  });
  return {
    account: followKeyInForce({ chain }, current, next),
    release: () => release().then(releaseNext),
  };
}
