import { expect, it } from 'vitest';
import {
  createTestGenesis,
  createTestMarket,
  createTestState,
  decree,
  TEST_POLICY,
} from '../market/testing/helpers.ts';
import { ACTION_KINDS } from '../protocol/action-kinds.ts';
import { NO_RATES } from '../protocol/incentives.ts';
import { exportStateParts, readState } from '../protocol/state-parts.ts';
import { deserializeState } from '../protocol/state-store.ts';
import { stateVersion, stepVersion } from '../protocol/versions.ts';
import { describeRules, marketRow } from './testing/helpers.ts';

const V7 = { community: { version: 7 } };
const entry = (step, importLevyMicroEurPerKwh = 200_000) => ({ step, ...NO_RATES, importLevyMicroEurPerKwh });
const announce = (entries, at = { step: 0, sequence: 0 }) => decree('announce', at, { entries });

// Steps 0 and 1 are open for orders, and a day has 24 steps.
describeRules('announced incentives', [
  marketRow(
    'TX_VERSION',
    [[announce([entry(2)]), V7]],
    [[announce([entry(2)]), { community: { version: 6 } }]],
  ),
  marketRow(
    'INCENTIVE_STEP',
    [[announce([entry(2), entry(49)]), V7]],
    [[], [1], [50], [3, 3], [4, 3]].map((steps) => [announce(steps.map((step) => entry(step))), V7]),
  ),
  marketRow(
    'INCENTIVE_RANGE',
    [[announce([entry(2, 1_000_000)]), V7]],
    [[announce([entry(2, 1_000_001)]), V7]],
  ),
]);

it('an announcement replaces or withdraws the rates of its steps only', () => {
  const market = createTestMarket(createTestGenesis({ version: 7 }));
  const later = announce([entry(3, 0), entry(4, 7)], { step: 0, sequence: 1 });
  market.accept(market.startMs(0) - 1, [announce([entry(2), entry(3), entry(4)]), later]);
  expect(market.state().announced()).toEqual([entry(2), entry(4, 7)]);
});

it('a scheduled upgrade activates on time, and snapshots and light nodes then get the announcements', () => {
  const market = createTestMarket(createTestGenesis({ version: 6 }));
  market.accept(market.startMs(0) - 1, [
    decree('upgrade', { step: 0, sequence: 0 }, { version: 7, fromStep: 5 }),
  ]);
  // Step 4 opens for orders when step 2 starts.
  market.accept(market.startMs(2) - 1, []);
  expect(stateVersion(market.state())).toBe(6);
  const { actions } = market.accept(market.startMs(2), [announce([entry(5)], { step: 3, sequence: 1 })]);
  expect(actions.map(({ kind }) => ACTION_KINDS[kind])).toEqual(['upgrade-in-force', 'announce']);
  const state = market.state();
  expect([4, 5].map((step) => stepVersion(state, step))).toEqual([6, 7]);
  const restored = deserializeState(state.serialize());
  expect([restored.root(), restored.announced()]).toEqual([state.root(), [entry(5)]]);
  const scope = { account: 0, steps: { first: 0, end: 1 } };
  const members = { members: [], root: new Uint8Array(32) };
  const facts = exportStateParts(state.tree(), scope, { block: members.root, membersRoot: members.root });
  const parts = readState(facts, scope, { version: 7, stateRoot: state.root(), members });
  expect(parts.get('extension', 'incentives', 'announced')).toEqual([entry(5)]);
});

it.each([
  [6, 0],
  [7, 9],
])('under protocol %i, a superseded change of objective leaves a counter at %i', (version, count) => {
  const genesis = createTestGenesis({ version });
  const market = createTestMarket(genesis, createTestState(genesis, { p2pSteps: 9 }));
  const changes = [0, TEST_POLICY.objective].map((objective, sequence) =>
    decree('policy', { step: 0, sequence }, { policy: { ...TEST_POLICY, objective }, fromStep: 2 }),
  );
  market.accept(market.startMs(0) - 1, changes);
  market.accept(market.startMs(2), []);
  expect([market.state().pendingPolicies(), market.state().account(0).p2pSteps]).toEqual([[], count]);
});
