import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openWatchedHome } from './testing/watched-home.ts';

const ZIGBEE = { payload: 'zigbee2mqtt', device: 'meter' };
const send = (payload) => [['zigbee2mqtt/meter', payload]];

it('pauses for a stuck register, also after a restart, and resumes once it counts', async () => {
  const home = await openWatchedHome(ZIGBEE);
  const stuck = () => send({ energy: 7, power: 1200 });
  const paused = {
    reason: "the meter's register counts nothing",
    shown: [
      { code: 'METER_REGISTER', message: expect.stringMatching(/0 Wh .* 1300 Wh; trading is paused$/) },
    ],
    tasks: ['meter-count'],
  };

  expect((await home.run(60, stuck)).reason).toBe(null);
  expect(await home.run(65, stuck)).toMatchObject(paused);
  expect(await home.restart()).toMatchObject(paused);
  expect(await home.run(80, stuck)).toMatchObject(paused);

  const counting = (minute) => send({ energy: 7 + (minute - 80) / 50, power: 1200 });
  expect(await home.run(95, counting)).toMatchObject(paused);
  expect(await home.run(100, counting)).toEqual({ reason: null, shown: [], tasks: [] });
  expect((await home.restart()).reason).toBe(null);
});

it('resumes once the register shows that the power is frozen, also after a restart, until the power is left out', async () => {
  const home = await openWatchedHome(ZIGBEE);
  // The load is 60 W and 240 W in turns of an hour.
  const kwhAt = (minute) =>
    7 + (minute + 3 * (60 * Math.floor(minute / 120) + Math.max(0, (minute % 120) - 60))) / 1000;
  const frozen = (minute) => send({ energy: kwhAt(minute), power: 1150 });

  const undecided = await home.run(65, frozen);
  expect(undecided.reason).toContain('far less');
  expect(undecided.shown[0].message).toContain('a wrong register, or a power that is frozen at 1150 W');

  const blamed = {
    reason: null,
    shown: [{ message: expect.stringMatching(/power that freezes.* 1150 W.* counting$/) }],
    tasks: ['meter-power'],
  };
  expect(await home.run(130, frozen)).toMatchObject(blamed);
  expect(await home.restart()).toMatchObject(blamed);
  expect(await home.run(210, frozen)).toMatchObject(blamed);

  // Neither the battery nor Home Assistant gets the frozen value.
  const { isPowerFrozen, gateway, meterId } = home.getMetering();
  expect([isPowerFrozen(), gateway.readPowerW(meterId)]).toEqual([true, null]);

  await home.run(265, (minute) => send({ energy: kwhAt(minute) }));
  expect(home.taskChanges.map(([tasks]) => tasks)).toEqual(['meter-count', 'meter-power', '']);
  expect(isPowerFrozen()).toBe(false);
});

it('tells a device that sends only its power from one that is gone', async () => {
  const home = await openWatchedHome(ZIGBEE);
  const talking = (minute) => send({ power: 20, ...(minute <= 30 && { energy: 7 }) });

  const rare = await home.run(90, talking);
  expect(rare.reason).toBe('the meter is online, but sends its energy register too rarely');
  expect(rare.shown).toMatchObject([
    {
      code: 'READING_SUBSTITUTED',
      message: expect.stringContaining('is online, but sends its energy register too rarely'),
      remedy: expect.stringContaining('meters.md#what-trading-needs'),
    },
  ]);
  expect(await home.restart()).toMatchObject({ reason: rare.reason, tasks: [] });

  expect((await home.run(120, () => [])).reason).toBe('the meter is silent');
  expect(home.taskChanges).toEqual([['meter', 115]]);
});

it('starts with damaged notes about its meter', async () => {
  const home = await openWatchedHome(ZIGBEE);
  await home.run(10, () => send({ energy: 7 }));

  writeFileSync(join(home.dataDir, 'meter-notes.json'), '{"mismatches": {"main": 7');
  expect(await home.restart()).toEqual({ reason: null, shown: [], tasks: [] });
});

it('drops the finding of an unknown register once a slow meter counts after a restart', async () => {
  const home = await openWatchedHome(ZIGBEE);
  const unknown = (minute) => send({ energy: 0, total_kwh: 7 + minute / 50 });

  expect((await home.run(40, unknown)).tasks).toEqual(['meter-count']);
  await home.restart();
  expect((await home.run(55, unknown)).tasks).toEqual(['meter-count']);

  const halfHourly = (minute) => (minute % 30 === 0 ? send({ energy: (minute - 55) / 50 }) : []);
  const { shown } = await home.run(150, halfHourly);
  expect(shown.map(({ code }) => code)).not.toContain('METER_REGISTER');
});

it('blames a stalled disk instead of the meter only while the readings are stalled', async () => {
  const home = await openWatchedHome(ZIGBEE);
  const stall = (store) => home.pendingWrites.splice(0, 1, { store, count: 1, waitedSeconds: 40 });
  const listCodes = ({ shown }) => shown.map(({ code }) => code);
  await home.run(60, (minute) => send({ energy: 7 + minute / 50, power: 1200 }));

  expect(await home.run(85, () => [])).toMatchObject({ reason: 'the meter is silent' });
  stall('chain');
  expect(listCodes(home.look())).toEqual(['STORE_STALLED', 'TRADING_PAUSED']);

  stall('readings');
  expect(home.look()).toMatchObject({
    shown: [{ code: 'STORE_STALLED', message: expect.stringMatching(/meter readings; trading is paused$/) }],
    tasks: ['disk-stalled'],
  });

  // Estimated steps are billed, so their warning stays, with the disk as its cause.
  const billed = await home.run(150, () => []);
  expect([listCodes(billed), billed.tasks]).toEqual([
    ['STORE_STALLED', 'READING_SUBSTITUTED'],
    ['disk-stalled'],
  ]);
  expect(billed.shown[1].message).toContain('the disk has finished no write of the readings');

  home.pendingWrites.pop();
  expect(home.look()).toMatchObject({ shown: [{ code: 'READING_SUBSTITUTED' }], tasks: ['meter'] });
});
