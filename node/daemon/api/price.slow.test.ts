/** Predictions, their accuracy and their audit over a chain of the simulation. */
import { beforeAll, describe, expect, it } from 'vitest';
import { createProofRules } from '../../chain/consensus/finality-proof.ts';
import { errorBps } from '../../chain/market/prediction/accuracy.ts';
import { checkBundle } from '../../chain/market/prediction/bundle.ts';
import { NOBODY } from '../../chain/protocol/accounts.ts';
import type { Prediction, PredictionInputs, SettlementLine, Trade } from '../../chain/protocol/receipts.ts';
import { loadVerifier } from '../../platform/crypto/ed25519.ts';
import { createFixture, type Fixture, VERSIONS } from './testing/access.ts';

describe.each(VERSIONS)('on protocol %i', (version) => {
  let fixture: Fixture;
  let predictions: Prediction[];
  let inputs: PredictionInputs[];
  let trades: Trade[];
  let lines: SettlementLine[];
  beforeAll(async () => {
    fixture = await createFixture(11, { version });
    await fixture.run(200_000);
    const { chain } = fixture.core;
    const blocks = [...fixture.executed.values()]
      .filter(({ node }) => chain.mainChainAt(node.height) === node)
      .sort((a, b) => a.node.height - b.node.height)
      .map(({ receipts }) => receipts);
    predictions = blocks.flatMap((receipts) => receipts.predictions);
    inputs = blocks.flatMap((receipts) => receipts.predictionInputs);
    trades = blocks.flatMap((receipts) => receipts.trades);
    lines = blocks.flatMap((receipts) => receipts.settlements);
  });

  const community = () => predictions.filter(({ member }) => member === NOBODY);

  /** An account's price per kWh in a step, as defined in docs/protocol.md. */
  function paid(step: number, member: number): number | null {
    const own = trades.filter((trade) => trade.step === step && trade.buyer === member);
    const sharing = lines.find((line) => line.step === step && line.member === member)?.sharing;
    const wh = own.reduce((sum, { energyWh }) => sum + energyWh, sharing?.nettedBoughtWh ?? 0);
    if (wh === 0) return null;
    const nanoEur = own.reduce(
      (sum, trade) =>
        sum +
        trade.energyWh * trade.priceMicroEurPerKwh +
        Number(trade.feeNanoEur + trade.penaltyNanoEur - trade.buyerBonusNanoEur),
      sharing ? sharing.nettedBoughtWh * sharing.poolMicroEurPerKwh + Number(sharing.chargesNanoEur) : 0,
    );
    return Math.floor(nanoEur / wh);
  }

  describe('prices by RPC', () => {
    it('the forecast is the newest prediction, its cheapest steps first', async () => {
      const newest = community().at(-1)!;
      const forecast = await fixture.call('price_getForecast', { cheapest: 24 });
      expect(forecast).toMatchObject({ member: null, issuedStep: newest.issuedStep });
      expect(forecast.points.map((point) => point.priceMicroEurPerKwh)).toEqual(newest.pricesMicroEurPerKwh);
      expect(forecast.points.map(({ step }) => step - newest.firstTargetStep)).toEqual([...Array(24).keys()]);
      const prices = forecast.cheapest.map((point) => point.priceMicroEurPerKwh);
      expect(prices).toEqual([...newest.pricesMicroEurPerKwh].sort((a, b) => a - b));
      expect((await fixture.call('price_getForecast', { cheapest: 2 })).cheapest).toEqual(
        forecast.cheapest.slice(0, 2),
      );
    });

    it('the current price is the prediction for the delivering step, with the last settled price', async () => {
      const { now, settled, issuedStep } = await fixture.call('price_getCurrent', {});
      const { step } = await fixture.call('market_getStep', {});
      expect(now.step).toBe(step);
      const issue = community().find((one) => one.issuedStep === issuedStep)!;
      expect(now.priceMicroEurPerKwh).toBe(issue.pricesMicroEurPerKwh[now.step - issue.firstTargetStep]);
      const last = inputs.at(-1)!;
      expect(settled).toEqual({
        step: last.issuedStep,
        priceMicroEurPerKwh: last.settled.priceMicroEurPerKwh,
      });
    });

    it('of a household are its own', async () => {
      const own = predictions.filter(({ member }) => member === 2);
      const forecast = await fixture.call('price_getForecast', { member: 'p-0002' });
      expect(forecast.member).toBe('p-0002');
      expect(forecast.points.map((point) => point.priceMicroEurPerKwh)).toEqual(
        own.at(-1)!.pricesMicroEurPerKwh,
      );
      const { items } = await fixture.call('price_getHistory', { member: 'p-0002', limit: 500 });
      expect(items.length).toBe(inputs.length);
      for (const item of items) expect(item.priceMicroEurPerKwh).toBe(paid(item.step, 2));
      expect(items.some((item) => item.priceMicroEurPerKwh !== null)).toBe(true);
      const failed = await fixture.fail('price_getForecast', { member: 'p-0099' });
      expect(failed.data.reason).toBe('PROSUMER_NOT_FOUND');
    });

    it('history pages backwards, each step with its one-step-ahead prediction', async () => {
      const all = await fixture.call('price_getHistory', { limit: 500 });
      expect(all.items.map(({ step }) => step)).toEqual(inputs.map(({ issuedStep }) => issuedStep).reverse());
      for (const { step, predictedMicroEurPerKwh } of all.items) {
        const one = community().findLast(({ firstTargetStep }) => firstTargetStep === step);
        expect(predictedMicroEurPerKwh).toBe(one?.pricesMicroEurPerKwh[0] ?? null);
      }
      const first = await fixture.call('price_getHistory', { limit: 3 });
      const second = await fixture.call('price_getHistory', { limit: 3, toStep: first.nextToStep! });
      expect([...first.items, ...second.items]).toEqual(all.items.slice(0, 6));
    });

    it('accuracy is measured against the price paid, with the last price as baseline', async () => {
      const { horizons, fromStep, toStep } = await fixture.call('price_getAccuracy', {});
      expect([fromStep, toStep]).toEqual([inputs[0]!.issuedStep, inputs.at(-1)!.issuedStep]);
      const realised = new Map(
        inputs.map(({ issuedStep, settled }) => [issuedStep, settled.priceMicroEurPerKwh]),
      );
      for (const { horizon, predictions: count, model, last, sameTimePredictions } of horizons) {
        const pairs = community().flatMap((one) => {
          const price = realised.get(one.firstTargetStep + horizon - 1);
          const predicted = one.pricesMicroEurPerKwh[horizon - 1]!;
          return price === undefined ? [] : [{ price, predicted, last: realised.get(one.issuedStep)! }];
        });
        const mean = (values: number[]) =>
          values.length === 0 ? null : Math.round(values.reduce((a, b) => a + b, 0) / values.length);
        expect(count).toBe(pairs.length);
        expect(model).toEqual({
          maeMicroEurPerKwh: mean(pairs.map(({ price, predicted }) => Math.abs(price - predicted))),
          errorBps: mean(pairs.map(({ price, predicted }) => errorBps(predicted, price))),
        });
        expect(last.maeMicroEurPerKwh).toBe(mean(pairs.map((pair) => Math.abs(pair.price - pair.last))));
        expect(sameTimePredictions).toBe(0);
      }
      expect(horizons[0]!.predictions).toBeGreaterThan(5);
    });

    it('marks the factors that have no earlier day to compare with', async () => {
      const { factors } = await fixture.call('price_explain', { issuedStep: 1 });

      expect(factors.filter(({ lacksHistory }) => lacksHistory)).toMatchObject([
        { factor: 'temperature', factorBps: 10_000 },
        { factor: 'demand', factorBps: 10_000 },
      ]);
    });

    it('an explanation ends at the predicted price, of the community and of a household', async () => {
      for (const member of [undefined, 'p-0001']) {
        const whose = member === undefined ? {} : { member };
        const explained = await fixture.call('price_explain', whose);
        expect(explained.factors.at(-1)!.priceMicroEurPerKwh).toBe(explained.priceMicroEurPerKwh);
        const forecast = await fixture.call('price_getForecast', whose);
        expect(explained.priceMicroEurPerKwh).toBe(forecast.points[0]!.priceMicroEurPerKwh);
        const later = await fixture.call('price_explain', { ...whose, step: explained.step + 5 });
        expect(later.priceMicroEurPerKwh).toBe(forecast.points[5]!.priceMicroEurPerKwh);
        expect(later.factors.at(-1)!.priceMicroEurPerKwh).toBe(later.priceMicroEurPerKwh);
      }
      const failed = await fixture.fail('price_explain', { step: 100_000 });
      expect(failed.data.reason).toBe('PREDICTION_NOT_FOUND');
    });
  });

  describe('the audit by RPC', () => {
    const rules = { ...createProofRules(loadVerifier().verifier), hasWork: () => true };

    it('lists the predictions on the chain', async () => {
      const { items } = await fixture.call('audit_list', { limit: 500 });
      expect(items.map(({ issuedStep }) => issuedStep)).toEqual(
        inputs.map((one) => one.issuedStep).reverse(),
      );
      expect(items.every((item) => item.predictions === 6)).toBe(true);
    });

    it('exports a bundle that verifies on its own', async () => {
      const { bundle, predictions: count } = await fixture.call('audit_export', {});
      expect(count).toBe(6);
      expect(checkBundle(bundle, rules)).toMatchObject({ ok: true, predictions: 6 });
      const one = await fixture.call('audit_export', { issuedStep: inputs[1]!.issuedStep, member: 'p-0003' });
      expect(checkBundle(one.bundle, rules)).toMatchObject({
        ok: true,
        predictions: 2,
        steps: [inputs[1]!.issuedStep],
      });
      const failed = await fixture.fail('audit_export', { issuedStep: 100_000 });
      expect(failed.data.reason).toBe('PREDICTION_NOT_FOUND');
    });

    it('recomputes every stored prediction, and locates a changed one', async () => {
      const sound = await fixture.call('audit_verify', {});
      expect(sound).toMatchObject({ ok: true, steps: inputs.length, predictions: predictions.length });
      const wanted = inputs.at(-2)!.issuedStep;
      const block = [...fixture.executed.values()].find(
        ({ node, receipts }) =>
          fixture.core.chain.mainChainAt(node.height) === node &&
          receipts.predictionInputs.some(({ issuedStep }) => issuedStep === wanted),
      )!;
      const { node, receipts } = block;
      const changed = receipts.predictions.map((one, i) =>
        i === 2 ? { ...one, pricesMicroEurPerKwh: one.pricesMicroEurPerKwh.with(7, 1) } : one,
      );
      const { store } = fixture.access;
      await store.rewrite({
        height: node.height,
        id: node.id,
        receipts: { ...receipts, predictions: changed },
      });
      const found = await fixture.call('audit_verify', {});
      expect(found.ok).toBe(false);
      expect(found.failures.map(({ check }) => check)).toEqual(['recomputed', 'receiptsRoot']);
      expect(found.failures[0]).toMatchObject({
        blockHeight: node.height,
        receipt: 'predictions[2]',
        member: 'p-0001',
        field: 'pricesMicroEurPerKwh[7]',
        found: '1',
      });
      expect((await fixture.call('audit_verify', { fromStep: wanted + 1 })).ok).toBe(true);
      expect((await fixture.call('audit_verify', { toStep: wanted - 1 })).ok).toBe(true);
      await store.rewrite({ height: node.height, id: node.id, receipts });
      expect((await fixture.call('audit_verify', {})).ok).toBe(true);
    });
  });
});
