/** The guide's broker, and the home's imitated meter and inverter. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { connectAsync, type MqttClient } from 'mqtt';
import { MOSQUITTO, readGuideAcl } from '../../node/home/metering/testing/mosquitto.ts';
import { HOUR_MS } from '../../node/platform/util/time.ts';
import { BROKER_SETTINGS, BROKER_USERS } from './guide.ts';

export const MQTT_PASSWORD = 'only-for-this-test';
const METER_EVERY_MS = 5000;

export type Broker = Awaited<ReturnType<typeof createBroker>>;
export type Meter = Awaited<ReturnType<typeof startMeter>>;
export type Inverter = Awaited<ReturnType<typeof startInverter>>;

/** It keeps nothing on disk, so a restart loses every retained message. */
export async function createBroker(folder: string) {
  mkdirSync(folder);
  writeFileSync(join(folder, 'acl'), await readGuideAcl());
  writeFileSync(join(folder, 'passwords'), '', { mode: 0o600 });
  for (const user of BROKER_USERS) {
    execFileSync('mosquitto_passwd', ['-b', join(folder, 'passwords'), user, MQTT_PASSWORD]);
  }

  // When started by root, mosquitto would switch to a user that may not read this folder.
  const file = join(folder, 'mosquitto.conf');
  writeFileSync(file, `${BROKER_SETTINGS.replaceAll('/etc/mosquitto', folder)}user root\n`);

  let child: ChildProcess | null = null;
  return {
    async start(): Promise<void> {
      child = spawn(MOSQUITTO!, ['-c', file], { stdio: ['ignore', 'ignore', 'pipe'] });
      for await (const line of createInterface(child.stderr!)) {
        if (line.endsWith(' running')) return void child.stderr!.resume();
      }
      throw new Error(`mosquitto did not start with ${file}`);
    },
    async stop(): Promise<void> {
      if (child?.kill()) await once(child, 'exit');
    },
  };
}

export function connectAs(username: string): Promise<MqttClient> {
  return connectAsync('mqtt://127.0.0.1:1883', { username, password: MQTT_PASSWORD });
}

/** A Tasmota meter. Its registers count `powerW` only while `isCounting` is set. */
export async function startMeter() {
  const client = await connectAs('p-0003');
  const meter = { importWh: 4_210_500, exportWh: 980_250, powerW: 420, isCounting: false };

  const showKwh = (wh: number): number => Math.floor(wh) / 1000;
  const timer = setInterval(() => {
    const flowWh = meter.isCounting ? (meter.powerW * METER_EVERY_MS) / HOUR_MS : 0;
    meter[flowWh < 0 ? 'exportWh' : 'importWh'] += Math.abs(flowWh);

    const { importWh, exportWh, powerW } = meter;
    const ENERGY = { Total: showKwh(importWh), ExportActive: showKwh(exportWh), Power: powerW };
    if (client.connected) client.publish('tele/plug/SENSOR', JSON.stringify({ ENERGY }));
  }, METER_EVERY_MS);

  async function stop(): Promise<void> {
    clearInterval(timer);
    await client.endAsync(true);
  }

  return Object.assign(meter, { stop });
}

/** Records what Home Assistant writes, also while it shuts down. */
export async function startInverter(onGridW: (gridW: number) => void) {
  const values: Record<string, number> = {};
  const writes: [register: string, value: number][] = [];

  const server = createServer((request, response) => {
    const [, register, text] = request.url!.split('/') as [string, string, string];
    values[register] = Number(text);
    writes.push([register, Number(text)]);
    if (register === 'grid') onGridW(Number(text));
    response.end();
  });
  await once(server.listen(8124, '127.0.0.1'), 'listening');

  return { values, writes, stop: async () => void server.close() };
}
