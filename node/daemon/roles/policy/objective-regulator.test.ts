import { describe, expect, it } from 'vitest';
import { createGenesisState } from '../../../chain/consensus/genesis.ts';
import { executeBlock } from '../../../chain/market/pipeline.ts';
import { deliveryStartMs } from '../../../chain/market/windows.ts';
import { createBody, payloadOf } from '../../../chain/protocol/codec.ts';
import { NO_RATES } from '../../../chain/protocol/incentives.ts';
import { findNodePolicy } from '../../../inputs/config/node-policy.ts';
import { drawCommunity } from '../../../lab/studies/market/drawn-community.ts';
import { announcingWarnings } from '../../warnings/announcing.ts';
import { affordableRates, createUseHistory } from './objective-limit.ts';
import { chooseRushRates, objectiveRates } from './objective-rates.ts';
import { createObjectiveRegulator } from './objective-regulator.ts';

function chainOf(objective, protocol = 7, protectMembers = false) {
  const { genesis } = drawCommunity('demo', '1', null, { objective, protocol });
  const state = createGenesisState(genesis);
  const regulator = createObjectiveRegulator(genesis, {
    protectMembers,
    nodePolicy: findNodePolicy(objective),
  });
  let height = 0;
  const decrees = (step) => regulator.decrees(state, deliveryStartMs(genesis, step));
  const mine = (step, bodies) => {
    const clockMs = deliveryStartMs(genesis, step);
    const input = { genesis, genesisRoot: state.genesisRoot, state, clockMs, height: ++height, author: 0 };
    expect(executeBlock(input, (apply) => bodies.map(apply)).outcome).toEqual(bodies.map(() => null));
  };
  return { genesis, state, decrees, mine };
}

describe('rush-hours', () => {
  // Step 0 begins at 09:00.
  it('levies five hours a day, and continues after a restart', () => {
    const { genesis, state, decrees, mine } = chainOf('rush-hours');
    mine(-2, decrees(-2));
    expect(state.policy().objective).toBe(0);
    expect(state.announced().map(({ step }) => step)).toEqual([5, 6, 21, 22, 23, 29, 30, 45, 46, 47]);

    const restarted = createObjectiveRegulator(genesis, { nodePolicy: 'rush-hours' });
    const [body] = restarted.decrees(state, deliveryStartMs(genesis, 19));
    expect(payloadOf(body, 'announce').entries).toEqual([
      { ...NO_RATES, step: 53, exportLevyMicroEurPerKwh: 60_000 },
      { ...NO_RATES, step: 54, exportLevyMicroEurPerKwh: 60_000 },
      { ...NO_RATES, step: 69, importLevyMicroEurPerKwh: 70_000 },
    ]);
  });

  it('gives way to an objective from its first step', () => {
    const { state, decrees, mine } = chainOf('rush-hours');
    mine(-2, decrees(-2));
    state.setPendingPolicies([{ fromStep: 23, policy: { ...state.policy(), objective: 1 } }]);
    mine(-2, decrees(-2));

    const levied = state.announced().filter((rates) => rates.importLevyMicroEurPerKwh === 70_000);
    expect(levied.map(({ step }) => step)).toEqual([21, 22]);
  });

  it('scales with the currency', () => {
    expect(chooseRushRates(6, 100).importLevyMicroEurPerKwh).toBe(7_000_000);
  });

  it('warns a node that has the setting, but no regulator key', () => {
    const [warning] = announcingWarnings({ config: { nodePolicy: 'rush-hours' } });
    expect(warning.message).toContain('rush-hours: it has no regulator key');
  });
});

