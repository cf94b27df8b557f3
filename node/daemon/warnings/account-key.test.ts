import { expect, it } from 'vitest';
import { accountSigner, createTestGenesis, createTestMarket } from '../../chain/market/testing/helpers.ts';
import { CHANGE, STATUS } from '../../chain/protocol/membership.ts';
import { checkAccountKey } from './account-key.ts';

const genesis = createTestGenesis({ members: 2, miners: 1 });
const founded = createTestMarket(genesis).state();
const [FOUNDING, LATER, NEW] = [1, 40, 41].map(accountSigner);
const SCHEDULED = [{ kind: CHANGE.key, member: 1, fromStep: 8, key: NEW.publicKey }];
const CUT_OFF = { state: 'stuck', isBehind: false };

/** The warning on the node of p-0001, which signs with `signer` while the chain has the key of `held`. */
function check({ signer = FOUNDING, held = signer, pending = [], ...given }) {
  const { status = STATUS.active, sync = { state: 'in-sync', isBehind: false }, isRefused = false } = given;
  const state = Object.assign(Object.create(founded), {
    member: (index: number) => ({
      ...founded.member(index),
      ...(index === 1 && { key: held.publicKey, status }),
    }),
    pendingChanges: () => pending,
  });
  const chain = { rules: { genesis }, tip() {}, execution: () => ({ state }) };

  return checkAccountKey({
    signer,
    meterKey: genesis.members[1].meterKey,
    config: { member: held === signer ? 1 : null },
    core: { chain, sync: { status: () => sync } },
    network: { isRefused: () => isRefused },
  })[0]?.message;
}

it.each([
  ['a change is scheduled', { pending: SCHEDULED }, /will stop .* at 2025-08-15 .* p-0001/],
  ["a founder's key is replaced", { held: NEW, sync: CUT_OFF }, /neither reports .* p-0001/],
  ['a later key is replaced', { signer: LATER, held: NEW }, /neither reports .* p-0001/],
  ['peers refuse a later key', { signer: LATER, held: NEW, sync: CUT_OFF, isRefused: true }, /neither/],
])('warns when %s', (_, given, message) => {
  expect(check(given)).toMatch(message);
});

it.each([
  ['it holds the next key', { signer: { ...FOUNDING, nextKey: NEW.publicKey }, pending: SCHEDULED }],
  ['its key is about to replace a lost one', { signer: NEW, held: FOUNDING, pending: SCHEDULED }],
  ['it is catching up', { signer: NEW, held: FOUNDING, sync: { state: 'catching-up', isBehind: true } }],
  ['its tip may be older than its key', { signer: NEW, held: FOUNDING, sync: CUT_OFF }],
  ['its member has left', { held: NEW, status: STATUS.left }],
])('does not warn a node when %s', (_, given) => {
  expect(check(given)).toBeUndefined();
});
