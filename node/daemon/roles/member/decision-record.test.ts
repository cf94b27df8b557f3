import { appendFileSync, statSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import { scratchFile } from '../../../platform/files/testing/scratch.ts';
import { SECRET_MODE } from '../../../platform/util/testing/platform.ts';
import { openDecisionFile, readDecisionFile } from './decision-file.ts';
import { collectDecisions } from './decision-record.ts';
import { addTradeIds } from './decision-trades.ts';

/** Orders for step N are open from N x 100 ms for 100 ms, and a home decides after 25 ms. */
const genesis = { timeMs: 0, params: { firstStepDelayMs: 100, stepMs: 100, orderWindowMs: 100 } };

/** A home whose agent remembers only its last three decisions. */
function startHome(path, nowMs, options = {}) {
  const log = [];
  const agent = { decisions: () => [], negotiations: () => log.slice(-3) };
  const sink = openDecisionFile(path, { onLost: expect.unreachable, ...options });
  const start = { clockMs: nowMs, nowMs, isRestart: false, hasOwnTariff: false };
  const { collect, close } = collectDecisions({ genesis, agent, sink, ...start });

  const live = (...steps) => {
    for (const step of steps) {
      const terms = { account: null, energyWh: null, priceMicroEurPerKwh: null, others: [] };
      log.push({ ...terms, step, atMs: 100 * step + 50, kind: 'wait', reason: `é${nowMs}` });
      collect(100 * step + 50);
    }
  };
  return { live, close };
}

const describeSteps = (path) =>
  [...readDecisionFile(path)].map(
    ({ step, isWhole, negotiations }) =>
      `${step}${isWhole ? '' : '?'} ${negotiations.map(({ reason }) => reason)}`,
  );

it("keeps every step of a run that is longer than the agent's log", () => {
  const { path } = scratchFile();
  const steps = Array.from({ length: 400 }, (_, step) => step);
  startHome(path, 0).live(...steps, 400, 401);

  expect(describeSteps(path)).toEqual(steps.map((step) => `${step} é0`));
});

it('marks what a killed home lost, and goes on after a torn line', () => {
  const { path } = scratchFile();
  startHome(path, 0).live(0, 1, 2, 3);
  appendFileSync(path, '{"step":2,"isWh');

  // Step 4 closed at 500, and step 5 was due for a decision at 525.
  startHome(path, 525).live(4, 5, 6, 7, 8);
  expect(describeSteps(path)).toEqual(['0 é0', '1 é0', '5? é525', '6 é525']);
});

it('loses nothing in an orderly restart, and joins the parts of the interrupted step', () => {
  const { path } = scratchFile();
  const first = startHome(path, 0);
  first.live(0, 1, 2);
  first.close();

  startHome(path, 260).live(2, 3, 4, 5);
  expect(describeSteps(path)).toEqual(['0 é0', '1 é0', '2? é0,é260', '3 é260']);
});

it('completes all open steps after a handover, with the outcome of their plans', () => {
  const { path } = scratchFile();
  const wide = { timeMs: 0, params: { firstStepDelayMs: 200, stepMs: 100, orderWindowMs: 200 } };
  const energies = { loadWh: 9, pvWh: 0, storedBeforeWh: 0, storedAfterWh: 0, imbalanceWh: 9, energyWh: 9 };
  const plan = { ...energies, side: 'bid', limitMicroEurPerKwh: 1, battery: 'greedy', reason: '' };
  const start = (contractedWh, nowMs, resumed) => {
    const plans = [0, 1].map((step) => ({ ...plan, step, atMs: 50 + 100 * step, contractedWh }));
    const agent = { decisions: () => plans, negotiations: () => [] };
    const sink = openDecisionFile(path, { onLost: expect.unreachable });
    return collectDecisions({
      genesis: wide,
      agent,
      sink,
      clockMs: nowMs,
      nowMs,
      hasOwnTariff: false,
      resumed,
    });
  };

  const first = start(0, 0);
  first.collect(160);
  first.close();
  start(4, 160, { restartedMs: null, steps: [0, 1] }).collect(400);

  const records = [...readDecisionFile(path)].map(({ step, isWhole, plan }) => [
    step,
    isWhole,
    plan.contractedWh,
  ]);
  expect(records).toEqual([
    [0, true, 4],
    [1, true, 4],
  ]);
});

it('counts a step as whole if the home was back before it was due', () => {
  const { path } = scratchFile();
  startHome(path, 0);
  startHome(path, 124).live(1, 2, 3);

  expect(describeSteps(path)).toEqual(['0? ', '1 é124']);
});

it('reports each step that it cannot write', () => {
  const onLost = vi.fn();
  startHome(scratchFile().path, 0, { maxBytes: 1, onLost }).live(0, 1, 2, 3);

  expect(onLost.mock.calls.map(([, step]) => step)).toEqual([0, 1]);
});

it('lets only its owner read the file', () => {
  const { path } = scratchFile();
  startHome(path, 0);

  expect(statSync(path).mode & 0o777).toBe(SECRET_MODE);
});

it('gives a trade id only to the dialogue that led to the trade', () => {
  const talk = (kind, dialogue, energyWh = 50) => ({
    kind,
    dialogue,
    energyWh,
    partner: 'b',
    priceMicroEurPerKwh: 9,
  });
  const talks = [
    talk('accept', 'b/0'),
    talk('answer', 'b/0', null),
    talk('propose', 'a/0', 80),
    talk('reject', 'b/1'),
    talk('accept', 'a/0'),
    talk('contract', 'b/2'),
    talk('included'),
    talk('included'),
  ];
  const trade = (id, seller) => ({ id, seller, buyer: 'b', energyWh: 50, priceMicroEurPerKwh: 9 });

  const linked = addTradeIds('a', talks, [trade('other', 'c'), trade('x', 'a'), trade('y', 'a')]);
  expect(linked.map(({ tradeId }) => tradeId ?? '-').join('')).toBe('--x-xyxy');
});
