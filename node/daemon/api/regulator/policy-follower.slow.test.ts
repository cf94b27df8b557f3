/** A built-in objective beside an operator's own decrees, through the handlers. */
import { beforeEach, expect, it } from 'vitest';
import { findAnnounceableSteps } from '../../../chain/market/incentives.ts';
import { OBJECTIVES } from '../../../chain/market/regulator.ts';
import { kindOf } from '../../../chain/protocol/codec.ts';
import { signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import { tipState } from '../../access/node-access.ts';
import { createObjectiveRegulator } from '../../roles/policy/objective-regulator.ts';
import { createFixture, type Fixture } from '../testing/access.ts';
import { followChain } from './policy-follower.ts';

const regulator = signerFromSeed(new Uint8Array(32).fill(1));
const LEVY = 200_000;

let fixture: Fixture;
let follow: () => Promise<void>;

const state = () => tipState(fixture.access);
const steps = () => findAnnounceableSteps(fixture.core.chain.rules.genesis, fixture.core.clockMs());
const levyAt = (step) =>
  state()
    .announced()
    .find((entry) => entry.step === step)?.importLevyMicroEurPerKwh;
const propose = (action) => fixture.as({ regulator }).call('regulator_propose', { action });
const setPolicy = (change) => propose({ kind: 'policy', change });
const announce = (step, importLevyMicroEurPerKwh) =>
  propose({ kind: 'announce', entries: [{ step, importLevyMicroEurPerKwh }] });

function start() {
  const objective = createObjectiveRegulator(fixture.core.chain.rules.genesis, { protectMembers: false });
  follow = followChain({ ...fixture.access, regulator }, objective);
}

/** Runs the chain and the follower until no transaction is pending. */
async function settle() {
  for (let i = 0; i < 40; i++) {
    await follow();
    if (fixture.core.mempool.list().length === 0) return;
    await fixture.run(500);
  }
  expect(fixture.core.mempool.list()).toEqual([]);
}

beforeEach(async () => {
  fixture = await createFixture(7, { regulators: [regulator] });
  await fixture.run(6000);
  start();
  if (OBJECTIVES[state().policy().objective] !== 'maximise-p2p')
    await setPolicy({ objective: 'maximise-p2p' });
  await settle();
});

it.each([false, true])('keeps manual announcements and withdrawals; restarted: %s', async (isRestarted) => {
  const step = steps().end - 4;
  expect([levyAt(step), levyAt(step + 1)]).toEqual([expect.any(Number), expect.any(Number)]);
  await announce(step, LEVY);
  await announce(step + 1, 0);
  await settle();
  if (isRestarted) start();
  await settle();
  await setPolicy({ networkFeeBps: 77 });
  await settle();
  expect([levyAt(step), levyAt(step + 1)]).toEqual([LEVY, undefined]);
});

it('withdraws its own announcements from before a restart when the objective ends, but not manual ones', async () => {
  const step = steps().end - 4;
  start();
  await settle();
  await setPolicy({ objective: 'none' });
  await announce(step, LEVY);
  await settle();
  expect([levyAt(step), levyAt(step + 1)]).toEqual([LEVY, undefined]);
});

it("fills the gap that a lost announcement leaves before the operator's decree", async () => {
  const { adminSequence } = state().market();
  await setPolicy({ objective: 'maximum-chaos' });
  while (state().market().adminSequence === adminSequence) await fixture.run(500);
  await follow();
  const [lost] = fixture.core.mempool.list();
  expect(kindOf(lost.transaction.body)).toBe('announce');
  await setPolicy({ networkFeeBps: 77 });
  for (const { core } of fixture.simulation.machines) core.mempool.remove(lost.idHex);
  await follow();
  const waiting = fixture.core.mempool.list().map(({ transaction }) => kindOf(transaction.body));
  expect(waiting.sort()).toEqual(['announce', 'policy']);
  await settle();
  expect(state().pendingPolicies().at(-1).policy.networkFeeBps).toBe(77);
});

it.each([
  [undefined, true],
  [true, false],
])(
  'with membersOnly %s, showing a policy the blocks that are not final is %s',
  async (membersOnly, isShown) => {
    const { core } = fixture;
    const rules = { ...core.chain.rules, genesis: { ...core.chain.rules.genesis, membersOnly } };
    const heights = [];
    const policy = {
      observe() {},
      decrees: () => [],
      observeTip: (_receipts, _state, { height }) => heights.push(height),
    };

    await followChain(
      { ...fixture.access, core: { ...core, chain: { ...core.chain, rules } }, regulator },
      policy,
    )();

    expect(heights.at(-1)).toBe(isShown ? core.chain.tip().height : undefined);
  },
);

it('tells a policy which blocks the node held before it started', async () => {
  const { chain } = fixture.core;
  const startHeight = chain.tip().height;
  const replayed = new Map();
  const policy = {
    observe() {},
    decrees: () => [],
    observeTip: (_receipts, _state, { height, isReplayed }) => replayed.set(height, isReplayed),
  };
  const restarted = followChain({ ...fixture.access, regulator }, policy);

  for (let i = 0; i < 40 && chain.tip().height === startHeight; i++) await fixture.run(500);
  await restarted();

  expect([replayed.get(startHeight), replayed.get(startHeight + 1)]).toEqual([true, false]);
});
