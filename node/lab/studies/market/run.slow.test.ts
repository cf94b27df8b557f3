import { beforeAll, describe, expect, it } from 'vitest';
import { createGenesisState } from '../../../chain/consensus/genesis.ts';
import { AUCTION_RULES } from '../../../chain/market/clearing/auction-rules.ts';
import { PRICING } from '../../../home/agent/pricing.ts';
import { memberBills } from '../../../home/analytics/kpi/bills.ts';
import { kpisOf } from '../../../home/analytics/kpi/kpi-table.ts';
import { communityStepOf } from '../../../home/analytics/kpi/settled-step.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { createSavingsTracker } from './bill-breakdown.ts';
import { genesisUnder, RULE_NAMES, type RuleName, studyCommunity } from './community.ts';
import { NODE_BATTERY, type StudyBattery } from './planner.ts';
import { clearAgain } from './replica.ts';
import { replayBlock, runStudy, type SettledStep, type StudyOptions } from './run.ts';

const STEPS = 30;

beforeAll(async () => {
  await installHasher();
});

const USUAL = {
  protocol: 6,
  rule: 'kda' as RuleName,
  policy: 'none',
  forecast: 'own' as StudyOptions['forecast'],
  sizing: 'hedged' as StudyOptions['sizing'],
  battery: NODE_BATTERY,
  replay: false,
};
type Choice = typeof USUAL & { exogenous?: StudyOptions['exogenous'] };

const studies = new Map<string, ReturnType<typeof runOnce>>();

/** Each study runs once, however many tests read it. */
function study(change: Partial<Choice> = {}) {
  const choice = { ...USUAL, ...change };
  const key = JSON.stringify(choice);
  const found = studies.get(key) ?? runOnce(choice);
  studies.set(key, found);
  return found;
}

async function runOnce({ rule, policy, protocol, ...options }: Choice) {
  const community = studyCommunity({ preset: 'demo', config: null, seed: '7', steps: STEPS, protocol });
  const genesis = genesisUnder(community, { rule, policy, grantNanoEur: 0n });
  const steps: SettledStep[] = [];
  const result = await runStudy({
    genesis,
    exogenous: community.exogenous,
    agentSeeds: community.agentSeeds,
    pricing: PRICING['zero-intelligence'],
    onStep: (step) => steps.push(step),
    ...options,
  });
  return { community, genesis, steps, result };
}

