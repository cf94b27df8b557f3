import { describe, expect, it } from 'vitest';
import { NodeConfig } from '../../inputs/config/node-config.ts';
import { createPeerSide } from './peer-handlers.ts';
import { SILENT } from './testing/node.ts';

/** `takeEvents` returns what the core was told since the last call. */
function createLightSide() {
  const events = [];
  const config = NodeConfig.parse({
    name: 'light',
    roles: ['light', 'prosumer'],
    member: null,
    p2p: { port: 0 },
    rpc: { port: 0 },
    mining: {},
    feeds: {},
    log: {},
  });
  const { handlers } = createPeerSide({
    config,
    chain: {},
    log: SILENT,
    runtime: () => ({ dispatch: (event) => void events.push(Object.values(event).join(' ')) }),
  });
  return { handlers, takeEvents: () => events.splice(0) };
}

describe('a light node among its peers', () => {
  it('follows only full nodes', () => {
    const { handlers, takeEvents } = createLightSide();

    handlers.onPeerIntroduced('neighbour', ['negotiate']);
    handlers.onPeerSilence('neighbour', false);
    handlers.onPeerIntroduced('full', ['headers', 'follow-packed']);
    handlers.onPeerDown('full');
    expect(takeEvents()).toEqual(['peerUp full', 'peerDown full']);
  });

  it('avoids a silent full node until it answers, unless all are silent', () => {
    const { handlers, takeEvents } = createLightSide();
    for (const peer of ['a', 'b']) handlers.onPeerIntroduced(peer, ['follow-packed']);
    takeEvents();

    handlers.onPeerSilence('a', true);
    expect(takeEvents()).toEqual(['peerSilence a true', 'peerDown a']);
    handlers.onPeerSilence('b', true);
    expect(takeEvents()).toEqual(['peerSilence b true', 'peerUp a', 'peerSilence a true']);
    handlers.onPeerSilence('a', false);
    expect(takeEvents()).toEqual(['peerSilence a false', 'peerDown b']);
    handlers.onPeerSilence('b', false);
    expect(takeEvents()).toEqual(['peerUp b']);
  });
});
