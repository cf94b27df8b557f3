import { describe, expect, it } from 'vitest';
import type { CoreEvent } from '../../chain/core/events.ts';
import { NodeConfig } from '../../inputs/config/node-config.ts';
import type { OpenChain } from '../store/chain/open-chain.ts';
import { createPeerSide } from './peer-handlers.ts';
import type { Runtime } from './runtime.ts';
import { SILENT, until } from './testing/node.ts';

const SEED = '/ip4/127.0.0.1/tcp/1/p2p/full';

describe('a light node among its peers', () => {
  it('follows only full nodes, and dials its seeds while it has none', async () => {
    const events: CoreEvent[] = [];
    const asked: string[] = [];
    const config = NodeConfig.parse({
      name: 'light',
      roles: ['light', 'prosumer'],
      member: null,
      p2p: { port: 0, seeds: [SEED, '/ip4/127.0.0.1/tcp/2'] },
      rpc: { port: 0 },
      mining: {},
      feeds: {},
      log: {},
    });
    const side = createPeerSide({
      config,
      chain: {} as OpenChain,
      log: SILENT,
      runtime: () => ({ dispatch: (event: CoreEvent) => void events.push(event) }) as unknown as Runtime,
      network: () => ({
        async request(peerId, _protocol, _bytes, { addresses }) {
          asked.push(`${peerId} ${addresses?.join()}`);
          return new Uint8Array();
        },
      }),
      pollMs: 1,
    });
    try {
      side.handlers.onPeerIntroduced?.('neighbour', ['negotiate']);
      await until('it asks its seed', () => asked.length > 0);
      expect(new Set(asked)).toEqual(new Set([`full ${SEED}`]));
      side.handlers.onPeerIntroduced?.('full', ['headers', 'follow']);
      side.handlers.onPeerDown('full');
      const before = asked.length;
      await until('it asks again', () => asked.length > before);
      expect(events).toEqual([
        { type: 'peerUp', peer: 'full' },
        { type: 'peerDown', peer: 'full' },
      ]);
    } finally {
      side.stop();
    }
  });
});
