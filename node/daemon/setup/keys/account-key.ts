/** Selects a node's signing key and locks it against other local processes on the same chain. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Core } from '../../../chain/core/node.ts';
import type { Signer } from '../../../chain/protocol/signing.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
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

/**
 * The lock's socket address. The OS frees it however the process exits, so no stale lock remains. Platforms without
 * such addresses use a socket file, which is stale if no process listens on it.
 */
export function addressOf(
  publicKey: Uint8Array,
  chain: Uint8Array,
  platform: NodeJS.Platform,
): { address: string; isFile: boolean } {
  const name = createHash('sha256').update(chain).update(publicKey).digest('hex').slice(0, 32);
  if (platform === 'linux') return { address: `\0wattmesh-${name}`, isFile: false };
  if (platform === 'win32') return { address: `\\\\.\\pipe\\wattmesh-${name}`, isFile: false };
  return { address: join(tmpdir(), `wattmesh-${name}`), isFile: true };
}

/** Returns false if the address is in use. */
function listen(server: Server, address: string): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const onError = (error: NodeJS.ErrnoException): void => {
      if (error.code === 'EADDRINUSE') resolve(false);
      else reject(error);
    };
    server.once('error', onError);
    server.listen(address, () => {
      server.off('error', onError);
      resolve(true);
    });
  });
}

function isListening(address: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(address);
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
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
  if (await isListening(addressOf(publicKey, network, process.platform).address)) throw inUseError();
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
  const { address, isFile } = addressOf(publicKey, chain, platform);
  const server = createServer((socket) => socket.destroy());
  let isHeld = await listen(server, address);

  // A socket file on which nobody listens was left by a process that crashed.
  if (!isHeld && isFile && !(await isListening(address))) {
    rmSync(address, { force: true });
    isHeld = await listen(server, address);
  }

  if (!isHeld) throw inUseError();

  server.unref();
  return () => new Promise((done) => server.close(() => done()));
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
