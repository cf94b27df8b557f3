/** The key that a node signs with, and that no other process of this computer signs with it on the same chain. */
import { createHash } from 'node:crypto';
import { rmSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Core } from '../../core/node.ts';
import type { Signer } from '../../protocol/signing.ts';
import type { StateStore } from '../../protocol/state-store.ts';
import { WattmeshError } from '../../util/errors.ts';
import { createMemberFinder } from '../member/own-member.ts';

/** The next key once a member has it, which is when the regulator's change is in force; the account's until then. */
export function keyInForce(state: StateStore, account: Signer | null, next: Signer | null): Signer | null {
  if (next === null) return account;
  return createMemberFinder(null, next.publicKey)(state) === null ? account : next;
}

/**
 * An address that the system frees when its process ends, however it ends: nothing stale can be left behind. Where
 * there are none of that kind it is a file, and one that nobody listens at is stale.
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

/** False: somebody listens there already. */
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

function answers(address: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(address);
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
}

/**
 * Takes a key for this process until it is released. Throws KEYS_IN_USE where another process holds it: two of them would sign
 * blocks and orders that contradict each other. Other computers are out of its sight.
 */
export async function holdKey(
  publicKey: Uint8Array,
  chain: Uint8Array,
  platform: NodeJS.Platform = process.platform,
): Promise<() => Promise<void>> {
  const { address, isFile } = addressOf(publicKey, chain, platform);
  const server = createServer((socket) => socket.destroy());
  let isHeld = await listen(server, address);
  if (!isHeld && isFile && !(await answers(address))) {
    rmSync(address, { force: true });
    isHeld = await listen(server, address);
  }
  if (!isHeld) {
    throw new WattmeshError({
      code: 'KEYS_IN_USE',
      message: 'another process on this computer signs with the same key',
      remedy: 'stop the other node; if it is a copy, create separate keys: wattmesh init --join ADDRESS',
    });
  }
  server.unref();
  return () => new Promise((done) => server.close(() => done()));
}

/** Chooses the account's key by the tip, and takes it. Throws KEYS_IN_USE. */
export async function holdAccount(
  { chain }: Core,
  current: Signer | null,
  next: Signer | null,
): Promise<{ account: Signer | null; release: () => Promise<void> }> {
  const account = keyInForce(chain.execution(chain.tip()).state, current, next);
  if (account === null) return { account, release: async () => {} };
  return { account, release: await holdKey(account.publicKey, chain.rules.genesisRoot) };
}
