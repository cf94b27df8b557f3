/** The owner's bans, with the real lists of bans and no sockets. */
import { expect, it, vi } from 'vitest';
import { createControls } from './controls.ts';
import { identityFromSeed } from './identity.ts';
import { loadChoices } from './peers/choices.ts';
import { createPenalties } from './penalties.ts';

const [SELF, A, B, C] = [0, 1, 2, 3].map((byte) => identityFromSeed(new Uint8Array(32).fill(byte)).peerId);

function open(bans = []) {
  const disk = { saved: { added: [], bans } };
  const choices = loadChoices({ load: () => disk.saved, save: (saved) => Object.assign(disk, { saved }) });
  const penalties = createPenalties({ now: () => 0, banMs: 600_000 });
  const onBansChange = vi.fn();

  const controls = createControls({
    node: { peerId: SELF },
    settings: { log() {} },
    links: { isUp: () => false, cut() {} },
    book: { retryAll() {} },
    dialer: { wake() {} },
    host: { onBansChange },
    choices,
    penalties,
  });
  return {
    controls,
    onBansChange,
    banAutomatically: (peerId) => penalties.add(peerId, 100, 'bad data'),
    listAutomatic: () => penalties.bans().map(({ peerId }) => peerId),
    listSaved: () => disk.saved.bans.map(({ peerId }) => peerId),
  };
}

it('keeps the earlier bans when it adds one, also those from before a restart', () => {
  const { controls, listSaved } = open([{ peerId: A, untilMs: null }]);

  controls.ban(B, 3_600_000);
  controls.ban(C, null);
  expect(listSaved()).toEqual([A, B, C]);

  controls.ban(B, null);
  expect(listSaved()).toEqual([A, C, B]);
});

it.each([
  ['an automatic ban', false],
  ["an automatic ban together with the owner's", true],
])('lifts %s, and no ban of another peer', (_, hasOwnerBan) => {
  const { controls, banAutomatically, listAutomatic, listSaved } = open();
  banAutomatically(A);
  banAutomatically(B);
  controls.ban(C, null);
  if (hasOwnerBan) controls.ban(A, null);

  expect(controls.unban(A)).toEqual({ peerId: A, wasBanned: true });
  expect([listAutomatic(), listSaved()]).toEqual([[B], [C]]);
});

it('tells the host of each change, and of nothing else', () => {
  const { controls, onBansChange } = open();

  controls.ban(A, null);
  controls.unban(A);
  expect(controls.unban(A)).toEqual({ peerId: A, wasBanned: false });
  expect(onBansChange).toHaveBeenCalledTimes(2);
});
