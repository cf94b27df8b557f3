/** Assembles MQTT metering from the configuration: reading store, gateway and broker. */

import { resolve } from 'node:path';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { type Verifier, verifySignature } from '../../../chain/protocol/signing.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { Broker } from '../../../home/metering/broker.ts';
import type { ConnectionFailure } from '../../../home/metering/connection-errors.ts';
import { brokerPassword, brokerSecret } from '../../../home/metering/credentials.ts';
import { connectGateway, type External } from '../../../home/metering/external.ts';
import { createGateway, type Gateway } from '../../../home/metering/gateway.ts';
import { availabilityTopic } from '../../../home/metering/home-assistant.ts';
import type { BlockFigures } from '../../../home/metering/home-assistant-publisher.ts';
import type { BatteryBounds, ChargingPlan, HomeFigures } from '../../../home/metering/home-link.ts';
import type { MeterSource } from '../../../home/metering/meter-source.ts';
import type { MeteringLog } from '../../../home/metering/open-readings.ts';
import type { StoredReading } from '../../../home/metering/reading.ts';
import { openReadingStore, type ReadingStore } from '../../../home/metering/reading-store.ts';
import type { RefusedLogin } from '../../../home/metering/refused-logins.ts';
import { type BrokerTls, readBrokerTls } from '../../../home/metering/tls.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import type { MeterConfig, MeteringConfig } from '../../../inputs/config/metering-config.ts';
import type { NodeConfig, NodeKeys } from '../../../inputs/config/node-config.ts';
import { MAX_BYTES, readTextFile } from '../../../platform/files/read-file.ts';
import { markBug } from '../../../platform/util/bugs.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { DAY_MS } from '../../../platform/util/time.ts';
import type { Warning } from '../../rpc/schema/warnings.ts';
import { gatewayClock, type MeterClock } from '../clock/meter-clock.ts';
import { chooseClientId } from './client-id.ts';
import { createHomeReports, createSharedTopics, startOutputs } from './home-devices.ts';
import { type MeterNotes, openMeterNotes } from './meter-notes.ts';
import { createPauseMark, type PauseMark } from './pause-mark.ts';
import { openStepLogs, type StepLogs } from './step-log.ts';

export interface Metering {
  readonly store: ReadingStore;
  readonly gateway: Gateway;
  /** The member's own meter. */
  readonly meterId: string;
  /** The meter of the connection that all members share; absent: there is none. */
  readonly mainMeterId?: string | undefined;
  /** The URL that meters connect to; with an external broker, the URL that this node connects to. */
  readonly url: string;
  isConnected(): boolean;
  /** Why the external broker cannot be reached; null while it can, or before an attempt has failed. */
  connectionError(): ConnectionFailure | null;
  /** Devices that the embedded broker keeps refusing. */
  refusedLogins(): RefusedLogin[];
  /** Where a meter publishes in vain; absent with an external broker, which delivers only the expected topics. */
  readonly findUnusedTopic?: Broker['findUnusedTopic'];
  /** Whether the power of the member's meter has been found frozen. */
  readonly isPowerFrozen?: () => boolean;
  /** The community's calendar, UTC ms. */
  nowMs(): number;
  /** When this node began to listen, on the same calendar. */
  readonly startedMs: number;
  /** Why the home's newest report was rejected; null if it was accepted. */
  homeProblem(): string | null;
  /** The node's topics that another home has used lately. */
  sharedTopics(): string[];
  /** Why the home's battery is not steered; set by the member's meter. */
  batteryWarnings: () => Warning[];
  /** What the member's agent has learnt from. */
  readonly stepLogs: StepLogs;
  readonly pauseMark: PauseMark;
  /** Absent: a restart forgets them. */
  readonly notes?: MeterNotes;
  /** By meter: why its latest step got no reading. */
  readonly stepProblems: Map<string, WattmeshError>;
  /** Called once the chain knows the member. A joiner's default meter then also accepts the member's name. */
  admit(account: number, connectionW: number): void;
  /** The password of a meter at the embedded broker. */
  passwordOf(meterId: string): string;
  onReading(listener: (reading: StoredReading) => void): () => void;
  /** Subscribes to the home's reports of figures behind the meter; returns the unsubscribe function. */
  onHome(listener: (figures: HomeFigures) => void): () => void;
  /** Bounds for the battery of the member's home; null: none. */
  guideBattery(bounds: BatteryBounds | null): void;
  /** The plan for the home's cars and water heaters. */
  guideCharging(plan: ChargingPlan): void;
  /** Publishes the member's figures to Home Assistant, if a prefix is configured. */
  show(figures: BlockFigures): void;
  stop(): Promise<void>;
}

export interface MeteringOptions {
  config: NodeConfig;
  keys: NodeKeys;
  dataDir: string;
  /** Folder of the readings. */
  readingsDir: string;
  version: string;
  verifier: Verifier;
  /** Public key of the node's own meter; null: none. */
  meterKey: Uint8Array | null;
  /** The calendar of the community (`calendarNow`). */
  nowMs: () => number;
  /** The wall clock behind `nowMs`; default: the system's. */
  clock?: MeterClock;
  /** Calendar ms per wall-clock ms. */
  speed: number;
  log: MeteringLog;
}