describe('a study of the market alone', () => {
  it('settles every step once, in order, and refuses nothing', async () => {
    const { steps, result, genesis } = await study();
    expect(steps.map(({ step }) => step)).toEqual(Array.from({ length: STEPS }, (_, step) => step));
    for (const { lines, flows } of steps) {
      expect(lines).toHaveLength(genesis.members.length);
      expect(lines.every(({ flags }) => flags === 0)).toBe(true);
      expect(flows.map(({ importWh }) => importWh)).toEqual(lines.map(({ importWh }) => importWh));
    }
    expect(result.refused).toEqual({});
    expect(steps.some(({ clearing }) => clearing.tradedWh > 0)).toBe(true);
  });

  it('reproduces its roots, also when a node executes its blocks', async () => {
    const once = await study();
    const again = await study({ replay: true });
    expect(again.result.dailyRoots).toEqual(once.result.dailyRoots);
    expect(again.result.stateRoot).toBe(once.result.stateRoot);
    expect(again.result.replayedBlocks).toBe(again.result.blocks);
    const other = await study({ rule: 'mid-market-rate' });
    expect(other.result.stateRoot).not.toBe(once.result.stateRoot);
  });

  it('is refused by a node when a block is changed', async () => {
    const { genesis } = await study();
    const state = createGenesisState(genesis);
    const body = { step: 0, account: 0, sequence: 0, payload: { selector: 12, value: {} } };
    expect(() =>
      replayBlock(genesis, state, { height: 1, clockMs: 0, author: 0, bodies: [body as never] }),
    ).toThrow();
  });

  it('leaks no future information', async () => {
    const CUT = 12;
    const usual = await study();
    const exogenous = structuredClone(usual.community.exogenous);
    for (let at = 0; at < exogenous.loadWh.length; at++) {
      if (at % STEPS < CUT) continue;
      exogenous.loadWh[at]! += 900;
      exogenous.pvWh[at] = Math.floor(exogenous.pvWh[at]! / 5);
    }
    // Prices and weather of a step are reported while its orders are open.
    for (let step = CUT + 2; step < STEPS; step++) {
      exogenous.wholesaleMicroEurPerKwh[step]! *= 3;
      exogenous.temperatureCentiC[step]! -= 2000;
    }
    const changed = await study({ exogenous });
    const ordersOf = ({ steps }: typeof usual, first: number, end: number) =>
      steps.slice(first, end).map(({ orders }) => orders);
    // Orders for the next step are placed while this one is still being delivered.
    expect(ordersOf(changed, 0, CUT + 2)).toEqual(ordersOf(usual, 0, CUT + 2));
    expect(ordersOf(changed, CUT + 2, STEPS)).not.toEqual(ordersOf(usual, CUT + 2, STEPS));
    const flowsOf = ({ steps }: typeof usual) => steps.slice(0, CUT).map(({ flows }) => flows);
    expect(flowsOf(changed)).toEqual(flowsOf(usual));
  });

  it('costs nobody more than the grid alone when forecasts are perfect', async () => {
    const cases = RULE_NAMES.map((rule) => [rule, 'point'] as const);
    for (const [rule, sizing] of [...cases, ['kda', 'hedged'] as const]) {
      const { steps, genesis } = await study({ rule, sizing, forecast: 'perfect' });
      const bills = memberBills(steps.map(communityStepOf));
      expect(bills.filter((bill) => bill.costNanoEur > bill.gridOnlyNanoEur)).toEqual([]);
      expect(bills.some(({ savingsNanoEur }) => savingsNanoEur > 0n)).toBe(true);
      const book = createSavingsTracker(genesis.members.length);
      for (const settled of steps) book.add(settled);
      expect(book.parts().filter(({ forecastLossNanoEur }) => forecastLossNanoEur !== 0n)).toEqual([]);
    }
  });

  it('costs fewer members more than the grid alone when orders are hedged and nothing is netted', async () => {
    const worse = async (sizing: 'hedged' | 'point') => {
      // A planning battery would absorb the forecast errors.
      const battery = { ...NODE_BATTERY, dispatcher: 'greedy' } as const;
      const { steps } = await study({ sizing, battery, protocol: 5 });
      return memberBills(steps.map(communityStepOf)).filter(
        (bill) => bill.costNanoEur > bill.gridOnlyNanoEur,
      );
    };
    expect((await worse('hedged')).length).toBeLessThan((await worse('point')).length);
  });

  it('applies the configured battery losses', async () => {
    const stored = async (battery: StudyBattery) =>
      (await study({ battery })).steps.map(({ flows }) => flows);
    const nodes = await stored(NODE_BATTERY);
    const whole = await stored({ ...NODE_BATTERY, efficiencyBps: 10_000 });
    for (const flows of [nodes, whole]) {
      const sum = (of: (flow: (typeof flows)[number][number]) => number) =>
        flows.flat().reduce((total, flow) => total + of(flow), 0);
      const left = flows.at(-1)!.reduce((total, { storedWh }) => total + storedWh, 0);
      const lostWh = sum(({ chargedWh }) => chargedWh) - sum(({ dischargedWh }) => dischargedWh) - left;
      if (flows === whole) expect(lostWh).toBe(0);
      else expect(lostWh).toBeGreaterThan(0);
    }
  });

  it('conserves energy, and splits every saving exactly', async () => {
    for (const policy of ['none', 'maximise-p2p', 'maximum-chaos']) {
      const { steps, genesis } = await study({ policy });
      const community = steps.map(communityStepOf);
      expect(kpisOf(community).conservationErrorWh).toBe(0n);
      const book = createSavingsTracker(genesis.members.length);
      for (const settled of steps) book.add(settled);
      for (const { member, savingsNanoEur } of memberBills(community)) {
        const part = book.parts()[member]!;
        expect(part.forecastLossNanoEur).toBeGreaterThanOrEqual(0n);
        expect(savingsNanoEur).toBe(
          part.marketGainNanoEur -
            part.forecastLossNanoEur +
            part.bonusNanoEur -
            part.penaltyNanoEur +
            part.nettingGainNanoEur -
            part.chargesNanoEur +
            part.lossProtectionNanoEur +
            part.refundNanoEur -
            part.batteryCostNanoEur,
        );
      }
    }
  });

  it('matches its replica on the same books, rule by rule', async () => {
    // Orders depend on earlier prices, so each rule produces different books.
    for (const rule of RULE_NAMES) {
      const { steps, genesis } = await study({ rule, sizing: 'point' });
      const replica = clearAgain(
        genesis,
        clearAgain(genesis, steps, () => ({ fills: [] })),
        AUCTION_RULES[rule],
      );
      expect(replica.map(communityStepOf)).toEqual(steps.map(communityStepOf));
    }
  });
});
