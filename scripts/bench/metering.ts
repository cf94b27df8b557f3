/** Measures MQTT readings: one gateway's throughput, and the latency from a meter to a subscriber of the node. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { Level } from 'level';
import { describeMeterReading } from '../../node/daemon/api/meters.ts';
import { createRpcClient } from '../../node/daemon/rpc/client.ts';
import type { RpcHandlers } from '../../node/daemon/rpc/schema/methods.ts';
import { createRpcServer } from '../../node/daemon/rpc/server.ts';
import { startBroker } from '../../node/home/metering/broker.ts';
import { brokerPassword } from '../../node/home/metering/credentials.ts';
import { createGateway } from '../../node/home/metering/gateway.ts';
import { createMeterPublisher } from '../../node/home/metering/publisher.ts';
import { CHILD_SECRET, openStore, silentLog, sourceOf } from '../../node/home/metering/testing/helpers.ts';
import { nearestRankQuantile } from '../../node/platform/util/statistics.ts';
import { type Benchmark, compare, round } from './interface.ts';

const LOAD_METERS = 8;
const WARM_UP_MS = 3000;
const MEASURE_MS = 10_000;
/** Unacknowledged readings in flight per meter. */
const WINDOW = 500;
const LATENCY_METERS = 10;
const PER_SECOND = 100;
const LATENCY_MS = 30_000;
const SINGLE_WRITES = 300;

const namesOf = (count: number) => Array.from({ length: count }, (_, n) => `meter-${n + 1}`);

function lengthBytes(length: number): number[] {
  const out: number[] = [];
  let rest = length;
  do {
    out.push((rest & 0x7f) | (rest > 0x7f ? 0x80 : 0));
    rest >>= 7;
  } while (rest > 0);
  return out;
}

const field = (text: string) =>
  Buffer.concat([Buffer.from([text.length >> 8, text.length & 0xff]), Buffer.from(text)]);

function packet(type: number, ...parts: Buffer[]): Buffer {
  const body = Buffer.concat(parts);
  return Buffer.concat([Buffer.from([type, ...lengthBytes(body.length)]), body]);
}

/** A meter that publishes as fast as it is acknowledged. Raw MQTT 3.1.1: a client library would be the bottleneck. */
async function startLoad(port: number, meterId: string): Promise<{ acknowledged(): number; socket: Socket }> {
  const socket = connect({ port, host: '127.0.0.1', noDelay: true });
  await once(socket, 'connect');
  const head = Buffer.concat([field('MQTT'), Buffer.from([4, 0xc2, 0, 0])]);
  const user = [field(meterId), field(meterId), field(brokerPassword(CHILD_SECRET, meterId))];
  socket.write(packet(0x10, head, ...user));
  await once(socket, 'data');
  const topic = field(`energy/meters/${meterId}`);
  let sequence = 0;
  let acknowledged = 0;
  let odd = 0;
  const send = (count: number): void => {
    const packets: Buffer[] = [];
    for (let n = 0; n < count; n++) {
      sequence += 1;
      const id = (sequence % 65_535) + 1;
      const payload = `{"meterId":"${meterId}","timestamp":"${new Date().toISOString()}","sequence":${sequence},"importWh":${sequence},"exportWh":0,"powerW":250,"pvW":0}`;
      packets.push(packet(0x32, topic, Buffer.from([id >> 8, id & 0xff]), Buffer.from(payload)));
    }
    socket.write(Buffer.concat(packets));
  };
  socket.on('data', (chunk) => {
    odd += chunk.length;
    const answers = Math.floor(odd / 4);
    odd -= 4 * answers;
    acknowledged += answers;
    send(answers);
  });
  socket.on('error', () => {});
  send(WINDOW);
  return { acknowledged: () => acknowledged, socket };
}

/** Baseline: sequential synced writes of one record each, as in a gateway without group commit. */
async function singleWritesPerSecond(dir: string): Promise<number> {
  const db = new Level<Uint8Array, Uint8Array>(dir, { keyEncoding: 'view', valueEncoding: 'view' });
  const value = new Uint8Array(55);
  const startedMs = performance.now();
  for (let n = 0; n < SINGLE_WRITES; n++) {
    await db.batch([{ type: 'put', key: Uint8Array.of(n >> 8, n & 0xff), value }], { sync: true });
  }
  const seconds = (performance.now() - startedMs) / 1000;
  await db.close();
  return SINGLE_WRITES / seconds;
}