describe('a built-in objective', () => {
  it.each(['maximise-p2p', 'maximise-renewables', 'maximise-community-profit', 'maximum-chaos'])(
    '%s announces two days in the first block, and the next 12 hours half a day later',
    (objective) => {
      const { state, decrees, mine } = chainOf(objective);
      mine(-2, decrees(-2));
      // Step 0 is open for orders from the first block.
      expect(state.announced().map(({ step }) => step)).toEqual(Array.from({ length: 48 }, (_, i) => i + 1));
      for (let step = -1; step < 10; step++) expect(decrees(step)).toEqual([]);
      const bodies = decrees(10);
      expect(bodies).toHaveLength(1);
      expect(payloadOf(bodies[0], 'announce').entries.at(-1).step).toBe(60);
    },
  );

  it('reissues a lost announcement without the steps that have opened since', () => {
    const { state, decrees, mine } = chainOf('maximise-p2p');
    expect(decrees(-2)).toHaveLength(1);
    mine(0, decrees(0));
    expect(state.announced()[0].step).toBe(3);
  });

  it('withdraws its rates from the step at which the objective becomes none', () => {
    const { state, decrees, mine } = chainOf('maximise-p2p');
    mine(-2, decrees(-2));
    state.setPendingPolicies([{ fromStep: 5, policy: { ...state.policy(), objective: 0 } }]);
    mine(-2, decrees(-2));
    expect(state.announced().map(({ step }) => step)).toEqual([1, 2, 3, 4]);
  });

  it('does not overwrite a step that was announced manually', () => {
    const { state, decrees, mine } = chainOf('maximise-p2p');
    mine(-2, decrees(-2));
    expect(decrees(-2)).toEqual([]);
    const entries = [{ ...NO_RATES, step: 30, importLevyMicroEurPerKwh: 200_000 }];
    mine(-2, [createBody({ kind: 'announce', step: 0, account: 0, sequence: 1, payload: { entries } })]);
    mine(10, decrees(10));
    expect(state.announced().find(({ step }) => step === 30)).toEqual(entries[0]);
  });

  it('announces nothing under none, or before protocol 7', () => {
    expect(chainOf('none').decrees(-2)).toEqual([]);
    expect(chainOf('maximise-p2p', 6).decrees(-2)).toEqual([]);
  });

  it('offers no reward before it knows what its levies raise', () => {
    const { entries } = payloadOf(chainOf('maximise-p2p').decrees(-2)[0], 'announce');
    expect(entries.map((entry) => entry.sharedRewardMicroEurPerKwh)).toEqual(Array(48).fill(0));
  });

  it('levies nothing on protected members before a day has settled', () => {
    expect(chainOf('maximise-p2p', 7, true).decrees(-2)).toEqual([]);
  });

  it('warns on a regulator node that cannot sign alone', () => {
    const warningsOf = (objective, regulatorThreshold) => {
      const { genesis: drawn } = chainOf(objective);
      const regulators = [drawn.regulators[0], new Uint8Array(32).fill(7)];
      const genesis = { ...drawn, regulators, regulatorThreshold };
      const state = createGenesisState(genesis);
      const chain = { rules: { genesis }, tip: () => null, execution: () => ({ state }) };
      const regulator = { publicKey: regulators[0] };
      return announcingWarnings({ core: { chain }, config: { roles: [] }, regulator });
    };
    expect(warningsOf('maximise-p2p', 2)[0].message).toContain('it holds 1 of the 2 regulator keys needed');
    expect(warningsOf('maximise-p2p', 1)).toEqual([]);
    expect(warningsOf('none', 2)).toEqual([]);
  });
});

