import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { presetOf } from '../../../inputs/community/configured.ts';
import { loadCommunity } from '../../../inputs/community/file/load.ts';
import { loadRunPrices } from '../../../inputs/community/prices.ts';
import { runUnderPolicy } from '../objectives/run.ts';
import { studyCommunity } from './community.ts';
import type { SettledStep } from './run.ts';

/** 13:00 on the third day, when the fourth day's prices are published. */
const PUBLICATION_STEP = 61;
const FOURTH_DAY = 72;

/** Four days of a car and a battery; prices in EUR/MWh. */
async function runDays(priceAt: (step: number) => number, publication?: object): Promise<SettledStep[]> {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-published-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const rows = Array.from(
    { length: 96 },
    (_, step) => `${new Date(Date.UTC(2025, 4, 5, step)).toISOString()},${priceAt(step)}`,
  );
  writeFileSync(join(dir, 'prices.csv'), ['time,price_eur_mwh', ...rows].join('\n'));
  const file = {
    name: 'Published',
    timeZone: 'UTC',
    location: { latitude: 48, longitude: 0 },
    period: { from: '2025-05-05', to: '2025-05-08' },
    tariff: { wholesale: { buyFactor: 1, feedInFactor: 1 }, networkPerKwh: 0.1 },
    prices: { file: 'prices.csv', publication },
    members: [
      {
        name: 'car',
        load: null,
        connectionKw: 11,
        ev: { from: '18:00', until: '17:00', kwhPerDay: 3, kw: 3 },
      },
      { name: 'store', connectionKw: 11, battery: { kwh: 20, kw: 1 } },
    ],
  };
  writeFileSync(join(dir, 'community.json'), JSON.stringify(file));

  const community = loadCommunity(join(dir, 'community.json'));
  const choice = { preset: 'demo', config: null, seed: '1', steps: undefined };
  const prices = await loadRunPrices(presetOf({ ...choice, community: community.plan }), { community });
  const steps: SettledStep[] = [];
  const onStep = (step: SettledStep) => steps.push(step);
  await runUnderPolicy(
    studyCommunity({ ...choice, community, prices }),
    { onStep },
    new AbortController().signal,
  );
  return steps;
}

it('charges a car in the one cheap hour, which no forecast could find, also in its baseline', async () => {
  const steps = await runDays((step) => (step === FOURTH_DAY + 8 ? -50 : 100));

  expect(steps[FOURTH_DAY + 8]!.flows[0]).toMatchObject({ importWh: 3000, standAlone: { netWh: 3000 } });
});

it.each([
  [undefined, PUBLICATION_STEP],
  [{ hour: 20 }, PUBLICATION_STEP + 7],
])('with publication %j, a price changes nothing before step %i', async (publication, publishedStep) => {
  const describeStep = ({ orders, flows }: SettledStep) =>
    JSON.stringify([
      orders.map(({ energyWh }) => energyWh),
      flows.map(({ importWh, exportWh, standAlone }) => [importWh, exportWh, standAlone]),
    ]);
  const usual = (await runDays(() => 100, publication)).map(describeStep);
  const dear = (await runDays((step) => (step < FOURTH_DAY ? 100 : 900), publication)).map(describeStep);

  const firstChange = usual.findIndex((step, i) => step !== dear[i]);
  expect(firstChange).toBeGreaterThan(publishedStep);
  // Plans are renewed every three hours.
  expect(firstChange).toBeLessThanOrEqual(publishedStep + 3);
});
