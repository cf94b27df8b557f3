import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { createTestChain } from '../../chain/consensus/testing/helpers.ts';
import { createMempool } from '../../chain/core/mempool.ts';
import { bid, reading } from '../../chain/market/testing/helpers.ts';
import { readingWindow } from '../../chain/market/windows.ts';
import { kindOf } from '../../chain/protocol/codec.ts';
import { createPeerSide } from './peer-handlers.ts';

const chain = createTestChain({ params: { orderQuota: 2000 } });
const rules = { ...chain.rules, verifier: { verify: () => true } };
const STEP = 10;
const NOW_MS = readingWindow(rules.genesis, STEP).fromMs;
const LONG_AGO_MS = rules.genesis.timeMs;

/** A full node's handlers over a real mempool, with a market clock that the test sets. */
function createNode(clockMs, peer = null) {
  const mempool = createMempool(rules);
  const node = { mempool, clockMs, requests: 0, isUp: true };
  node.add = (transaction) =>
    mempool.add(transaction, { state: chain.genesisState, clockMs: node.clockMs, nowMs: 0 });

  const head = { rules, tip: () => ({ idHex: '' }), execution: () => ({ state: chain.genesisState }) };
  node.side = createPeerSide({
    config: { roles: ['miner'] },
    chain: { core: { chain: head, mempool } },
    log: { debug() {} },
    runtime: () => ({ submit: async (transaction) => node.add(transaction) }),
    network: () => ({
      async request(_id, protocol, bytes) {
        peer.requests++;
        if (!peer.isUp) throw new Error('not connected');
        return peer.side.handlers.onRequest({ protocol, from: 'sender', bytes });
      },
    }),
  });
  return node;
}

async function connect(peerClockMs, orders = []) {
  const peer = createNode(peerClockMs);
  const sender = createNode(NOW_MS, peer);
  for (const body of [...orders, reading(STEP, 1, 0)])
    expect(sender.add({ body, signatures: [new Uint8Array(64).fill(9)] }).outcome).toBe('added');

  sender.side.handlers.onPeerIntroduced('peer', ['headers', 'submit']);
  await setImmediate();

  const passTips = async (count) => {
    for (let i = 0; i < count; i++) {
      sender.side.onTip();
      await setImmediate();
    }
  };
  return { peer, passTips };
}

const listKinds = ({ mempool }) => mempool.list().map(({ transaction }) => kindOf(transaction.body));

describe('pending transactions', () => {
  it('reach a peer that had to sync first, and are not sent again', async () => {
    const { peer, passTips } = await connect(LONG_AGO_MS);
    expect(listKinds(peer)).toEqual([]);

    peer.clockMs = NOW_MS;
    await passTips(3);
    expect(listKinds(peer)).toEqual(['reading']);
    expect(peer.requests).toBe(2);
  });

  it.each([
    ['stays behind', true, 8],
    ['has left', false, 2],
  ])('are not offered for ever to a peer that %s', async (_name, isUp, requests) => {
    const { peer, passTips } = await connect(LONG_AGO_MS);
    peer.isUp = isUp;
    await passTips(20);
    expect(peer.requests).toBe(requests);
  });

  it('include the readings when the orders alone reach the limit', async () => {
    const orders = Array.from({ length: 1024 }, (_, sequence) =>
      bid({ step: STEP + 2, account: 0, energyWh: 1, limit: 1, sequence }),
    );
    const { peer } = await connect(NOW_MS, orders);
    expect(listKinds(peer)).toHaveLength(1024);
    expect(listKinds(peer)).toContain('reading');
  });
});