const MAX_AHEAD_MS = 120_000;
const DELAYED_MS = 60_000;
/** Scales the spike filter of the feeder's meter and of a main meter: a large distribution transformer. */
const FEEDER_CONNECTION_W = 2_500_000;
const PRUNE_EVERY_MS = 600_000;

/** Converts wall-clock time to calendar time. On an accelerated testnet the calendar runs faster. */
export function calendarNow(genesis: Genesis, wallMs: number): number {
  const { params, timeMs } = genesis;
  const sinceMs = wallMs - timeMs - params.firstStepDelayMs;
  const instant = params.calendarStartMs + Math.floor((sinceMs * params.stepNominalMs) / params.stepMs);
  return Math.max(0, instant);
}

/** The secret from which the embedded broker's passwords are derived. */
export function meteringSecret(keys: Pick<NodeKeys, 'meter' | 'peer'>): Uint8Array {
  return brokerSecret(fromHex(keys.meter ?? keys.peer)!);
}

const PLAIN = {
  map: 'wattmesh',
  device: null,
  maxPowerW: null,
  importOffsetWh: 0,
  exportOffsetWh: 0,
} as const;

/**
 * The configured meters, or one default meter named after the member or else the node. The network operator's node also
 * reads the feeder meter, and a battery's node the main meter. Throws CONFIG_INVALID.
 */
export function meterSources(
  config: Pick<NodeConfig, 'name' | 'member' | 'roles'>,
  { meters, mainMeter }: Pick<MeteringConfig, 'meters' | 'mainMeter'>,
  ownKey: Uint8Array | null,
): MeterSource[] {
  const own = config.member === null ? config.name : accountName(config.member);
  const toSource = (
    { id, payload, key, ...rest }: MeterConfig,
    defaultKey: Uint8Array | null,
  ): MeterSource => ({
    ...rest,
    meterId: id,
    map: rest.mapping === null ? payload : ('custom' as const),
    hasOwnKey: key !== null,
    isFeeder: id === FEEDER_METER && config.roles.includes('network-operator'),
    meterKey: key === null ? defaultKey : fromHex(key),
  });

  const named = meters.map((meter) => toSource(meter, ownKey));
  const sources: MeterSource[] = named.length > 0 ? named : [{ ...PLAIN, meterId: own, meterKey: ownKey }];

  if (sources.some(({ meterId }) => meterId === mainMeter?.id)) {
    throw new WattmeshError({
      code: 'CONFIG_INVALID',
      message: `metering.mainMeter has the id of another meter, "${mainMeter?.id}"`,
      remedy: 'give it an id of its own, such as "building"',
    });
  }
  if (mainMeter) sources.push(toSource(mainMeter, null));

  const isFed = sources.some(({ meterId }) => meterId === FEEDER_METER);
  if (isFed || !config.roles.includes('network-operator')) return sources;
  return [...sources, { ...PLAIN, meterId: FEEDER_METER, meterKey: null, isFeeder: true }];
}

/** Throws METER_PASSWORD_FILE. */
export function readBrokerPassword(path: string): string {
  try {
    return readTextFile(path, MAX_BYTES.secret).trim();
  } catch (cause) {
    throw new WattmeshError({
      code: 'METER_PASSWORD_FILE',
      message: `cannot read the broker password from ${path}: ${(cause as Error).message}`,
      remedy: 'write the password into this file, or set metering.passwordFile to null',
      cause,
    });
  }
}

interface Transport {
  tls: BrokerTls;
  gateway: Gateway;
  onHome: (meterId: string, payload: Uint8Array) => void;
  onForeign: (topic: string) => void;
}

function connectExternalBroker(
  options: MeteringOptions,
  metering: MeteringConfig,
  { gateway, onHome, onForeign, tls }: Transport,
): Promise<External> {
  const { config, dataDir, log } = options;
  const { username, passwordFile } = metering;

  return connectGateway({
    url: metering.broker,
    ...chooseClientId({
      path: dataFolder(dataDir).mqttClientId,
      nodeName: config.name,
      secret: meteringSecret(options.keys),
      hasReadings: gateway.meters.some(({ meterId }) => gateway.store.latest(meterId) !== null),
    }),
    protocolVersion: metering.protocolVersion,
    ...(username === null ? {} : { username }),
    ...(passwordFile === null ? {} : { password: readBrokerPassword(resolve(dataDir, passwordFile)) }),
    tls,
    gateway,
    availabilityTopic: availabilityTopic(gateway.meters[0]!.meterId),
    onHome,
    onForeign,
    log,
  });
}

async function startEmbeddedBroker(
  options: MeteringOptions,
  metering: MeteringConfig,
  { gateway, onHome }: Transport,
): Promise<Broker> {
  // Imported lazily, so that a node with an external broker does not load it.
  const { startBroker } = await import('../../../home/metering/broker.ts');
  const { meters, meterOf, receive } = gateway;

  const broker = await startBroker({
    host: metering.host,
    port: metering.port,
    meters,
    meterOf,
    receive,
    onHome,
    secret: meteringSecret(options.keys),
    log: options.log,
  });

  broker.publish(availabilityTopic(meters[0]!.meterId), 'online', { retain: true });
  return broker;
}

