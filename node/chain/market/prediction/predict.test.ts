import { describe, expect, it } from 'vitest';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { NOBODY } from '../../protocol/accounts.ts';
import { FACTOR_NAMES, type Prediction, PredictionInputs, type Receipts } from '../../protocol/receipts.ts';
import type { TransactionBody } from '../../protocol/types.ts';
import {
  ask,
  bid,
  createTestGenesis,
  createTestMarket,
  observation,
  reading,
  type TestCommunity,
  type TestMarket,
} from '../testing/helpers.ts';
import { errorBps, smoothed } from './accuracy.ts';
import { checkPredictions } from './verify.ts';

const MEMBERS = 4;

/** A community whose step s costs `price(s)`; member 0 sells to member 1 where `trades`. */
function run(
  steps: number,
  options: {
    price?: (step: number) => number;
    trades?: boolean;
    importWh?: (member: number) => number;
    community?: TestCommunity;
    order?: (bodies: TransactionBody[]) => TransactionBody[];
  } = {},
): { market: TestMarket; receipts: Receipts[] } {
  const { price = () => 100_000, trades = false, importWh = () => 1000, community = {} } = options;
  const order = options.order ?? ((bodies) => bodies);
  const genesis = createTestGenesis({ members: MEMBERS, miners: 1, grantNanoEur: 0n, ...community });
  const market = createTestMarket(genesis);
  const receipts: Receipts[] = [];
  const seller = (step: number) => trades && step >= 0;
  for (let step = -1; step < steps + 2; step++) {
    const bodies = [
      ...[0, 1, 2].map((oracle) => observation(step + 1, oracle, price(step + 1), 2000)),
      ...(seller(step + 1)
        ? [
            ask({ step: step + 1, account: 0, energyWh: 500, limit: 1 }),
            bid({ step: step + 1, account: 1, energyWh: 500, limit: 90_000 }),
          ]
        : []),
      ...(step >= 1
        ? Array.from({ length: MEMBERS }, (_, m) =>
            reading(step - 1, m, m === 0 ? 0 : importWh(m) * step, m === 0 ? 500 * step : 0),
          )
        : []),
    ];
    receipts.push(market.accept(market.startMs(step), order(bodies)));
  }
  return { market, receipts };
}

const issued = (receipts: readonly Receipts[], step: number) => {
  const found = receipts.find(({ predictionInputs }) =>
    predictionInputs.some((one) => one.issuedStep === step),
  )!;
  return { inputs: found.predictionInputs[0]!, predictions: found.predictions, receipts: found };
};
const of = (predictions: readonly Prediction[], member: number) =>
  predictions.find((one) => one.member === member)!;

