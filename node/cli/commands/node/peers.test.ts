import { beforeEach, expect, it } from 'vitest';
import { ask } from '../../testing/fake-node.ts';
import { enterSandbox } from '../../testing/sandbox.ts';

beforeEach(enterSandbox);

const PEER = { address: '/a', direction: 'inbound', score: 0, meshTopics: ['tx'], rttMs: 42, rttAgeMs: 9000 };

it('marks a silent peer instead of showing its last round trip', async () => {
  const net_peers = [
    { ...PEER, peerId: 'awake', isSilent: false },
    { ...PEER, peerId: 'frozen', isSilent: true },
  ];

  expect((await ask('peers', { net_peers })).lines.slice(1)).toEqual([
    '- awake /a inbound 0 42 9 s tx',
    '- frozen /a inbound 0 silent 9 s tx',
    expect.stringMatching(/^silent: the peer does not answer a ping/),
  ]);
});
