import { expect, it } from 'vitest';
import { planDials } from './dial-plan.ts';

/** The peers dialled by a node at its target, which knows `added` and `learnt`. */
function planAtTarget({ isBanned = false, connection = null as object | null }) {
  const due = ['learnt', 'added'].map((peerId) => ({ peerId, address: { endpoint: peerId }, isFull: true }));
  const parts = {
    settings: { targetPeers: 1, fullPeers: null, now: () => 0 },
    node: { getConnections: () => [], getDialQueue: () => [] },
    gate: { denies: () => isBanned },
    links: { connection: () => connection, isSilent: () => false },
    book: { listDue: () => due },
    choices: { listAddedPeers: () => ['added'] },
    pending: new Map(),
  };

  return planDials(parts, { peers: 1, fullPeers: 1, silent: new Set() }).dials.map(({ peerId }) => peerId);
}

it.each([
  ['is missing', {}, ['added']],
  ['is reached only through a relay', { connection: { direct: false } }, ['added']],
  ['is connected', { connection: { direct: true } }, []],
  ['is banned', { isBanned: true }, []],
])('decides on an added peer that %s, although it has enough peers', (_, state, expected) => {
  expect(planAtTarget(state)).toEqual(expected);
});
