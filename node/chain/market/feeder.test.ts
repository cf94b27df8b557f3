import { describe, expect, it } from 'vitest';
import { NETWORK_OPERATOR } from '../protocol/accounts.ts';
import { createTestGenesis, createTestMarket, reading, type TestMarket } from './testing/helpers.ts';

type Flow = readonly [importWh: number, exportWh: number];

const marketOf = (feederToleranceBps = 500): TestMarket =>
  createTestMarket(
    createTestGenesis({ members: 3, miners: 1, feeder: true, params: { feederToleranceBps } }),
  );

/** Settles a step in which these registers were read; null: no reading. */
function settle(
  market: TestMarket,
  step: number,
  registers: { feeder: Flow | null; members: (Flow | null)[] },
) {
  const { feeder, members } = registers;
  const readings = members.flatMap((flow, member) => (flow === null ? [] : [reading(step, member, ...flow)]));
  if (feeder !== null) readings.push(reading(step, NETWORK_OPERATOR, ...feeder));
  market.accept(market.startMs(step + 1), readings);
  return market.accept(market.startMs(step + 2), []);
}

/** The check of one step in which the members import 1000 and export 400 Wh together. */
function check(feeder: Flow, feederToleranceBps?: number) {
  const members: Flow[] = [
    [600, 0],
    [400, 100],
    [0, 300],
  ];
  return settle(marketOf(feederToleranceBps), 0, { feeder, members }).feederChecks;
}

describe('the feeder check', () => {
  it('compares its net flow with the members’ sum, with a tolerance on the larger gross flow', () => {
    expect(check([600, 0])).toEqual([
      {
        step: 0,
        feederImportWh: 600,
        feederExportWh: 0,
        membersImportWh: 1000,
        membersExportWh: 400,
        substituted: 0,
        isOutside: 0,
      },
    ]);
    // The members' gross flow is 1400 Wh: 5 % are 70 Wh.
    const outside = (feeder: Flow, toleranceBps?: number) => check(feeder, toleranceBps)[0]!.isOutside;
    expect([outside([670, 0]), outside([671, 0]), outside([530, 0]), outside([529, 0])]).toEqual([
      0, 1, 0, 1,
    ]);
    // The feeder's gross flow is 2000 Wh: 5 % are 100 Wh.
    expect([outside([1350, 650]), outside([1351, 649])]).toEqual([0, 1]);
    expect([outside([600, 0], 0), outside([601, 0], 0), outside([599, 0], 0)]).toEqual([0, 1, 1]);
  });

  it('rounds the tolerance down', () => {
    // 1 bp of 9999 Wh is 0.9999 Wh.
    const outside = (importWh: number) => {
      const members: Flow[] = [
        [importWh - 4000, 0],
        [4000, 0],
        [0, 0],
      ];
      return settle(marketOf(1), 0, { feeder: [importWh - 1, 0], members }).feederChecks[0]!.isOutside;
    };
    expect([outside(9999), outside(10_000)]).toEqual([1, 0]);
  });

  it('reports how many members were substituted', () => {
    const market = marketOf();
    const members: (Flow | null)[] = [[600, 0], null, null];
    expect(settle(market, 0, { feeder: [600, 0], members }).feederChecks[0]).toMatchObject({
      membersImportWh: 600,
      substituted: 2,
      isOutside: 0,
    });
  });

  it('does not affect any settlement', () => {
    const members: Flow[] = [
      [600, 0],
      [0, 0],
      [0, 0],
    ];
    const [flagged, plain] = [[36_000, 0] as const, null].map((feeder) =>
      settle(marketOf(), 0, { feeder, members }),
    );
    expect(flagged!.feederChecks[0]!.isOutside).toBe(1);
    expect(plain!.feederChecks).toEqual([]);
    expect(flagged!.settlements).toEqual(plain!.settlements);
    expect(flagged!.trades).toEqual(plain!.trades);
  });

  it('uses registers: the first reading after a gap only sets the baseline', () => {
    const market = marketOf();
    const idle: Flow[] = [
      [0, 0],
      [0, 0],
      [0, 0],
    ];
    // The very first reading is that of step 1.
    expect(settle(market, 0, { feeder: null, members: idle }).feederChecks).toEqual([]);
    expect(settle(market, 1, { feeder: [5000, 70], members: idle }).feederChecks).toEqual([]);
    expect(market.state().market()).toMatchObject({
      feederImportRegisterWh: 5000,
      feederExportRegisterWh: 70,
      feederNextStep: 2,
    });
    expect(settle(market, 2, { feeder: [5000, 75], members: idle }).feederChecks[0]).toMatchObject({
      step: 2,
      feederImportWh: 0,
      feederExportWh: 5,
      isOutside: 1,
    });
    expect(settle(market, 3, { feeder: null, members: idle }).feederChecks).toEqual([]);
    expect(market.state().market().feederNextStep).toBe(3);
    expect(settle(market, 4, { feeder: [9000, 75], members: idle }).feederChecks).toEqual([]);
    expect(settle(market, 5, { feeder: [9000, 75], members: idle }).feederChecks).toHaveLength(1);
  });

  it('only sets the baseline if a register has decreased since the reading was accepted', () => {
    const genesis = createTestGenesis({
      members: 3,
      miners: 1,
      feeder: true,
      params: { readingWindowMs: 24_000 },
    });
    const market = createTestMarket(genesis);
    market.accept(market.startMs(2) - 1, [reading(0, NETWORK_OPERATOR, 900)]);
    // Accepted before step 0 settles, so it is above the register at that time.
    market.accept(market.startMs(2), [reading(1, NETWORK_OPERATOR, 800)]);
    expect(market.accept(market.startMs(3), []).feederChecks).toHaveLength(1);
    expect(market.accept(market.startMs(4), []).feederChecks).toEqual([]);
    expect(market.state().market()).toMatchObject({ feederImportRegisterWh: 800, feederNextStep: 2 });
  });
});