describe('the levy of maximise-p2p', () => {
  /** Homes are [import, export, shared, gain, levy] in every step. */
  const ratesAfterDay = (homes, batteryWh = 0) => {
    const history = createUseHistory(chainOf('none').genesis);
    for (let step = 0; step < 24; step++) {
      expect(history.members()).toBeNull();
      const lines = homes.map(([importWh, exportWh, sharedWh, , levy = 0], member) => ({
        step,
        member,
        importWh,
        exportWh,
        sharing: { sharedWh, refundNanoEur: 0n },
        incentives: { levyNanoEur: BigInt(step === 0 ? 0 : levy), rewardNanoEur: 0n },
      }));
      const savingsNanoEur = () => homes.map(([, , , gain = 0, levy = 0]) => BigInt(step * (gain - levy)));
      history.observe(lines, { savingsNanoEur, member: () => ({ batteryWh }) }, () => 1);
    }
    return affordableRates(history.members(), { maxLevy: 40, maxReward: 10 });
  };
  // A sole member gets its whole levy back, so it can afford the full rate: a quarter of the mean price.
  const members = [{ sharedWh: 1, unsharedImportWh: 1, allowanceNanoEur: 1, overpaidNanoEur: 0 }];
  const EXPORTER = [0, 100, 100, 5000];

  it("takes only a part of a member's recorded gain from sharing", () => {
    // The importer pays for 900 Wh and gets half back, as reward or refund. It gains 5000 in 23 of 24 steps, of which
    // 70 % may be charged, or 20 % with a battery: 3354 / 450 = 7.5 and 958 / 450 = 2.1.
    const homes = [[1000, 0, 100, 5000], EXPORTER];
    expect(ratesAfterDay(homes)).toEqual({ importLevy: 7, sharedReward: 10 });
    expect(ratesAfterDay(homes, 5000).importLevy).toBe(2);
  });

  it('stops while a member has paid more than its allowance', () => {
    expect(ratesAfterDay([[1000, 0, 100, 5000, 4000], EXPORTER]).importLevy).toBe(0);
  });

  it('is 0 when nothing is shared', () => {
    const homes = [
      [1000, 0, 0],
      [200, 0, 0],
    ];
    expect(ratesAfterDay(homes)).toEqual({ importLevy: 0, sharedReward: 0 });
  });

  it('is the same in cheap and expensive hours, so that batteries do not charge from the grid to avoid it', () => {
    const steps = [200_000, 300_000].map((buyMicroEurPerKwh) => ({
      prices: { buyMicroEurPerKwh, sellMicroEurPerKwh: 60_000, chargesMicroEurPerKwh: 10_000 },
      demandWh: 1000,
      rewardCapMicroEurPerKwh: 7000,
    }));
    const ratesOf = objectiveRates('maximise-p2p', { steps, members }, 1_000_000);
    expect(steps.map((step) => ratesOf(step).importLevyMicroEurPerKwh)).toEqual([62_500, 62_500]);
  });

  it('exempts a step whose import is cheaper than stored solar energy', () => {
    const steps = [100_000, 105_000, 150_000].map((buyMicroEurPerKwh, i) => ({
      prices: { buyMicroEurPerKwh, sellMicroEurPerKwh: buyMicroEurPerKwh - 10_000, chargesMicroEurPerKwh: 0 },
      demandWh: i === 0 ? -1000 : 1000,
      rewardCapMicroEurPerKwh: 2000,
    }));
    const ratesOf = objectiveRates('maximise-p2p', { steps, members }, 1_000_000);
    expect(steps.map((step) => ratesOf(step).importLevyMicroEurPerKwh)).toEqual([0, 0, 29_500]);
  });
});

it.each([
  [0, 0],
  [250, 0],
  [375, 20_000],
  [500, 40_000],
  [3000, 40_000],
])(
  'without protection, levies a little on import, and on export for %i Wh of surplus per kWh of shortage, %i',
  (surplusWh, levy) => {
    const prices = { buyMicroEurPerKwh: 160_000, sellMicroEurPerKwh: 150_000, chargesMicroEurPerKwh: 0 };
    const steps = [1000, -surplusWh].map((demandWh) => ({ prices, demandWh, rewardCapMicroEurPerKwh: 2000 }));
    const period = { steps, members: null, protectMembers: false };

    expect(objectiveRates('maximise-p2p', period, 1_000_000)(steps[0])).toEqual({
      importLevyMicroEurPerKwh: 2400,
      exportLevyMicroEurPerKwh: levy,
      sharedRewardMicroEurPerKwh: 1000,
    });
  },
);
