/** Each device's whole connection to the embedded broker: will, subscriptions, status messages, then readings. */
import mqtt from 'mqtt';
import { describe, expect, it, onTestFinished } from 'vitest';
import { temporaryFolder } from '../../daemon/rpc/testing/server.ts';
import { startBroker } from './broker.ts';
import { brokerPassword } from './credentials.ts';
import { DEVICES } from './devices.ts';
import { CHILD_SECRET, gatewayOf, openStore, silentLog, sourceOf } from './testing/helpers.ts';

const announcement = '{"id":"meter","model":"SHEM","mac":"BCFF4D000001"}';
const fullStatus = { ts: 0, sys: { uptime: 3 }, 'emdata:0': { id: 0, total_act: 1500, total_act_ret: 20 } };

// Based on Tasmota's MqttConnected, Shelly's API docs, DSMR-reader's broker.py, Zigbee2MQTT's mqtt.ts, ESPHome's
// mqtt_client.cpp and the AMS reader's AmsMqttHandler.cpp. Only the last message of each has a register: 1500 Wh.
const SEQUENCES = {
  tasmota: {
    will: 'tele/meter/LWT',
    filters: ['cmnd/meter/#', 'cmnd/tasmotas/#', 'cmnd/DVES_000001_fb/#'],
    messages: [
      ['tele/meter/LWT', 'Online'],
      ['cmnd/meter/POWER', ''],
      ['tele/meter/INFO1', '{"Info1":{"Module":"Gosund SP111","Version":"14.1.0(tasmota)"}}'],
      ['tasmota/discovery/BCFF4D000001/config', '{"t":"meter"}'],
      ['stat/meter/RESULT', '{"POWER":"ON"}'],
      ['tele/meter/STATE', '{"Time":"2026-01-01T00:00:05","POWER":"ON"}'],
      ['tele/meter/SENSOR', '{"ENERGY":{"Total":1.5,"Power":40}}'],
    ],
  },
  'shelly-gen1': {
    will: 'shellies/meter/online',
    filters: ['shellies/command', 'shellies/meter/command', 'shellies/meter/relay/0/command'],
    messages: [
      ['shellies/announce', announcement],
      ['shellies/meter/online', 'true'],
      ['shellies/meter/announce', announcement],
      ['shellies/meter/relay/0', 'off'],
      ['shellies/meter/emeter/0/voltage', '229.95'],
      ['shellies/meter/emeter/1/voltage', '7'],
      ['shellies/meter/emeter/0/total', '1500.4'],
    ],
  },
  'shelly-gen2': {
    will: 'meter/online',
    filters: ['meter/rpc', 'meter/command', 'shellies/command'],
    messages: [
      ['meter/online', 'true'],
      ['meter/debug/log', 'shelly_notification:163 Status change'],
      ['meter/status/sys', '{"uptime":3}'],
      ['meter/events/rpc', JSON.stringify({ method: 'NotifyFullStatus', params: fullStatus })],
    ],
  },
  dsmr: { qos: 2, filters: [], messages: [['meter', '{"electricity_delivered_1":"1.500"}']] },
  zigbee2mqtt: {
    will: 'zigbee2mqtt/bridge/state',
    filters: ['zigbee2mqtt/#', 'homeassistant/#'],
    messages: [
      ['zigbee2mqtt/bridge/state', '{"state":"online"}'],
      ['zigbee2mqtt/bridge/devices', JSON.stringify(Array(2000).fill({ definition: 'x'.repeat(500) }))],
      ['homeassistant/sensor/0x00/energy/config', '{"state_topic":"zigbee2mqtt/meter"}'],
      ['zigbee2mqtt/lamp', '{"state":"ON"}'],
      ['zigbee2mqtt/meter/availability', '{"state":"online"}'],
      ['zigbee2mqtt/meter', '{"energy":1.5,"linkquality":120}'],
    ],
  },
  esphome: {
    will: 'meter/status',
    clean: false,
    filterQos: 2,
    filters: ['esphome/discover', 'esphome/ping/meter'],
    messages: [
      ['meter/status', 'online'],
      ['esphome/discover/meter', '{"name":"meter"}'],
      ['homeassistant/sensor/meter/total_energy/config', '{"stat_t":"meter/sensor/total_energy/state"}'],
      ['meter/debug', '[I][mqtt]: MQTT Connected!'],
      ['meter/sensor/total_energy/state', '1.500'],
    ],
  },
  ams: {
    will: 'meter/status',
    filters: ['meter/command'],
    messages: [
      ['meter/status', 'online'],
      ['meter', '{"name":"meter","up":3,"data":{"P":900}}'],
      ['meter', '{"name":"meter","up":9,"data":{"P":900,"tPI":1.5,"tPO":0}}'],
    ],
  },
};

async function connectAs(username, meters, options = {}) {
  const store = await openStore(await temporaryFolder(), ['m1', 'm2', 'feeder']);
  const { meterOf, receive } = gatewayOf(store, { meters });
  const address = { host: '127.0.0.1', port: 0 };
  const broker = await startBroker({
    ...address,
    meters,
    meterOf,
    receive,
    secret: CHILD_SECRET,
    log: silentLog,
  });
  const password = brokerPassword(CHILD_SECRET, username);
  const client = await mqtt.connectAsync(broker.url, { username, password, reconnectPeriod: 0, ...options });
  onTestFinished(async () => {
    client.end(true);
    await broker.close();
    await store.close();
  });
  const closed = new Promise<'closed'>((resolve) => client.once('close', () => resolve('closed')));
  const publish = (topic, text, qos = 1) =>
    Promise.race([client.publishAsync(topic, text, { qos, retain: true }).then(() => 'accepted'), closed]);
  return { store, client, publish };
}

it.each(Object.keys(DEVICES))('a %s device delivers its reading after its whole start-up', async (map) => {
  const { will, clean = true, qos, filterQos = 0, filters, messages } = SEQUENCES[map];
  const { store, client, publish } = await connectAs('m1', [sourceOf({ map, device: 'meter' })], {
    clientId: 'meter',
    clean,
    ...(will && { will: { topic: will, payload: 'offline', qos: 1, retain: true } }),
  });
  for (const filter of filters) {
    expect(await client.subscribeAsync(filter, { qos: filterQos })).toMatchObject([{ qos: filterQos }]);
  }
  for (const [topic, text] of messages) expect(await publish(topic, text, qos), topic).toBe('accepted');
  expect(store.latest('m1')).toMatchObject({ importWh: 1500 });
  expect(await store.refused()).toEqual([]);
});

describe('one Zigbee2MQTT bridge', () => {
  const meters = ['m1', 'm2', 'feeder'].map((meterId) =>
    sourceOf({ meterId, map: 'zigbee2mqtt', isFeeder: meterId === 'feeder' }),
  );

  it.each([
    ['m1', 'm2', 'accepted'],
    ['m1', 'feeder', 'closed'],
    ['m2', 'm1', 'closed'],
  ])('logged in as %s publishes for %s: %s', async (user, meterId, expected) => {
    const { publish } = await connectAs(user, meters);
    expect(await publish(`zigbee2mqtt/${meterId}`, '{"energy":1}')).toBe(expected);
  });
});
