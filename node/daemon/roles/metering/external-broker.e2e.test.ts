/** A node's metering settings against mosquitto: TLS, and an MQTT 5 client that behaves like Home Assistant. */

import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import mqtt from 'mqtt';
import { pino } from 'pino';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { ARRIVAL, openStore, readingOf } from '../../../home/metering/testing/helpers.ts';
import { createMosquitto, MOSQUITTO } from '../../../home/metering/testing/mosquitto.ts';
import { NodeConfig } from '../../../inputs/config/node-config.ts';
import { loadVerifier } from '../../../platform/crypto/ed25519.ts';
import { temporaryFolder } from '../../rpc/testing/server.ts';
import { meteringWarnings } from '../../warnings/gateway.ts';
import { startMetering } from './metering.ts';

let dir: string;
beforeEach(async () => {
  dir = await temporaryFolder();
});

async function startMosquitto(options: Parameters<typeof createMosquitto>[1]): Promise<string> {
  const mosquitto = await createMosquitto(dir, options);
  onTestFinished(() => mosquitto.kill());
  await mosquitto.start();
  return mosquitto.url;
}

async function startNode(settings: object, { dataDir = dir, peer = 'aa' } = {}) {
  const warnings: string[] = [];
  const sections = { p2p: { port: 0 }, rpc: { port: 0 }, mining: {}, feeds: {}, log: {} };
  const metering = (await startMetering({
    config: NodeConfig.parse({ name: 'n01', roles: [], member: 3, ...sections, metering: settings }),
    keys: { peer: peer.repeat(32), meter: null, account: null, oracle: null, regulator: null },
    dataDir,
    readingsDir: join(dataDir, 'readings'),
    version: '0.1.0',
    verifier: loadVerifier().verifier,
    meterKey: null,
    nowMs: Date.now,
    speed: 1,
    log: pino({ level: 'warn', base: null }, { write: (line) => void warnings.push(line) }),
  }))!;
  let stopped: Promise<void> | undefined;
  const stop = () => (stopped ??= metering.stop());
  onTestFinished(stop);
  return { metering, stop, warnings: () => warnings.join('\n') };
}

it('releases the battery through the embedded broker when the node stops', async () => {
  const { metering, stop } = await startNode({ port: 0 });
  const login = { username: 'p-0003', password: metering.passwordOf('p-0003'), reconnectPeriod: 0 };
  const client = await mqtt.connectAsync(metering.url, login);
  onTestFinished(() => client.endAsync(true));
  const commands: unknown[] = [];
  client.on('message', (_, payload) => commands.push(JSON.parse(String(payload))));
  await client.subscribeAsync('energy/meters/p-0003/battery');
  const command = { floorWh: 5000, capWh: 9000, gridW: 0, untilMs: Date.now() + 900_000 };
  metering.guideBattery(command);
  await stop();
  await expect.poll(() => commands).toEqual([command, null]);
});

describe('Home Assistant', () => {
  it('is refused by the embedded broker, whose log names the remedy', async () => {
    const { metering, warnings } = await startNode({ port: 0 });
    await expect(
      mqtt.connectAsync(metering.url, { protocolVersion: 5, reconnectPeriod: 0 }, false),
    ).rejects.toThrow(/protocol version/i);
    expect(warnings()).toMatch(/MQTT 5.*mosquitto/);
  });

  it.skipIf(MOSQUITTO === null)(
    "discovers the sensors over MQTT 5 with the guide's access rules",
    async () => {
      const broker = await startMosquitto({ guarded: true });
      const { metering, stop } = await startNode({
        broker,
        username: 'gateway',
        homeAssistant: 'homeassistant',
      });
      await expect.poll(metering.isConnected).toBe(true);
      metering.show({
        importWh: 4_210_500,
        exportWh: 0,
        priceMicroEurPerKwh: null,
        balanceNanoEur: 0n,
      });
      const client = await mqtt.connectAsync(broker, { protocolVersion: 5, username: 'homeassistant' });
      onTestFinished(() => client.endAsync(true));
      const received = new Map<string, string>();
      client.on('message', (topic, payload) => received.set(topic, String(payload)));
      await client.publishAsync('homeassistant/status', 'online', { qos: 1 });
      await client.subscribeAsync('homeassistant/+/+/+/config');
      await expect.poll(() => received.size).toBe(5);

      const sensor = JSON.parse(received.get('homeassistant/sensor/wattmesh_p-0003/import/config')!);
      expect(sensor.default_entity_id).toBe('sensor.wattmesh_p_0003_import');
      await client.subscribeAsync([sensor.state_topic, sensor.availability_topic]);
      await expect.poll(() => received.get(sensor.state_topic)).toContain('"import":"4210.500"');
      await expect.poll(() => received.get(sensor.availability_topic)).toBe('online');
      await expect(client.publishAsync('energy/meters/p-0003', '{}', { qos: 1 })).rejects.toThrow(
        /not authorized/i,
      );
      await stop();
      await expect.poll(() => received.get(sensor.availability_topic)).toBe('offline');
    },
  );
});

