/** A member's node from its gateway to its warnings and tasks, on a virtual clock with a founded community's windows. */
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { createTestGenesis, createTestMarket, reading } from '../../../chain/market/testing/helpers.ts';
import { kindOf } from '../../../chain/protocol/codec.ts';
import type { TransactionBody } from '../../../chain/protocol/types.ts';
import { NodeConfig } from '../../../inputs/config/node-config.ts';
import { loadVerifier } from '../../../platform/crypto/ed25519.ts';
import { MINUTE_MS, QUARTER_MS } from '../../../platform/util/time.ts';
import type { NodeAccess, PendingWrites } from '../../access/node-access.ts';
import { chooseTasks } from '../../api/home/tasks.ts';
import { settledMeter } from '../../roles/metering/meter-anchor.ts';
import { startMetering } from '../../roles/metering/metering.ts';
import { createStepReader } from '../../roles/metering/step-reader.ts';
import { watchMeter } from '../../roles/metering/trading-pause.ts';
import { temporaryFolder } from '../../rpc/testing/server.ts';
import { startWarningMonitor } from '../monitor.ts';

/** The messages that a device sends at a minute. */
export type Device = (minute: number) => [topic: string, payload: unknown][];

const START_MS = Date.UTC(2027, 5, 28);
const TICK_MINUTES = 5;

const genesis = createTestGenesis({
  version: 7,
  members: 2,
  miners: 1,
  member: { connectionW: 11_000 },
  params: {
    calendarStartMs: START_MS,
    stepNominalMs: QUARTER_MS,
    stepMs: QUARTER_MS,
    firstStepDelayMs: 4 * QUARTER_MS,
    orderWindowMs: 4 * QUARTER_MS,
    readingWindowMs: QUARTER_MS,
    trueUpMs: 1344 * QUARTER_MS,
  },
});

function fail(error: unknown): never {
  throw error;
}

const log = { info() {}, warn() {}, error: fail };

interface World {
  readonly config: NodeConfig;
  readonly dataDir: string;
  readonly market: ReturnType<typeof createTestMarket>;
  minute: number;
  pool: TransactionBody[];
  pendingWrites: PendingWrites[];
}

/** The parts of a node that the warnings read, for one that is in sync. */
function imitateNode({ market, pendingWrites }: World, nowMs: () => number) {
  const tip = () => ({ height: 0, timestampMs: nowMs() });
  const chain = {
    ...{ tip, final: tip, bestHeader: tip, miners: () => genesis.miners, doubleSigned: () => new Map() },
    rules: { genesis },
    checkpoints: { awaited: () => null },
    execution: () => ({ state: market.state() }),
  };
  const status = () => ({ state: 'in-sync', cause: null, isBehind: false, targetHeight: 0, gap: null });

  return {
    core: { chain, sync: { status }, clockMs: nowMs },
    store: { raw: {}, waiting: () => null },
    network: { peers: () => [] },
    miner: null,
    listPendingWrites: () => pendingWrites,
    nowMs,
  };
}

async function startNode(world: World) {
  const { config, dataDir, market } = world;
  const nowMs = () => START_MS + world.minute * MINUTE_MS;
  const node = imitateNode(world, () => market.startMs(0) + world.minute * MINUTE_MS);
  const { meterKey } = market.state().member(0);

  const metering = (await startMetering({
    ...{ config, dataDir, nowMs, log, meterKey: null, speed: 1, version: '0.1.0' },
    keys: { peer: 'aa'.repeat(32), meter: null, account: null, oracle: null, regulator: null },
    readingsDir: join(dataDir, 'readings'),
    verifier: loadVerifier('node').verifier,
    clock: { nowMs, onMeterTime() {} },
  }))!;

  const submit = (body: TransactionBody) => void world.pool.push(body);
  const reader = createStepReader({
    ...{ genesis, metering, account: 0, firstStep: 0, submitReading: submit, record: submit, onError() {} },
    meterId: metering.meterId,
    core: node.core,
    settled: () => settledMeter(market.state(), 0),
  });

  const watch = watchMeter({ config, genesis, metering, meterKey, state: market.state });
  const shown = { findMeterFault: () => watch.findFault(0), readMeterCondition: watch.readCondition };
  const access = {
    ...node,
    ...shown,
    refusedBlocks: () => [],
    config,
    dataDir,
    metering,
    meterKey,
  } as unknown as NodeAccess;
  const monitor = await startWarningMonitor(access, log as never);

  async function stop(): Promise<void> {
    for (const part of [monitor, watch, reader]) part.stop();
    await reader.idle();
    await metering.stop();
  }

  return { metering, reader, access, monitor, stop };
}

function mineBlock(world: World): void {
  const { market, minute, pool } = world;
  const step = Math.floor((minute * MINUTE_MS) / QUARTER_MS);
  const isDue = (body: TransactionBody) => kindOf(body) !== 'reading' || body.step < step;

  const neighbour = reading(Math.max(0, step - 1), 1, 0);
  market.block(market.startMs(0) + minute * MINUTE_MS, [neighbour, ...pool.filter(isDue)]);
  world.pool = pool.filter((body) => !isDue(body));
}

/** `meter` and `household` are added to those settings of `node.json`. */
export async function openWatchedHome(meter: object, household: object = {}) {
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
    household: { seed: '1', ...household },
    metering: { port: 0, meters: [{ id: 'main', ...meter }] },
  });
  const dataDir = await temporaryFolder();
  const world: World = {
    config,
    dataDir,
    market: createTestMarket(genesis),
    minute: 0,
    pool: [],
    pendingWrites: [],
  };

  let node = await startNode(world);
  onTestFinished(() => node.stop());

  function look() {
    const { warnings, notices } = node.monitor.report();
    const shown = [...warnings, ...notices].filter(({ code }) =>
      /^(?:METER|READING|STORE|TRADING)_/.test(code),
    );
    return { reason: node.access.findMeterFault!(), shown, tasks: chooseTasks(shown, node.access) };
  }

  /** Each change of the page's tasks, with its minute. */
  const taskChanges: [tasks: string, minute: number][] = [];

  async function tick(device: Device): Promise<void> {
    for (const [topic, payload] of device(world.minute)) {
      await node.metering.gateway.receive({ topic, payload: Buffer.from(JSON.stringify(payload)) });
    }

    await node.reader.idle();
    node.reader.onTip();
    await node.reader.idle();
    mineBlock(world);

    const tasks = look().tasks.join();
    if (tasks !== (taskChanges.at(-1)?.[0] ?? '')) taskChanges.push([tasks, world.minute]);
  }

  return {
    dataDir,
    pendingWrites: world.pendingWrites,
    taskChanges,
    look,
    getMetering: () => node.metering,
    getMonitor: () => node.monitor,
    /** Runs through the given minute. */
    async run(untilMinute: number, device: Device) {
      for (; world.minute < untilMinute; world.minute += TICK_MINUTES) await tick(device);
      await tick(device);
      return look();
    },
    async restart() {
      await node.stop();
      node = await startNode(world);
      return look();
    },
  };
}
