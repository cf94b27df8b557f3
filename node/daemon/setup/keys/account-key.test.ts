import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { createGenesisState } from '../../../chain/consensus/genesis.ts';
import { createSimCommunity } from '../../../lab/simulation/engine/community.ts';
import { signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import { addressOf } from '../../../platform/files/socket-lock.ts';
import { IS_WINDOWS } from '../../../platform/util/testing/platform.ts';
import { keyInForce, lockKey, nameKeyLock } from './account-key.ts';

const fresh = () => new Uint8Array(randomBytes(32));

describe('a locked key', () => {
  // The second platform only supports file addresses, which also work on the first.
  const platforms = process.platform === 'linux' ? (['linux', 'darwin'] as const) : [process.platform];

  it.each(platforms)('is refused to a second holder until it is released, as on %s', async (platform) => {
    const [key, chain] = [fresh(), fresh()];
    const release = await lockKey(key, chain, platform);
    await expect(lockKey(key, chain, platform)).rejects.toMatchObject({ code: 'KEYS_IN_USE' });
    const others = [await lockKey(key, fresh(), platform), await lockKey(fresh(), chain, platform)];
    await release();
    for (const end of [await lockKey(key, chain, platform), ...others]) await end();
  });

  it.each(platforms)('is free again once its process was killed, as on %s', async (platform) => {
    const [key, chain] = [fresh(), fresh()];
    const { address, isFile } = addressOf(nameKeyLock(key, chain), platform);
    const script = `require('net').createServer().listen(${JSON.stringify(address)}, () => process.kill(process.pid, 'SIGKILL'))`;
    const killed = promisify(execFile)(process.execPath, ['-e', script]);
    await expect(killed).rejects.toMatchObject(IS_WINDOWS ? { code: 1, stderr: '' } : { signal: 'SIGKILL' });
    expect(isFile && existsSync(address)).toBe(isFile);
    await (await lockKey(key, chain, platform))();
  });
});

describe('the current key', () => {
  const { document } = createSimCommunity({ seed: 1n, members: 3, miners: 1, signerFromSeed });
  const [old, next] = [signerFromSeed(fresh()), signerFromSeed(fresh())];

  it('is the next key once a member has it', () => {
    const state = createGenesisState(document.genesis);
    const member = document.genesis.members[1]!;
    expect(keyInForce(state, old, null)).toBe(old);
    expect(keyInForce(state, old, next)).toBe(old);
    expect(keyInForce(state, null, null)).toBeNull();
    state.setMember(1, { ...member, key: next.publicKey });
    expect(keyInForce(state, old, next)).toBe(next);
  });
});