describe.skipIf(MOSQUITTO === null)('a TLS broker that requires client certificates', () => {
  const files = { caFile: 'broker.crt', certFile: 'node.crt', keyFile: 'node.key' };
  let broker: string;

  beforeEach(async () => {
    for (const name of ['broker', 'node']) {
      const key = `-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ${name}.key`;
      const subject = `-subj /CN=${name} -addext subjectAltName=IP:127.0.0.1`;
      execFileSync('openssl', `req -x509 ${key} ${subject} -out ${name}.crt`.split(' '), {
        cwd: dir,
        stdio: 'pipe',
      });
    }
    const settings = [
      `cafile ${dir}/node.crt`,
      `certfile ${dir}/broker.crt`,
      `keyfile ${dir}/broker.key`,
      'require_certificate true',
    ];
    broker = (await startMosquitto({ settings })).replace('mqtt:', 'mqtts:');
  });

  it.each<[string, (pem: string) => string | Buffer]>([
    ['PEM', (pem) => pem],
    ['DER', (pem) => new X509Certificate(pem).raw],
    ['UTF-16 with CRLF', (pem) => Buffer.from(`\ufeff${pem.replaceAll('\n', '\r\n')}`, 'utf16le')],
    ['a bundle', (pem) => `${readFileSync(join(dir, 'node.crt'))}# Broker\n${pem}`],
  ])('accepts a node whose CA file is %s', async (_format, convert) => {
    writeFileSync(join(dir, 'ca'), convert(readFileSync(join(dir, 'broker.crt'), 'utf8')));
    const { metering } = await startNode({ broker, ...files, caFile: 'ca' });
    await expect.poll(metering.isConnected).toBe(true);
  });

  it.each([null, 'node.crt'])('is not trusted with caFile %s', async (caFile) => {
    const { metering, warnings } = await startNode({ broker, ...files, caFile });
    await expect.poll(warnings).toMatch(/self.signed certificate.*metering\.caFile/);
    expect(metering.isConnected()).toBe(false);
  });

  it.each([
    [{ caFile: 'missing' }, /caFile.*ENOENT/],
    [{ caFile: 'node.key' }, /caFile.*certificate/],
    [{ keyFile: 'node.crt' }, /keyFile.*private key/],
    [{ keyFile: 'broker.key' }, /does not match/],
    [{ keyFile: null }, /needs both/],
    [{ broker: 'embedded', port: 0 }, /not encrypted/],
  ])('is not contacted with %j', async (wrong, message) => {
    await expect(startNode({ broker, ...files, ...wrong })).rejects.toMatchObject({
      code: 'METER_TLS_INVALID',
      message: expect.stringMatching(message),
    });
  });
});

