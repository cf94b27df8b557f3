import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { openWatchedHome } from './testing/watched-home.ts';

const ZIGBEE = { payload: 'zigbee2mqtt', device: 'meter' };
const HOUR = 60;

const send = (payload) => [['zigbee2mqtt/meter', payload]];
/** The register of a home that draws 1200 W. */
const kwhAt = (minute) => 7 + minute / 50;
const healthy = (minute) => send({ energy: kwhAt(minute), power: 1200 });

describe('a register that is sent once an hour', () => {
  const withPower = (minute) => send({ power: 1200, ...(minute % HOUR === 0 && { energy: kwhAt(minute) }) });
  const alone = (minute) => (minute % HOUR === 0 ? send({ energy: kwhAt(minute) }) : []);

  it.each([
    ['beside a power', withPower],
    ['with nothing between', alone],
  ])(
    '%s sets one task after half a day, which outlasts a restart and ends with a repair',
    async (_, device) => {
      const home = await openWatchedHome(ZIGBEE);

      expect((await home.run(12 * HOUR, device)).tasks).toEqual([]);
      expect((await home.run(13 * HOUR + 10, device)).reason).toContain('too rarely');
      await home.restart();
      await home.run(14 * HOUR, device);
      await home.run(17 * HOUR, healthy);

      expect(home.taskChanges.map(([tasks]) => tasks)).toEqual(['meter-rare', '']);
    },
  );

  it('is silent once it misses two hours', async () => {
    const home = await openWatchedHome(ZIGBEE);
    await home.run(4 * HOUR, alone);

    expect((await home.run(7 * HOUR, () => [])).reason).toBe('the meter is silent');
    expect(home.taskChanges).toEqual([['meter', 6 * HOUR + 5]]);
  });
});

it('leaves no task after a silence of most of a day', async () => {
  const home = await openWatchedHome(ZIGBEE);
  await home.run(HOUR, healthy);
  expect((await home.run(15 * HOUR, () => [])).tasks).toEqual(['meter']);
  expect(await home.run(16 * HOUR, healthy)).toEqual({ reason: null, shown: [], tasks: [] });
});

it.each([
  ['a power in kW', (m) => ({ energy: kwhAt(m), power: 1.2 }), null, 'meter-count'],
  ['export without a register', () => ({ energy: 7, power: -1200 }), null, 'meter-export'],
  ['an invalid export register', (m) => ({ energy_a: kwhAt(m), energy_produced_a: -1 }), null, 'meter-count'],
  ['an invalid import register', () => ({ energy_a: -1, energy_produced_a: 2 }), 'nothing', 'meter-count'],
  ['an unknown register', (m) => ({ energy: 0, index: kwhAt(m) }), 'nothing', 'meter-count'],
  ['a tenth of the energy', (m) => ({ energy: kwhAt(m) / 10, power: 1200 }), 'far less', 'meter-count'],
  [
    'a register that stops being sent',
    (m) => ({ power: 1200, ...(m < 30 && { energy: 7 }) }),
    'nothing',
    'meter-count',
  ],
  ['no register at all', () => ({ power: 1200 }), 'no reading yet', 'readings-refused'],
  ['refused messages', (m) => ({ energy: m < 30 ? 7 : 'unavailable' }), 'refused', 'readings-refused'],
])('gives a device with %s its reason and one task', async (_, payloadAt, reason, task) => {
  const home = await openWatchedHome(ZIGBEE);
  const seen = await home.run(4 * HOUR, (minute) => send(payloadAt(minute)));

  expect(seen.reason).toEqual(reason && expect.stringContaining(reason));
  expect(home.taskChanges.map(([tasks]) => tasks)).toEqual([task]);
});

it('pauses for a stuck register in the native payload', async () => {
  const home = await openWatchedHome({});
  const stuck = () => [['energy/meters/main', { meterId: 'main', importWh: 7000, powerW: 1200 }]];
  expect((await home.run(70, stuck)).reason).toBe("the meter's register counts nothing");
});

it('only warns of a stuck register with tradeWithoutReadings', async () => {
  const home = await openWatchedHome(ZIGBEE, { tradeWithoutReadings: true });
  const { shown, tasks } = await home.run(70, () => send({ energy: 7, power: 1200 }));

  expect(shown).toMatchObject([{ code: 'METER_REGISTER', message: expect.not.stringContaining('paused') }]);
  expect(tasks).toEqual(['meter-count']);
});

it("trades in an idle home with the guide's automation for Home Assistant", async () => {
  const guide = readFileSync(new URL('../../../docs/guides/meters.md', import.meta.url), 'utf8');
  const [, automation, entry] = /#### Home Assistant.*?```yaml(.*?)```.*?```json(.*?)```/s.exec(guide);
  const { topic, payload } = parse(automation).actions[0].data;

  const states = { grid_import: '4000.12', grid_export: '900.0', grid_power: '-3' };
  const text = payload
    .replace(/\{%.*?%\}/g, '')
    .replace(/\{\{ states\('sensor\.(\w+)'\) \}\}/g, (_, name) => states[name]);

  const home = await openWatchedHome(JSON.parse(entry));
  expect(await home.run(2 * HOUR, () => [[topic, JSON.parse(text)]])).toEqual({
    reason: null,
    shown: [],
    tasks: [],
  });
});