describe('after a settled step', () => {
  it('the community and each active member get a prediction for the open steps', () => {
    const { receipts, market } = run(3);
    const { inputs, predictions } = issued(receipts, 1);
    expect(predictions.map(({ member }) => member)).toEqual([NOBODY, 0, 1, 2, 3]);
    expect(inputs).toMatchObject({ issuedStep: 1, firstTargetStep: 3 });
    for (const one of predictions) {
      expect(one).toMatchObject({ issuedStep: 1, firstTargetStep: 3 });
      expect(equalBytes(one.inputsRoot, PredictionInputs.hashTreeRoot(inputs))).toBe(true);
      expect(one.factorsBps).toHaveLength(FACTOR_NAMES.indexOf('orders'));
      expect([one.pricesMicroEurPerKwh.length, one.confidencesBps.length]).toEqual([24, 24]);
    }
    expect(
      market
        .state()
        .priceRows()
        .filter(({ stepPlus1 }) => stepPlus1 > 0),
    ).toHaveLength(3);
  });

  it('an expelled member gets none, but still counts in what the community paid', () => {
    const given = { importWh: (member: number) => (member === 3 ? 2000 : 1000) };
    const { market } = run(1, given);
    const member = market.state().member(3);
    market.state().setMember(3, { ...member, status: 1 });
    const { predictions, predictionInputs } = market.accept(market.startMs(3), []);
    expect(predictions.map((one) => one.member)).toEqual([NOBODY, 0, 1, 2]);
    expect(predictionInputs[0]!.boughtWh).toBe(1000 + 1000 + 2000);
  });

  it('the price of the step is what buyers paid per kWh, over the market and the aggregator', () => {
    const { receipts } = run(3, { trades: true });
    const { inputs, receipts: block } = issued(receipts, 1);
    const all = receipts.flatMap(({ trades }) => trades).filter(({ step }) => step === 1);
    const paid = all.filter(({ buyer }) => buyer < MEMBERS);
    const wh = paid.reduce((sum, { energyWh }) => sum + energyWh, 0);
    const nanoEur = paid.reduce(
      (sum, trade) =>
        sum +
        BigInt(trade.energyWh) * BigInt(trade.priceMicroEurPerKwh) +
        trade.feeNanoEur +
        trade.penaltyNanoEur -
        trade.buyerBonusNanoEur,
      0n,
    );
    expect(block.settlements).toHaveLength(MEMBERS);
    expect(wh).toBe(3000);
    expect(inputs.settled.priceMicroEurPerKwh).toBe(Number(nanoEur / BigInt(wh)));
    expect(inputs.settled.priceMicroEurPerKwh).toBeLessThan(105_000);
    expect(inputs.settled.demandWh).toBe(3000);
  });

  it('the price of the step is the reference price if nobody bought', () => {
    const { receipts } = run(2, { importWh: () => 0, price: () => 77_000 });
    const { inputs } = issued(receipts, 0);
    expect(inputs.boughtWh).toBe(0);
    expect(inputs.settled).toMatchObject({ priceMicroEurPerKwh: 77_000, demandWh: 0 });
  });

  it("errors start at the genesis value and adapt to each earlier prediction's error", () => {
    const price = (step: number) => 100_000 + 1000 * ((step * 7) % 5);
    const { receipts } = run(6, { price });
    const start = 2000;
    const first = issued(receipts, 0);
    expect(first.inputs.errorsBps).toEqual(Array(24).fill(start));
    expect(of(first.predictions, NOBODY).confidencesBps[0]).toBe(10_000 - start);
    // Step 2 is the first target of the first prediction.
    const predicted = of(first.predictions, NOBODY).pricesMicroEurPerKwh[0]!;
    const { inputs } = issued(receipts, 2);
    const paid = inputs.settled.priceMicroEurPerKwh;
    expect(inputs.errorsBps[0]).toBe(smoothed(start, errorBps(predicted, paid), 500));
    expect(inputs.errorsBps.slice(1)).toEqual(Array(23).fill(start));
  });

  it('targets with enough oracle reports use their median', () => {
    const { receipts } = run(4, { price: (step) => 100_000 + 10_000 * step });
    const { inputs } = issued(receipts, 1);
    // When step 1 settled, the reports of step 3 were included, but not those of step 4.
    expect(inputs.reportedTargets).toBe(1);
    expect(inputs.referencesMicroEurPerKwh[0]).toBe(130_000);
    expect(inputs.newestStep).toBe(2);
    expect(inputs.newestMicroEurPerKwh).toBe(120_000);
  });

  it('everything follows from inputs, genesis and lines; the order of a block changes nothing', () => {
    const price = (step: number) => 90_000 + 3000 * (step % 3);
    const { receipts, market } = run(5, { trades: true, price });
    for (const step of [0, 1, 2, 3, 4]) {
      const { inputs, predictions, receipts: block } = issued(receipts, step);
      const importWh = new Map(block.settlements.map((line) => [line.member, line.importWh]));
      expect(checkPredictions(market.genesis, { inputs, predictions, importWh })).toEqual([]);
    }
    const reversed = run(5, { trades: true, price, order: (bodies) => [...bodies].reverse() });
    const said = (all: readonly Receipts[]) => all.flatMap(({ predictions }) => predictions);
    expect(said(reversed.receipts)).toEqual(said(receipts));
  });

  it('the community prediction does not depend on household numbering', () => {
    const swapped = (member: number) => (member === 1 ? 250 : member === 3 ? 700 : 1000);
    const other = (member: number) => (member === 3 ? 250 : member === 1 ? 700 : 1000);
    const [a, b] = [swapped, other].map((importWh) => issued(run(4, { importWh }).receipts, 3));
    expect(a!.inputs).toEqual(b!.inputs);
    expect(of(a!.predictions, NOBODY)).toEqual(of(b!.predictions, NOBODY));
    expect(of(a!.predictions, 1).factorsBps).not.toEqual(of(b!.predictions, 1).factorsBps);
  });
});

describe("a household's own factor", () => {
  it('moves only with a purchase in a step in which members shared', () => {
    const own = FACTOR_NAMES.indexOf('own');
    const settledWith = (trades: boolean) => issued(run(3, { trades }).receipts, 2).predictions;
    // Without trades all pay the aggregator's price and its penalty: nothing is shared.
    expect(settledWith(false).map(({ factorsBps }) => factorsBps[own])).toEqual(Array(5).fill(10_000));
    const shared = settledWith(true);
    // Member 1 bought cheaply from member 0, who bought nothing; 2 and 3 pay more than the mean.
    expect(of(shared, 0).factorsBps[own]).toBe(10_000);
    expect(of(shared, 1).factorsBps[own]).toBeLessThan(10_000);
    expect(of(shared, 2).factorsBps[own]).toBeGreaterThan(10_000);
  });
});

describe('the reference price', () => {
  const price = (step: number) => 100_000 + 5000 * ((step * 3) % 4);

  it('is the observed price if the genesis sets 0', () => {
    const { receipts } = run(5, { price });
    for (const { step, wholesaleMicroEurPerKwh, observedMicroEurPerKwh } of receipts.flatMap(
      (r) => r.clearings,
    )) {
      expect(wholesaleMicroEurPerKwh).toBe(observedMicroEurPerKwh);
      if (step < 6) expect(observedMicroEurPerKwh).toBe(price(step));
    }
  });

  it('is the newest forecast if the genesis sets 1, and the observed price before any forecast', () => {
    const { receipts } = run(5, { price, community: { params: { referencePrice: 1 } } });
    const clearings = receipts.flatMap((block) => block.clearings);
    const forecastOf = (step: number) => {
      const before = receipts.flatMap(({ predictionInputs }) => predictionInputs);
      return before.find(({ firstTargetStep }) => firstTargetStep === step)?.referencesMicroEurPerKwh[0];
    };
    const used = clearings.map(({ step, wholesaleMicroEurPerKwh }) => [step, wholesaleMicroEurPerKwh]);
    for (const [step, reference] of used.slice(0, 2)) expect(reference).toBe(price(step!));
    for (const [step, reference] of used.slice(2, 6)) expect(reference).toBe(forecastOf(step!));
    expect(used.slice(2, 6).some(([step, reference]) => reference !== price(step!))).toBe(true);
    for (const { step, observedMicroEurPerKwh } of clearings.slice(0, 6)) {
      expect(observedMicroEurPerKwh).toBe(price(step));
    }
  });
});
