/** Options and I/O ports of the meter simulator. */
import type { HomeMeter } from '../../../home/household/home/meter.ts';
import type { HomeFigures } from '../../../home/metering/home-link.ts';
import type { MeterFigures } from '../../../home/metering/publisher.ts';
import type { SimulatedMeter } from './homes.ts';
import type { HomeBroker } from './testnet.ts';

/** Destination of one meter's readings. */
export interface MeterPort {
  /** Never blocks. */
  publish(figures: MeterFigures): unknown;
  /** Publishes the home's device data; absent if not needed. */
  publishHome?(figures: HomeFigures): void;
  /** Whether it is connected to its broker; absent if it has none. */
  isUp?(): boolean;
  /** Number of readings in flight. */
  waiting(): number;
  /** Resolves when no reading is in flight; false on timeout. */
  settled(timeoutMs: number): Promise<boolean>;
  close(): Promise<void>;
}

/** I/O ports of the meter simulator, replaceable in tests. */
export interface SimulateMetersPorts {
  nowMs(): number;
  /** Rejects when the signal aborts. */
  sleep(ms: number, signal: AbortSignal): Promise<void>;
  connect(home: ConnectedHome): Promise<MeterPort>;
  /** Receives all meters, which may still be connecting. */
  onOpened?(meters: readonly MeterPort[]): void;
  note(text: string): void;
}

/** A home, with its own broker if it has one. */
export type ConnectedHome = Pick<SimulatedMeter, 'meterId'> & {
  readonly broker?: HomeBroker;
  /** Names the file of unsent readings, for a meter that publishes to several brokers; default: its id. */
  readonly spoolName?: string;
  /** Receives the battery bounds from the home's node. */
  readonly bound: HomeMeter['bound'];
  /** Receives the node's plan for cars and water heaters; absent: the home has none. */
  readonly follow?: HomeMeter['follow'] | undefined;
};

export interface SimulateMetersArguments {
  /** Broker URL, such as mqtt://127.0.0.1:1883. */
  broker: string;
  username?: string | undefined;
  /** Read from files, because command-line arguments are visible to all local users. */
  passwordFile?: string | undefined;
  secretFile?: string | undefined;
  confirm: 'puback' | 'stored';
  preset: string;
  config?: string | undefined;
  meters?: number | undefined;
  seed: string;
  /** Such as 2s. */
  interval: string;
  /** Simulated seconds per real second; 0: as fast as possible. */
  speed: number;
  /** Simulated instant of the first reading, ISO 8601; undefined: now. */
  from?: string | undefined;
  /** Simulated duration, such as 24h; undefined: until interrupted. */
  for?: string | undefined;
  /** Percentage of homes with a car. */
  cars: number;
  /** State folder, from which the meters resume after a restart. */
  state?: string | undefined;
  stdout: boolean;
  /** Testnet folder: simulates its homes, each on its own node's broker, following the chain's calendar. */
  testnet?: string | undefined;
  /** A node's data folder: simulates its home and publishes to `broker`, following the chain's calendar. */
  dataDir?: string | undefined;
  /** With `testnet`: stop after this many steps. */
  steps?: number | undefined;
  dieWithParent: boolean;
}

/** What applies where an option is not given. */
export const METER_DEFAULTS = {
  broker: 'mqtt://127.0.0.1:1883',
  confirm: 'puback',
  preset: 'demo',
  seed: '42',
  interval: '2s',
  speed: 1,
  cars: 0,
  stdout: false,
  dieWithParent: false,
} as const satisfies SimulateMetersArguments;