/** `gateway`: the bundle of node/home/metering/testing/gateway-child.ts. */
export async function benchGateway(gateway: string): Promise<Benchmark> {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-bench-metering-'));
  const meters = namesOf(LOAD_METERS);
  const port = 20_000 + Math.floor(Math.random() * 20_000);
  const given = { dir: join(dir, 'readings'), meters, url: null, port, protocolVersion: 4 };
  const child = spawn(process.execPath, [gateway, JSON.stringify(given)], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  try {
    const lines = createInterface({ input: child.stdout! })[Symbol.asyncIterator]();
    if ((await lines.next()).value !== 'ready') throw new Error('the gateway did not start');
    const loads = await Promise.all(meters.map((meterId) => startLoad(port, meterId)));
    const sum = () => loads.reduce((total, load) => total + load.acknowledged(), 0);
    await delay(WARM_UP_MS);
    const from = { count: sum(), ms: performance.now() };
    await delay(MEASURE_MS);
    const perSecond = ((sum() - from.count) * 1000) / (performance.now() - from.ms);
    for (const { socket } of loads) socket.destroy();
    child.kill('SIGUSR2');
    const { counters } = JSON.parse((await lines.next()).value as string);
    if (counters.stored < sum()) throw new Error('a reading was acknowledged and not stored');
    const single = await singleWritesPerSecond(join(dir, 'single'));
    return {
      name: 'metering-throughput',
      value: Math.round(perSecond),
      unit: `readings/s stored and acknowledged, QoS 1, ${LOAD_METERS} meters`,
      yardstick: { name: 'synced writes of one reading each', value: Math.round(single), unit: 'readings/s' },
      ratio: round(perSecond / single),
    };
  } finally {
    child.kill('SIGKILL');
    rmSync(dir, { recursive: true, force: true });
  }
}

/** Starts a node's metering and RPC server in this process; `stop` stops both. */
async function startServer(dir: string, meters: readonly string[]) {
  const store = await openStore(dir, meters);
  const gateway = createGateway({
    store,
    meters: meters.map((meterId) => sourceOf({ meterId })),
    nowMs: Date.now,
    verify: () => false,
  });
  const broker = await startBroker({
    host: '127.0.0.1',
    port: 0,
    meters: gateway.meters,
    meterOf: gateway.meterOf,
    receive: gateway.receive,
    secret: CHILD_SECRET,
    log: silentLog,
  });
  const server = createRpcServer({
    host: '127.0.0.1',
    port: 0,
    tokenPath: join(dir, 'token'),
    readKeyPath: join(dir, 'read-key'),
    privateReads: 'none',
    handlers: {} as RpcHandlers,
    metrics: async () => '',
    health: () => ({ live: true, ready: true, checks: [] }),
    log: () => {},
  });
  const { url } = await server.start();
  gateway.onReading((reading) => server.emit('meter', describeMeterReading(reading)));
  return {
    store,
    broker,
    url,
    async stop() {
      await server.stop();
      await broker.close();
      await store.close();
    },
  };
}

export async function benchLatency(): Promise<Benchmark> {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-bench-metering-'));
  const meters = namesOf(LATENCY_METERS);
  const node = await startServer(dir, meters);
  const client = createRpcClient({ url: node.url });
  const publishers = await Promise.all(
    meters.map((meterId) =>
      createMeterPublisher({
        url: node.broker.url,
        meterId,
        password: brokerPassword(CHILD_SECRET, meterId),
        confirm: 'puback',
        nowMs: Date.now,
        log: silentLog,
      }),
    ),
  );
  try {
    const sent = new Map<string, number>();
    const latencies: number[] = [];
    await client.subscribe('meter', ({ data }) => {
      latencies.push(performance.now() - sent.get(`${data.meterId} ${data.sequence}`)!);
    });
    const total = (PER_SECOND * LATENCY_MS) / 1000;
    const startedMs = performance.now();
    for (let n = 0; n < total; n++) {
      const waitMs = startedMs + (n * 1000) / PER_SECOND - performance.now();
      if (waitMs > 0) await delay(waitMs);
      const publisher = publishers[n % publishers.length]!;
      const sequence = n + 1;
      sent.set(`${publisher.meterId} ${sequence}`, performance.now());
      publisher.publish({ sequence, atMs: Date.now(), importWh: n, exportWh: 0, powerW: 100 });
    }
    const limitMs = performance.now() + 10_000;
    while (latencies.length < total && performance.now() < limitMs) await delay(10);
    if (latencies.length !== total) throw new Error(`${total - latencies.length} readings did not arrive`);
    const p99 = nearestRankQuantile(latencies, 0.99);
    const syncP99 = nearestRankQuantile(node.store.syncMs(), 0.99);
    return compare({
      name: 'metering-latency',
      value: p99,
      unit: `ms from meter to RPC subscriber, p99 of ${total} at ${PER_SECOND}/s (median ${round(nearestRankQuantile(latencies, 0.5))}, longest ${round(Math.max(...latencies))})`,
      yardstick: { name: "p99 of the disk's syncs in this run + 30 ms", value: syncP99 + 30, unit: 'ms' },
    });
  } finally {
    for (const publisher of publishers) await publisher.close();
    client.close();
    await node.stop();
    rmSync(dir, { recursive: true, force: true });
  }
}
