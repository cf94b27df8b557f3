import { describe, expect, it } from 'vitest';
import { createTestGenesis } from '../../node/chain/market/testing/helpers.ts';
import { THREATS } from './attack.ts';
import { ATTACKS, runByzantinePeer } from './index.ts';

const options = {
  target: { p2p: '/ip4/127.0.0.1/tcp/1/p2p/x', rpc: 'http://127.0.0.1:1' },
  honest: [],
  genesis: { genesis: createTestGenesis(), nonce: new Uint8Array(32) },
  keys: {},
  seed: 1n,
  signal: new AbortController().signal,
  log() {},
};

describe('a hostile peer', () => {
  it('has an attack for every threat', () => {
    expect(new Set(ATTACKS.map(({ threat }) => threat))).toEqual(new Set(THREATS));
  });

  it.each([
    [{ p2p: '/ip4/10.0.0.1/tcp/1/p2p/x', rpc: options.target.rpc }],
    [{ p2p: options.target.p2p, rpc: 'http://example.org:1' }],
    [{ p2p: options.target.p2p, rpc: 'http://127.evil.example:1' }],
  ])('refuses to target a node on another machine', async (target) => {
    await expect(runByzantinePeer({ ...options, target })).rejects.toMatchObject({
      code: 'BYZANTINE_TARGET',
    });
  });

  it('rejects an unknown attack and lists the known ones', async () => {
    await expect(runByzantinePeer({ ...options, attacks: ['kindness'] })).rejects.toMatchObject({
      code: 'BYZANTINE_ATTACK',
      remedy: expect.stringContaining('tcp-garbage'),
    });
  });
});
