/** The whole path from plan to set-point to inverter, with the faults of real homes. */
import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../rpc/testing/server.ts';
import { runWinter, WINTER_FAULTS } from './testing/winter-home.ts';

const runWithNode = async (winter) => runWinter({ ...winter, dir: await temporaryFolder() });
const listCodes = (warnings) => warnings.map(({ code }) => code);

describe('over four weeks', () => {
  async function measure(faults) {
    const winter = { days: 28, ...faults };
    const result = await runWithNode(winter);
    return { ...result, gainEur: runWinter(winter).costEur - result.costEur };
  }

  let undisturbed: ReturnType<typeof measure> | undefined;
  const measureUndisturbed = () => (undisturbed ??= measure({}));

  it('the battery shifts its whole capacity into the night tariff', async () => {
    const { gainEur, warnings } = await measureUndisturbed();
    // 9 usable kWh a night, bought at 0.14 with 10 % loss instead of at 0.36; two nights are spent on training.
    const idealEur = 26 * 9 * (0.36 - 0.14 / 0.9);
    expect(gainEur / idealEur).toBeCloseTo(1, 1);
    expect(warnings.flat()).toEqual([]);
  });

  it.each([
    ['freezes on the fourth day', (kwh) => Math.min(kwh, 9065)],
    ['counts Wh', (kwh) => 1000 * kwh],
  ])('it warns, and keeps 85 percent of that gain, if the load sensor %s', async (_, load) => {
    const { gainEur, warnings, peakW } = await measure({ shown: { load } });

    expect(gainEur).toBeGreaterThanOrEqual(0.85 * (await measureUndisturbed()).gainEur);
    // The inverter's 3,000 W and the night's load of 500 W.
    expect(peakW).toBeLessThan(4000);
    for (const hourly of warnings.slice(4 * 24)) expect(listCodes(hourly)).toEqual(['HOME_SENSORS_DISAGREE']);
  });

  it.each([
    ...Object.entries(WINTER_FAULTS),
    ['all of these', Object.assign({}, ...Object.values(WINTER_FAULTS))],
  ])('it keeps 85 percent of that gain with %s', async (_, faults) => {
    const { gainEur, warnings } = await measure(faults);
    expect(gainEur).toBeGreaterThanOrEqual(0.85 * (await measureUndisturbed()).gainEur);

    // Only the offline inverter is blamed, and only until it has followed a probe in the next night.
    const hours = warnings.flatMap((list, hour) => (list.length > 0 ? [hour] : []));
    expect(hours.filter((hour) => !faults.isOffline || hour < 72 || hour > 101)).toEqual([]);
    if (faults.isOffline) expect(listCodes(warnings[77])).toEqual(['BATTERY_NOT_FOLLOWING']);
  });
});

it('a restart changes neither the load forecast nor the doubt about an inverter', async () => {
  const winter = { days: 4, isOffline: () => true };
  const [steady, restarted] = [
    await runWithNode(winter),
    await runWithNode({ ...winter, restartsAtHour: 16 }),
  ];

  const evening = 3 * 24 + 18;
  expect(restarted.decisions[evening].loadWh / steady.decisions[evening].loadWh).toBeCloseTo(1, 1);
  expect(listCodes(restarted.warnings[evening - 2])).toEqual(['BATTERY_NOT_FOLLOWING']);
});

it('writes that fail every other minute cost no night', async () => {
  const { nightChargeWh } = await runWithNode({
    days: 4,
    isOffline: (hours) => Math.round(hours * 180) % 6 < 3,
  });
  expect(nightChargeWh[3]).toBeGreaterThan(9000);
});

it.each([
  ['report', 'BATTERY_NOT_REPORTING', 'the newest is dated 2027-01-11 01:59 Europe/Vienna', 4],
  ['reading', 'BATTERY_NOT_STEERED', 'meter main has sent no reading', 4],
  ['block', 'BATTERY_NOT_STEERED', 'has no plan for this step', 4],
  ['pv', 'BATTERY_NOT_REPORTING', 'no pvWh since 2027-01-11 02:00 Europe/Vienna', 27],
])('warns while every %s is lost, and stops afterwards', async (lost, code, cause, fromHour) => {
  const isLost = (what, hours) => what === lost && hours >= 2 && hours < 30;
  const { warnings } = await runWithNode({ days: 2, isLost });

  expect(warnings[fromHour]).toMatchObject([{ code, message: expect.stringContaining(cause) }]);
  expect([warnings[2], ...warnings.slice(31)].flat()).toEqual([]);
});
