/** The promises of the Home Assistant guide. The checks run in this order, and each builds on the one before. */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { BLUEPRINT_INPUTS } from '../../node/daemon/roles/metering/testing/guide.ts';
import { availabilityTopic, setPointTopic } from '../../node/home/metering/home-assistant.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import { MINUTE_MS } from '../../node/platform/util/time.ts';
import type { Assistant } from './assistant.ts';
import { type Community, SOLD_W } from './community.ts';
import { type Broker, connectAs, type Inverter, type Meter } from './devices.ts';
import { GUIDE_UNITS, nameSensor } from './guide.ts';
import { OWNER_VALUES } from './setup.ts';

export interface Home {
  readonly assistant: Assistant;
  readonly broker: Broker;
  readonly community: Community;
  readonly inverter: Inverter;
  readonly meter: Meter;
  /** The meter's registers before it began to count. */
  readonly opening: Pick<Meter, 'importWh' | 'exportWh'>;
  /** Home Assistant's complaints of the broker, from the time when that was stopped on purpose. */
  readonly excused: string[];
}

const PATIENCE = { timeoutMs: 5 * MINUTE_MS, pauseMs: 1000 };
/** The blueprint checks every 20 s, so a second write would come within this time. */
const QUIET_MS = 45_000;
/** Commands in W and Wh, and the inverter's values in W and %. The battery has 10 kWh, and is charged to 80 %. */
const LIMIT_CASES = [
  {
    command: { grid_setpoint: 1500, battery_floor: 3400, battery_cap: 8500 },
    expected: { grid: 1500, minimum: 34, maximum: 85 },
  },
  // The minimum never exceeds the charge, and the maximum never exceeds the owner's.
  {
    command: { grid_setpoint: 700, battery_floor: 8800, battery_cap: 9700 },
    expected: { grid: 700, minimum: 80, maximum: OWNER_VALUES.maximum },
  },
];
const REGISTERS = [
  ['import', 'importWh'],
  ['export', 'exportWh'],
] as const;
/** These have a value only at times, and checks of their own. */
const MAY_BE_UNKNOWN = ['price', 'battery_floor', 'battery_cap'].map(nameSensor);
/** Loggers of the parts that handle our entities and automations. The others complain of the missing network. */
const OUR_LOGGERS =
  /^\S+ \S+ \w+ \(.*?\) \[[\w.]*\.(?:mqtt|sensor|automation|template|script|energy|blueprint|recorder)\b/;

const readNumber = async ({ assistant }: Home, key: string): Promise<number> =>
  Number((await assistant.readStates()).get(nameSensor(key))?.state);

/** Waits until Home Assistant has exactly the guide's entities, each with a value, and checks their units. */
async function awaitEntities({ assistant }: Home): Promise<void> {
  const listOurs = async () => {
    const entries = await assistant.command<{ entity_id: string; platform: string }[]>(
      'config/entity_registry/list',
    );
    return entries.filter(({ platform }) => platform === 'mqtt').map(({ entity_id }) => entity_id);
  };
  const isComplete = async () => {
    const states = await assistant.readStates();
    return [...GUIDE_UNITS.keys()].every((id) => {
      const state = states.get(id)?.state;
      return Number.isFinite(Number(state)) || (state === 'unknown' && MAY_BE_UNKNOWN.includes(id));
    });
  };
  await until('every entity of the guide has a value', isComplete, PATIENCE);

  const states = await assistant.readStates();
  const units = (await listOurs()).map((id) => [id, states.get(id)?.attributes.unit_of_measurement] as const);
  assert.deepEqual(new Map(units), GUIDE_UNITS);
}

async function awaitRegisters(home: Home): Promise<void> {
  for (const [key, register] of REGISTERS) {
    const kwh = Math.floor(home.meter[register]) / 1000;
    await until(`${key} is ${kwh} kWh`, async () => (await readNumber(home, key)) === kwh, PATIENCE);
  }
}

/** Compares with the meter, and with what the node says through its other interfaces. */
async function checkEntities(home: Home): Promise<void> {
  const { assistant, community, meter } = home;
  await awaitEntities(home);
  await awaitRegisters(home);
  assert.equal(await readNumber(home, 'power'), meter.powerW);

  for (const [key, path] of [
    ['import_price', 'grid'],
    ['export_price', 'feedin'],
  ] as const) {
    const isEqual = async () => {
      const rates = (await (await fetch(`${community.home.url}/evcc/${path}`)).json()) as { value: number }[];
      return rates[0]!.value === (await readNumber(home, key));
    };
    await until(`${key} is that of /evcc/${path}`, isEqual, PATIENCE);
  }

  const { forecast } = (await assistant.readStates()).get(nameSensor('import_price'))!.attributes;
  assert.equal((forecast as unknown[]).length, 96);

  meter.isCounting = true;
}

/** Sets up the Energy dashboard with this sensor as the price of imports. */
async function checkEnergySettings({ assistant }: Home, price: string): Promise<void> {
  const grid = {
    type: 'grid',
    stat_energy_from: nameSensor('import'),
    stat_energy_to: nameSensor('export'),
    entity_energy_price: nameSensor(price),
    entity_energy_price_export: nameSensor('export_price'),
  };
  await assistant.command('energy/save_prefs', { energy_sources: [grid] });

  // Statistics begin with the first full five minutes, and are checked at the end.
  const { energy_sources } = await assistant.command<{ energy_sources: { type: string }[][] }>(
    'energy/validate',
  );
  assert.deepEqual(
    energy_sources.flat().filter(({ type }) => type !== 'statistics_not_defined'),
    [],
  );
}

async function checkMoney(home: Home): Promise<void> {
  const { call } = home.community.home;
  const hasPrice = async () => (await readNumber(home, 'price')) > 0;
  await until("the community's price", hasPrice, { ...PATIENCE, timeoutMs: 15 * MINUTE_MS });

  const hasBalance = async () => {
    const { balanceNanoEur } = await call('prosumer_get', { id: 'p-0003' });
    return balanceNanoEur !== '0' && (await readNumber(home, 'balance')) === Number(balanceNanoEur) / 1e9;
  };
  await until('the balance is that of the chain', hasBalance, PATIENCE);

  await checkEnergySettings(home, 'price');
  await checkEnergySettings(home, 'import_price');
}

async function checkReport({ community }: Home): Promise<void> {
  const client = await connectAs('gateway');
  let report: { atMs: number } | undefined;
  client.on('message', (_, payload) => {
    report = JSON.parse(String(payload));
  });
  await client.subscribeAsync('energy/meters/p-0003/home');
  await until('a charge report', () => report !== undefined, PATIENCE);
  await client.endAsync();

  const { atMs, ...values } = report!;
  assert.deepEqual(values, { loadWh: 900_500, pvWh: 1_301_250, storedWh: 8000 });
  assert(Math.abs(Date.now() - atMs) < MINUTE_MS, `the report is dated ${atMs}`);

  const { warnings = [] } = await community.home.call('node_health');
  assert.deepEqual(
    warnings.filter(({ code }) => /^(?:HOME|BATTERY_NOT_REPORTING|METER)/.test(code)),
    [],
  );
}

/** The inverter's set-point has steps of 10 W, and 100 Wh are 1 % of the battery. */
async function awaitSteering(home: Home): Promise<void> {
  const isFollowing = async () => {
    const { grid, minimum } = home.inverter.values;
    const gridW = await readNumber(home, 'grid_setpoint');
    const floorPercent = Math.floor((await readNumber(home, 'battery_floor')) / 100);
    return (
      gridW < 0 &&
      Math.abs(grid! - gridW) <= 5 &&
      minimum === Math.max(BLUEPRINT_INPUTS.reserve, floorPercent)
    );
  };
  await until('the inverter follows the set-point', isFollowing, PATIENCE);
}

async function checkSteering(home: Home): Promise<void> {
  await awaitSteering(home);

  // The set-point also makes up for the time before the step's first block.
  const share = -home.inverter.values.grid! / SOLD_W;
  assert(share > 0.9 && share < 1.3, `the set-point is ${share} times the trade`);
  assert.equal(await readNumber(home, 'battery_cap'), BLUEPRINT_INPUTS.capacity);
}

/** After `end`, each changed value is restored exactly once, and then nothing is written. */
async function checkRestore({ inverter }: Home, end: () => Promise<unknown>): Promise<void> {
  const from = inverter.writes.length;
  await end();
  await until("the owner's values", () => isDeepStrictEqual(inverter.values, OWNER_VALUES), PATIENCE);

  const count = inverter.writes.length;
  await delay(QUIET_MS);
  assert.deepEqual(inverter.writes.slice(count), []);

  for (const [register, value] of Object.entries(OWNER_VALUES)) {
    const restores = inverter.writes
      .slice(from)
      .filter((write) => isDeepStrictEqual(write, [register, value]));
    assert(restores.length <= 1, `${register} was restored ${restores.length} times`);
  }
}

async function checkPause(home: Home): Promise<void> {
  await checkRestore(home, () => home.assistant.act('input_boolean.turn_on', BLUEPRINT_INPUTS.pause_switch));
  await home.assistant.act('input_boolean.turn_off', BLUEPRINT_INPUTS.pause_switch);
  await awaitSteering(home);
}

async function checkAssistantRestart(home: Home): Promise<void> {
  await checkRestore(home, () => home.assistant.stop());
  await home.assistant.start();
  await awaitEntities(home);
  await awaitSteering(home);
}

async function checkBrokerRestart(home: Home): Promise<void> {
  const isUnavailable = async () => Number.isNaN(await readNumber(home, 'import'));
  const complaints = home.assistant.listComplaints().length;
  await home.broker.stop();
  await until('Home Assistant misses the broker', isUnavailable, PATIENCE);

  await home.broker.start();
  await awaitEntities(home);

  const during = home.assistant.listComplaints().slice(complaints);
  home.excused.push(...during.filter((record) => /MQTT server|talking to MQTT|not .*connected/.test(record)));
  await awaitSteering(home);
}

async function checkNodeStop(home: Home): Promise<void> {
  await checkRestore(home, () => home.community.home.stop());
}

/**
 * Publishes floors and caps in the stopped node's place. Its own trade only sells, which leaves both at values that a
 * blueprint would also write if it ignored them.
 */
async function checkLimits(home: Home): Promise<void> {
  const client = await connectAs('gateway');
  const publish = (command: object) => client.publishAsync(setPointTopic('p-0003'), JSON.stringify(command));

  try {
    await client.publishAsync(availabilityTopic('p-0003'), 'online');

    for (const { command, expected } of LIMIT_CASES) {
      // The command is repeated, because Home Assistant lets it expire.
      const isFollowing = async () => {
        await publish(command);
        return isDeepStrictEqual(home.inverter.values, expected);
      };
      const patience = { ...PATIENCE, timeoutMs: MINUTE_MS };
      await until(`the inverter has ${JSON.stringify(expected)}`, isFollowing, patience);
    }

    await checkRestore(home, () => publish({ grid_setpoint: 0, battery_floor: null, battery_cap: null }));
    await client.publishAsync(availabilityTopic('p-0003'), 'offline');
  } finally {
    await client.endAsync();
  }
}

async function checkNodeRestart(home: Home): Promise<void> {
  await home.community.startHome();
  await awaitEntities(home);
}

/** Statistics are compiled every five minutes. They must hold the meter's energy, no more and no less. */
async function checkStatistics(home: Home): Promise<void> {
  const { assistant, meter, opening } = home;
  meter.isCounting = false;
  await awaitRegisters(home);
  const settledMs = Date.now();

  for (const [key, register] of REGISTERS) {
    const id = nameSensor(key);
    const readLast = async () => {
      const rows = await assistant.command<Record<string, { end: number; sum: number }[]>>(
        'recorder/statistics_during_period',
        { statistic_ids: [id], period: '5minute', start_time: new Date(0).toISOString() },
      );
      return rows[id]?.at(-1) ?? { end: 0, sum: 0 };
    };
    const patience = { timeoutMs: 8 * MINUTE_MS, pauseMs: 5000 };
    await until(`the statistics of ${key}`, async () => (await readLast()).end > settledMs, patience);

    const countedWh = Math.floor(meter[register]) - opening[register];
    assert(countedWh > 0, `the meter has counted no ${key}`);
    assert.equal(Math.round(1000 * (await readLast()).sum), countedWh);
  }

  const { energy_sources } = await assistant.command<{ energy_sources: unknown[][] }>('energy/validate');
  assert.deepEqual(energy_sources.flat(), []);
  assert.deepEqual(await assistant.command('recorder/validate_statistics'), {});
}

async function checkLog({ assistant, excused }: Home): Promise<void> {
  assert.match(assistant.listComplaints().join(), /Skipping pip/, 'the log was not understood');

  const ours = assistant
    .listComplaints()
    .filter((record) => OUR_LOGGERS.test(record) || /wattmesh_/i.test(record));
  assert.deepEqual(
    ours.filter((record) => !excused.includes(record)),
    [],
  );
}

export const CHECKS: Record<string, (home: Home) => Promise<void>> = {
  'every entity has its id, unit and value': checkEntities,
  'the charge report reaches the node': checkReport,
  'the inverter follows the set-point': checkSteering,
  'the Energy dashboard accepts import, export and price': (home) =>
    checkEnergySettings(home, 'import_price'),
  "a pause restores the owner's values once": checkPause,
  'so does a shutdown, and a restart of Home Assistant loses no entity': checkAssistantRestart,
  'a restart of the broker loses no entity': checkBrokerRestart,
  "a stop of the node restores the owner's values once": checkNodeStop,
  "a floor and a cap move the inverter's limits, and their end restores them once": checkLimits,
  'a restart of the node loses no entity': checkNodeRestart,
  "the community's price and the balance follow the chain": checkMoney,
  "the statistics hold exactly the meter's energy": checkStatistics,
  'Home Assistant has logged no warning about any of this': checkLog,
};
