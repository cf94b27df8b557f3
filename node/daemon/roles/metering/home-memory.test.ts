import { appendFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { createTestGenesis } from '../../../chain/market/testing/helpers.ts';
import { deliveryStartMs } from '../../../chain/market/windows.ts';
import { PRICING } from '../../../home/agent/pricing.ts';
import { QUIET, viewAt } from '../../../home/agent/testing/view.ts';
import { silentLog } from '../../../home/metering/testing/helpers.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { createRng } from '../../../platform/util/rng.ts';
import { temporaryFolder } from '../../rpc/testing/server.ts';
import { PRIORS } from '../member/priors.ts';
import { createRememberingProsumer } from './home-memory.ts';
import { homeOf } from './household-meter.ts';
import { openStepLogs } from './step-log.ts';

const genesis = createTestGenesis();
let folder: ReturnType<typeof dataFolder>;
beforeEach(async () => {
  folder = dataFolder(await temporaryFolder());
});

function startAgent(step, terms = {}) {
  const settings = { genesis, account: 0, neighbourhood: 0, home: homeOf(genesis.members[0]), usual: PRIORS };
  return createRememberingProsumer(
    {
      ...settings,
      dispatcher: 'greedy',
      ...terms,
      pricing: PRICING.truthful,
      negotiation: null,
      rng: createRng(1n),
    },
    { logs: openStepLogs(folder, silentLog), keepDays: 31, step },
  );
}

function showTip(agent, step, settled = []) {
  const clockMs = deliveryStartMs(genesis, step) + 0.9 * genesis.params.stepMs;
  const references = new Map([[step + 1, 50_000 + 10_000 * ((step + 1) % 24)]]);
  const view = viewAt(clockMs, { references, temperatureCentiC: -500 });
  agent.step({ type: 'tip', nowMs: clockMs, view, news: { ...QUIET, settled } });
}

it("gives a restarted agent its load forecast, the neighbours' surplus and the price history", () => {
  const first = startAgent(0);
  for (let step = 0; step < 72; step++) {
    const flow = step % 24 < 6 ? { importWh: 0, exportWh: 4000 } : { importWh: 900, exportWh: 0 };
    showTip(first, step, [{ step, member: 2, flags: 0, ...flow }]);
    first.step({ type: 'delivered', delivered: { step, loadWh: 2500, pvWh: 0, storedWh: null } });
  }

  const second = startAgent(72);
  const [before, after] = [first, second].map((agent) => {
    showTip(agent, 72);
    return { loadWh: agent.decisions().at(-1).loadWh, prices: [75, 90].map(agent.prices) };
  });
  expect(after).toEqual(before);
  expect(after.loadWh).toBeGreaterThan(1500);
});

it('plans a device that was added since the recorded steps', () => {
  const stay = { fromMinute: 18 * 60, untilMinute: 7 * 60 };
  const car = { kind: 'car', dailyWh: 8000, powerW: 3000, shiftCostMicroEurPerKwh: 0, ...stay };
  const flexible = [{ chargedWh: 0, owedWh: 0 }];
  const delivered = { step: 0, loadWh: 500, pvWh: 0, storedWh: null, flexible };
  startAgent(0, { flexible: [car] }).step({ type: 'delivered', delivered });

  const agent = startAgent(1, { flexible: [car, car], dispatcher: 'look-ahead' });
  const totalsWh = [0, 0];
  for (let step = 1; step < 48; step++) {
    showTip(agent, step);
    for (const [i, wh] of agent.flexibleWh(step + 1).entries()) totalsWh[i] += wh;
  }
  expect(Math.min(...totalsWh)).toBeGreaterThanOrEqual(car.dailyWh);
});

const append = (log, steps, keptSteps = 100) => {
  for (const step of steps) log.append({ step, loadWh: 1, pvWh: 0, storedWh: null }, keptSteps);
};
const openLog = () => openStepLogs(folder, silentLog).home;
const readSteps = (untilStep) =>
  openLog()
    .read(untilStep)
    .map(({ step }) => step);

it('leaves out the steps of a clock that was ahead, and replaces them', () => {
  append(openLog(), [1, 2, 900, 901]);
  expect(readSteps(4)).toEqual([1, 2]);

  append(openLog(), [4]);
  expect(readSteps(2000)).toEqual([1, 2, 4]);
});

it('survives a line that a crash cut short, and bounds the file', () => {
  append(openLog(), [1, 2, 3]);
  appendFileSync(folder.homeSteps, '{"step":4,"loa\0\0');
  append(openLog(), [5], 2);

  expect(readSteps(9)).toEqual([2, 3, 5]);
  expect(readFileSync(folder.homeSteps, 'utf8')).not.toContain('\0');
});

it('does not continue the half line of a failed write, and removes the copy that a crash left', () => {
  const log = openLog();
  append(log, [1]);
  rmSync(folder.homeSteps);
  mkdirSync(folder.homeSteps);
  append(log, [2]);

  rmSync(folder.homeSteps, { recursive: true });
  writeFileSync(folder.homeSteps, '{"step":2,"loa');
  writeFileSync(`${folder.homeSteps}.0123abcd.tmp`, '');
  append(log, [3]);
  expect(readSteps(9)).toEqual([3]);
  expect(readdirSync(folder.root)).toEqual(['home-steps.jsonl']);
});
