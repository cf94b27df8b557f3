/** Follows docs/guides/home-assistant.md against mosquitto, from the page's own rules, settings and automation. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import mqtt from 'mqtt';
import { expect, it, onTestFinished } from 'vitest';
import { createTestGenesis } from '../../../chain/market/testing/helpers.ts';
import { calendarMs, deliveryStartMs } from '../../../chain/market/windows.ts';
import { PRICING } from '../../../home/agent/pricing.ts';
import { createProsumer } from '../../../home/agent/prosumer.ts';
import { QUIET, viewAt } from '../../../home/agent/testing/view.ts';
import { createMosquitto, MOSQUITTO } from '../../../home/metering/testing/mosquitto.ts';
import { NodeConfig } from '../../../inputs/config/node-config.ts';
import { loadVerifier } from '../../../platform/crypto/ed25519.ts';
import { createRng } from '../../../platform/util/rng.ts';
import { temporaryFolder } from '../../rpc/testing/server.ts';
import { deviceWarnings } from '../../warnings/devices.ts';
import { configuredHome } from '../member/configured-home.ts';
import { PRIORS } from '../member/priors.ts';
import { realHomeSettings } from '../real-home.ts';
import { startMetering } from './metering.ts';
import { createMqttMeter } from './mqtt-meter.ts';
import {
  FOLLOW_AUTOMATION,
  GUIDE_HOUSEHOLD,
  GUIDE_METERING,
  REPORT_AUTOMATION,
  renderReport,
} from './testing/guide.ts';

const genesis = createTestGenesis({ params: { stepNominalMs: 900_000 } });

/** A founded home's node with the guide's settings added. */
async function startNode(dir, broker, nowMs) {
  writeFileSync(join(dir, GUIDE_METERING.passwordFile), 'secret');
  const config = NodeConfig.parse({
    ...{
      name: 'n01',
      roles: [],
      member: 0,
      p2p: { port: 0 },
      rpc: { port: 0 },
      mining: {},
      feeds: {},
      log: {},
    },
    household: { ...realHomeSettings(undefined).household, ...GUIDE_HOUSEHOLD },
    metering: { ...GUIDE_METERING, broker },
  });
  const metering = await startMetering({
    config,
    keys: { peer: 'aa'.repeat(32), meter: null },
    dataDir: dir,
    readingsDir: join(dir, 'readings'),
    version: '0.1.0',
    verifier: loadVerifier().verifier,
    meterKey: null,
    nowMs,
    speed: 1,
    log: { info() {}, warn() {} },
  });
  const home = configuredHome({ ...genesis.members[0], batteryWh: 10_000, connectionW: 6000 }, { config });
  const { battery: dispatcher, batteryTrading, batteryReserveWh: reserveWh } = config.household;
  const agent = createProsumer({
    ...{ genesis, account: 0, neighbourhood: 0, home, dispatcher, pricing: PRICING.truthful, usual: PRIORS },
    trading: batteryTrading ? { reserveWh, homes: () => [home] } : undefined,
    negotiation: null,
    rng: createRng(1n),
  });
  // The chain's clock stays before step 0, so no step is closed.
  const chain = { core: () => ({ clockMs: () => 0 }), firstStep: 0, submitReading() {}, onError() {} };
  const meter = createMqttMeter({
    genesis,
    account: 0,
    home,
    agent,
    metering,
    trading: dispatcher,
    ...chain,
  });
  let stopped: Promise<void> | undefined;
  const stop = () => {
    meter.stop();
    stopped ??= metering.stop();
    return stopped;
  };
  onTestFinished(stop);
  await expect.poll(metering.isConnected).toBe(true);
  return { metering, agent, meter, stop };
}

async function connectAs(broker, username, filters = []) {
  const client = await mqtt.connectAsync(broker, { protocolVersion: 5, username });
  onTestFinished(() => client.endAsync(true));
  const packets = new Map();
  client.on('message', (topic, _, packet) => packets.set(topic, packet));
  if (filters.length > 0) await client.subscribeAsync(filters);
  return { client, packets, json: (topic) => JSON.parse(packets.get(topic)?.payload ?? '{}') };
}