it('accepts a password that a device has cut, and says why it refuses a login', async () => {
  const { metering } = await startNode({ port: 0 });
  const password = metering.passwordOf('p-0003');
  const tryLogin = async (login) => {
    const options = { clientId: 'plug', username: 'p-0003', reconnectPeriod: 0, ...login };
    const client = await mqtt.connectAsync(metering.url, options, false).catch(() => null);
    await client?.endAsync(true);
    return meteringWarnings(metering).map(({ code, message }) => `${code}: ${message}`);
  };

  for (const length of [16, 19, 30, 32, 64])
    expect(await tryLogin({ password: password.slice(0, length) })).toEqual([]);

  for (const [login, cause] of [
    [{ password: password.slice(0, 15) }, 'fewer than 16 characters'],
    [{ password: `${password.slice(0, 29)}x` }, 'password is wrong'],
    [{ password: `${password}0` }, 'password is wrong'],
    [{}, 'no password'],
    [{ username: 'DVES_USER', password }, '"DVES_USER": that is not the id of a meter'],
    [{ username: undefined }, 'without a user name'],
    [{ password, protocolVersion: 5 }, 'MQTT 5'],
  ]) {
    expect(await tryLogin(login)).toEqual([expect.stringMatching(`^METER_LOGIN_REFUSED: .*${cause}`)]);
    expect(await tryLogin({ password })).toEqual([]);
  }
});

it('says that an external broker refuses its login', async () => {
  const { metering: broker } = await startNode({ port: 0 }, { dataDir: await temporaryFolder() });
  const { metering } = await startNode({ broker: broker.url, username: 'gateway', protocolVersion: 4 });

  await expect
    .poll(() => meteringWarnings(metering))
    .toMatchObject([
      { code: 'METER_DISCONNECTED', message: expect.stringContaining('Bad username or password') },
    ]);
});

describe.skipIf(MOSQUITTO === null)('the client id', () => {
  const TOPIC = 'energy/meters/p-0003';
  const reading = (sequence) => JSON.stringify({ meterId: 'p-0003', sequence, importWh: sequence });

  /** A data folder that an earlier release has used: it has a reading, but no recorded id. */
  async function createUsedFolder() {
    const dataDir = await temporaryFolder();
    const store = await openStore(dataDir, ['p-0003']);
    await store.add(readingOf(0, { meterId: 'p-0003' }), ARRIVAL);
    await store.close();
    return dataDir;
  }

  it.each([
    ['new nodes', temporaryFolder],
    ['nodes of an earlier release', createUsedFolder],
  ])('differs between two %s with one name', async (_, createFolder) => {
    const broker = await startMosquitto({});
    const folders = [await createFolder(), await createFolder()];
    const nodes = [
      await startNode({ broker }, { dataDir: folders[0] }),
      await startNode({ broker }, { dataDir: folders[1], peer: 'bb' }),
    ];
    await expect.poll(() => folders.some((folder) => existsSync(join(folder, 'mqtt-client-id')))).toBe(true);

    // A shared id would give each message to one node only.
    const meter = await mqtt.connectAsync(broker);
    onTestFinished(() => meter.endAsync(true));
    await meter.publishAsync(TOPIC, JSON.stringify({ ...JSON.parse(reading(1)), timestamp: new Date() }), {
      qos: 1,
      retain: true,
    });
    const countStored = () => nodes.map(({ metering }) => metering.store.latest('p-0003')?.sequence);
    await expect.poll(countStored).toEqual([1, 1]);

    for (let sequence = 2; sequence <= 40; sequence++)
      await meter.publishAsync(TOPIC, reading(sequence), { qos: 1 });
    await expect.poll(countStored).toEqual([40, 40]);
  });

  it('keeps the session of an earlier release, with the readings queued during the upgrade', async () => {
    const broker = await startMosquitto({});
    const released = await mqtt.connectAsync(broker, { clientId: 'wattmesh-n01', clean: false });
    await released.subscribeAsync(TOPIC, { qos: 1 });
    await released.endAsync();

    const meter = await mqtt.connectAsync(broker);
    await meter.publishAsync(TOPIC, reading(1), { qos: 1 });
    await meter.endAsync();

    const { metering } = await startNode({ broker }, { dataDir: await createUsedFolder() });
    await expect.poll(() => metering.store.latest('p-0003').sequence).toBe(1);
  });
});