async function openGateway(
  options: MeteringOptions,
  meters: readonly MeterSource[],
  notes: MeterNotes,
): Promise<Gateway> {
  const { nowMs, speed, log } = options;
  const ids = meters.map(({ meterId }) => meterId);
  const store = await openReadingStore({ dir: options.readingsDir, meters: ids, log });

  const gateway = createGateway({
    store,
    meters,
    nowMs,
    ...gatewayClock(options, store, ids),
    verify: (publicKey, message, signature) =>
      verifySignature(options.verifier, { publicKey, message, signature }),
    maxAheadMs: MAX_AHEAD_MS * speed,
    delayedMs: DELAYED_MS * speed,
    mismatches: {
      load: () => notes.read().mismatches ?? {},
      save: (mismatches) => notes.write({ mismatches }),
    },
  });

  gateway.setConnection(FEEDER_METER, FEEDER_CONNECTION_W);
  const mainMeter = options.config.metering?.mainMeter;
  if (mainMeter) gateway.setConnection(mainMeter.id, FEEDER_CONNECTION_W);
  return gateway;
}

async function pruneReadings({ store, meters }: Gateway, beforeMs: number): Promise<void> {
  for (const [index, { meterId, isFeeder = false }] of meters.entries()) {
    await store.prune(meterId, beforeMs, { isReported: isFeeder || index === 0 });
  }
}

/**
 * Starts receiving readings; null if metering is not configured. An unreachable external broker is retried until it
 * responds. Fails with METER_STORE_LOCKED, METER_STORE_FAILED, METER_BROKER_PORT, METER_PASSWORD_FILE.
 */
export async function startMetering(options: MeteringOptions): Promise<Metering | null> {
  const { config, nowMs, log } = options;
  const { metering } = config;
  if (metering === null) return null;

  const meters = meterSources(config, metering, options.meterKey);
  const ids = meters.map(({ meterId }) => meterId);
  const tls = readBrokerTls(metering, options.dataDir);
  const notes = openMeterNotes(dataFolder(options.dataDir).meterNotes, log);
  const gateway = await openGateway(options, meters, notes);
  const { store } = gateway;

  const ownNames = new Set([ids[0]!]);
  const shared = createSharedTopics(options);
  const homes = createHomeReports(ownNames, options, shared.add);
  let transport: Broker | External;
  try {
    const given = { gateway, tls, onHome: homes.take, onForeign: shared.add };
    transport =
      metering.broker === 'embedded'
        ? await startEmbeddedBroker(options, metering, given)
        : await connectExternalBroker(options, metering, given);
  } catch (error) {
    await store.close();
    throw error;
  }

  const timer = setInterval(() => {
    pruneReadings(gateway, nowMs() - metering.keepDays * DAY_MS).catch((err: unknown) =>
      log.warn(markBug(err), 'cannot prune old readings'),
    );
  }, PRUNE_EVERY_MS);
  timer.unref();

  const secret = meteringSecret(options.keys);
  const readPowerW = () => gateway.readPowerW(ids[0]!);
  const outputs = startOutputs(options, ownNames, { publish: transport.publish, readPowerW });
  log.info({ url: transport.url, meters: ids }, 'metering started');

  return {
    store,
    gateway,
    meterId: ids[0]!,
    mainMeterId: metering.mainMeter?.id,
    url: transport.url,
    isConnected: () => ('isUp' in transport ? transport.isUp() : true),
    connectionError: () => ('lastError' in transport ? transport.lastError() : null),
    refusedLogins: () => ('refusedLogins' in transport ? transport.refusedLogins() : []),
    ...('findUnusedTopic' in transport && { findUnusedTopic: transport.findUnusedTopic }),
    isPowerFrozen: () => gateway.findFrozenW(ids[0]!) !== null,
    passwordOf: (meterId) => brokerPassword(secret, meterId),
    onReading: gateway.onReading,
    onHome: homes.listen,
    homeProblem: homes.problem,
    sharedTopics: shared.list,
    batteryWarnings: () => [],
    stepLogs: openStepLogs(dataFolder(options.dataDir), log),
    pauseMark: createPauseMark(dataFolder(options.dataDir).meterGap, log),
    notes,
    nowMs,
    startedMs: nowMs(),
    stepProblems: new Map(),
    admit(account, connectionW) {
      gateway.setConnection(ids[0]!, connectionW);

      const name = accountName(account);
      if (metering.meters.length > 0 || ownNames.has(name)) return;
      ownNames.add(name);
      gateway.addAlias(meters[0]!, name);
      if ('addAlias' in transport) transport.addAlias(name);
    },
    ...outputs,
    async stop() {
      outputs.stop();
      clearInterval(timer);
      await transport.close();
      await store.close();
    },
  };
}

/** The feeder meter's id, also used in its topic and as its broker user name. */
export const FEEDER_METER = 'feeder';