it.skipIf(MOSQUITTO === null)(
  'starts battery trading, and releases the battery when the node stops',
  async () => {
    const dir = await temporaryFolder();
    const mosquitto = await createMosquitto(dir, { guarded: true });
    onTestFinished(() => mosquitto.kill());
    await mosquitto.start();
    let nowMs = calendarMs(genesis, 0);
    const { metering, agent, meter, stop } = await startNode(dir, mosquitto.url, () => nowMs);
    const plug = await connectAs(mosquitto.url, 'p-0003');
    const assistant = await connectAs(mosquitto.url, 'homeassistant', [
      'homeassistant/+/+/+/config',
      'wattmesh/#',
    ]);
    const { topic } = REPORT_AUTOMATION.actions[0].data;
    let reports = 0;
    metering.onHome(() => reports++);
    /** Five-minute messages, 100 s off the quarter-hour. */
    const live = async (from, until, isReporting) => {
      for (let n = from; n < until; n++) {
        nowMs = calendarMs(genesis, 0) + (300 * n + 100) * 1000;
        await plug.client.publishAsync('tele/plug/SENSOR', '{"ENERGY":{"Total":4210,"ExportActive":7}}', {
          qos: 1,
        });
        await expect.poll(() => metering.store.latest('p-0003')?.atMs).toBe(nowMs);
        if (!isReporting) continue;
        const states = {
          'sensor.home_energy': 900 + n / 40,
          'sensor.pv_energy': n < 10 ? undefined : 1301.2,
          'sensor.battery_level': 80,
        };
        await assistant.client.publishAsync(topic, renderReport(nowMs, states), { qos: 1 });
        await expect.poll(() => reports).toBe(n + 1 - from);
      }
    };
    const reasonIn = (step) => {
      const clockMs = deliveryStartMs(genesis, step);
      agent.step({ type: 'tip', nowMs: clockMs, view: viewAt(clockMs), news: QUIET });
      return agent.decisions().at(-1).reason;
    };

    await live(0, 7, false);
    expect(reasonIn(2)).toContain('has not reported its charge');
    const codes = () => deviceWarnings(metering).map(({ code }) => code);
    expect(codes()).toEqual(['BATTERY_NOT_REPORTING']);
    await assistant.client.publishAsync(topic, '{"storedWh": unavailable}', { qos: 1 });
    await expect.poll(codes).toEqual(['BATTERY_NOT_REPORTING', 'HOME_REPORT_REFUSED']);
    await live(7, 13, true);
    expect(deviceWarnings(metering)).toEqual([]);
    expect(reasonIn(4)).not.toContain('does not trade');

    // 200 Wh are sold, and 800 s of the step are left.
    agent.step({ type: 'cleared', cleared: [{ step: 4, agreedWh: -200, zonePrices: [] }] });
    meter.onTip();
    const sensor = assistant.json('homeassistant/sensor/wattmesh_p-0003/grid_setpoint/config');
    await expect.poll(() => assistant.json(sensor.state_topic).grid_setpoint).toBe(-900);
    const discovered = [...assistant.packets.keys()]
      .filter((name) => name.endsWith('/config'))
      .map(assistant.json)
      .map((c) => c.default_entity_id);
    expect(discovered).toEqual(expect.arrayContaining(FOLLOW_AUTOMATION.triggers[0].entity_id));

    const BATTERY = 'energy/meters/p-0003/battery';
    const inverter = await connectAs(mosquitto.url, 'p-0003', [BATTERY]);
    await expect
      .poll(() => inverter.json(BATTERY))
      .toMatchObject({
        gridW: -900,
        untilMs: calendarMs(genesis, 5),
      });
    expect(inverter.packets.get(BATTERY).properties.messageExpiryInterval).toBeLessThanOrEqual(800);
    await stop();
    await expect.poll(() => inverter.json(BATTERY)).toBeNull();
    await expect
      .poll(() => assistant.json(sensor.state_topic))
      .toEqual({
        grid_setpoint: 0,
        battery_floor: null,
        battery_cap: null,
      });
  },
);
