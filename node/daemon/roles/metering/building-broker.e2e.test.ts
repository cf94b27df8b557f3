/** Two homes and a main meter on one mosquitto, with passwords and the access rules of the meters guide. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import mqtt from 'mqtt';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createMosquitto, MOSQUITTO } from '../../../home/metering/testing/mosquitto.ts';
import { NodeConfig } from '../../../inputs/config/node-config.ts';
import { loadVerifier } from '../../../platform/crypto/ed25519.ts';
import { temporaryFolder } from '../../rpc/testing/server.ts';
import { deviceWarnings } from '../../warnings/devices.ts';
import { startMetering } from './metering.ts';

const DOCS = new URL('../../../../docs/', import.meta.url);
const ACL = fileURLToPath(new URL('examples/building.acl', DOCS));
const guide = readFileSync(new URL('guides/meters.md', DOCS), 'utf8');
const SETTINGS = /## A building's broker[\s\S]*?```json\n([^`]*)/.exec(guide)[1];
const PASSWORD = 'invented';

const createCommand = (gridW) => ({ floorWh: 0, capWh: 5000, gridW, untilMs: Date.now() + 900_000 });
const listCodes = (node) => deviceWarnings(node).map(({ code }) => code);

async function startBroker(isGuarded) {
  const dir = await temporaryFolder();
  const passwords = join(dir, 'passwords');
  const users = [...readFileSync(ACL, 'utf8').matchAll(/^user (.+)/gm)];
  writeFileSync(passwords, users.map(([, user]) => `${user}:${PASSWORD}\n`).join(''), { mode: 0o600 });
  execFileSync('mosquitto_passwd', ['-U', passwords]);

  const guards = isGuarded ? [`password_file ${passwords}`, `acl_file ${ACL}`] : [];
  const mosquitto = await createMosquitto(dir, { settings: ['queue_qos0_messages true', ...guards] });
  onTestFinished(() => mosquitto.kill());
  await mosquitto.start();

  /** The guide's settings, for the home `id`. */
  async function startNode(id, { peer, speed = 1, ...changes }) {
    const dataDir = join(dir, peer);
    mkdirSync(dataDir, { recursive: true });
    const settings = { ...JSON.parse(SETTINGS.replaceAll('p-0003', id)).metering, ...changes };
    writeFileSync(join(dataDir, settings.passwordFile), PASSWORD);

    const sections = { p2p: { port: 0 }, rpc: { port: 0 }, mining: {}, feeds: {}, log: {} };
    const metering = { ...settings, broker: mosquitto.url };
    const node = await startMetering({
      config: NodeConfig.parse({ name: 'n01', roles: [], member: 3, ...sections, metering }),
      keys: { peer: peer.repeat(32), meter: null },
      dataDir,
      readingsDir: join(dataDir, 'readings'),
      version: '0.1.0',
      verifier: loadVerifier().verifier,
      meterKey: null,
      nowMs: Date.now,
      speed,
      log: { info() {}, warn() {} },
    });
    let stopped: Promise<void> | undefined;
    const stop = () => (stopped ??= node.stop());
    onTestFinished(stop);
    await expect.poll(node.isConnected).toBe(true);
    return { ...node, stop };
  }

  async function logIn(username) {
    const client = await mqtt.connectAsync(mosquitto.url, {
      protocolVersion: 5,
      username,
      password: PASSWORD,
    });
    onTestFinished(() => client.endAsync(true));
    const heard = new Map();
    client.on('message', (topic, payload) => heard.set(topic, String(payload)));
    await client.subscribeAsync('#');
    return { heard, send: (topic, json) => client.publishAsync(topic, JSON.stringify(json), { qos: 1 }) };
  }

  return { startNode, logIn };
}

/** Resolves once the node has subscribed, and has received everything that was published before. */
async function sendReading(plug, node, Total) {
  const readImportWh = async () => {
    await plug.send(`tele/${node.meterId}/SENSOR`, { ENERGY: { Total } });
    return node.store.latest(node.meterId)?.importWh;
  };
  await expect.poll(readImportWh).toBe(1000 * Total);
}

describe.skipIf(MOSQUITTO === null)("a building's broker (needs mosquitto)", () => {
  it('gives every home the main meter, and nothing of its neighbour', async () => {
    const { startNode, logIn } = await startBroker(true);
    const homes = [];
    for (const [id, peer, gridW] of [
      ['p-0003', 'aa', -9800],
      ['p-0004', 'bb', 500],
    ]) {
      const [plug, assistant] = [await logIn(id), await logIn(`${id}-assistant`)];
      const node = await startNode(id, { peer });
      const reports = [];
      node.onHome(({ storedWh }) => reports.push(storedWh));
      await sendReading(plug, node, 7);

      node.guideBattery(createCommand(gridW));
      await assistant.send(`energy/meters/${id}/home`, {
        atMs: Date.now(),
        loadWh: 1,
        storedWh: gridW + 9900,
      });
      homes.push({ id, gridW, plug, assistant, node, reports });
    }
    await (await logIn('building')).send('cellar/status/emdata:0', { total_act: 5000, total_act_ret: 0 });

    for (const { id, gridW, plug, assistant, node, reports } of homes) {
      await expect.poll(() => node.store.latest('building')?.importWh).toBe(5000);
      await expect.poll(() => plug.heard.get(`energy/meters/${id}/battery`)).toContain(`"gridW":${gridW}`);
      await expect.poll(() => assistant.heard.get(`wattmesh/${id}/battery`)).toContain(`:${gridW},`);

      const topics = [...plug.heard.keys(), ...assistant.heard.keys()];
      expect(topics).toContain(`homeassistant/sensor/wattmesh_${id}/grid_setpoint/config`);
      expect(topics.filter((topic) => !topic.includes(id))).toEqual([]);
      expect([reports, listCodes(node)]).toEqual([[gridW + 9900], []]);
    }

    for (const [user, topic] of [
      ['p-0003-node', 'energy/meters/p-0004/battery'],
      ['p-0003-node', 'wattmesh/p-0004/battery'],
      ['p-0003-node', 'cellar/status/emdata:0'],
      ['p-0003-assistant', 'energy/meters/p-0004/home'],
      ['p-0003', 'tele/p-0004/SENSOR'],
    ]) {
      await expect((await logIn(user)).send(topic, {})).rejects.toThrow(/not authorized/i);
    }
  });

  it.each([4, 5])(
    'is quiet across a restart, and warns of a shared id, with MQTT version %i',
    async (version) => {
      const { startNode, logIn } = await startBroker(false);
      const plug = await logIn('plug');
      const before = await startNode('main', { peer: 'aa', protocolVersion: version });
      await sendReading(plug, before, 1);
      before.guideBattery(createCommand(-100));
      await before.stop();

      const node = await startNode('main', { peer: 'aa', protocolVersion: version });
      node.guideBattery(createCommand(-200));
      await expect.poll(() => plug.heard.get('energy/meters/main/battery')).toContain('-200');
      await sendReading(plug, node, 2);
      expect(listCodes(node)).toEqual([]);

      const neighbour = await startNode('main', { peer: 'bb', protocolVersion: version });
      neighbour.guideBattery(createCommand(-9800));
      await expect
        .poll(() => deviceWarnings(node))
        .toMatchObject([
          {
            code: 'METER_TOPIC_SHARED',
            message: expect.stringContaining('energy/meters/main/battery'),
            remedy: expect.stringContaining('its own id'),
          },
        ]);

      await neighbour.stop();
      await sendReading(plug, node, 3);
      await expect.poll(() => plug.heard.get('wattmesh/main/availability')).toBe('online');
    },
  );
});
