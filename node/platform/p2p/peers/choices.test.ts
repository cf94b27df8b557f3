import { afterEach, expect, it, vi } from 'vitest';
import type { PeerChoices } from '../interface.ts';
import { createPenalties } from '../penalties.ts';
import { loadChoices } from './choices.ts';
import { createGate } from './gate.ts';

afterEach(() => vi.restoreAllMocks());

const load = (stored: Partial<PeerChoices>, save = (_: PeerChoices) => {}) =>
  loadChoices({ load: () => ({ added: [], bans: [], ...stored }), save });

it('keeps a peer out in both directions until the time of its ban, and then forgets the ban', () => {
  const clock = vi.spyOn(Date, 'now').mockReturnValue(999);
  const save = vi.fn();
  const lasting = { peerId: 'lasting', untilMs: null };
  const choices = load({ bans: [{ peerId: 'timed', untilMs: 1000 }, lasting] }, save);
  const { denies } = createGate({
    choices,
    penalties: createPenalties({ now: () => 0, banMs: 1 }),
    policy: { denies: () => false },
    admits: () => true,
    maxConnections: 8,
    connections: () => 0,
    log: () => {},
  });
  const listDenied = (direction: 'inbound' | 'outbound') =>
    ['timed', 'lasting', 'other'].filter((peerId) => denies(peerId, direction));

  expect(listDenied('inbound')).toEqual(['timed', 'lasting']);
  expect(listDenied('outbound')).toEqual(['timed', 'lasting']);

  clock.mockReturnValue(1000);
  expect(listDenied('inbound')).toEqual(['lasting']);
  choices.change({ added: [] });
  expect(save.mock.calls).toEqual([[{ added: [], bans: [lasting] }]]);
});

it('changes nothing if the change cannot be saved', () => {
  const choices = load({}, () => {
    throw new Error('disk full');
  });

  expect(() => choices.change({ bans: [{ peerId: 'a', untilMs: null }] })).toThrow('disk full');
  expect(choices.isBanned('a')).toBe(false);
});

it.each(['hub', '/dns4/hub.example.org/tcp/4001'])('refuses the stored address %s', (address) => {
  expect(() => load({ added: [address] })).toThrow(expect.objectContaining({ code: 'P2P_BAD_OPTIONS' }));
});
