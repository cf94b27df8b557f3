/** Options and I/O ports of the meter simulator. */
import type { HomeMeter } from '../../household/home/meter.ts';
import type { HomeFigures } from '../../metering/mqtt/home-link.ts';
import type { MeterFigures } from '../../metering/mqtt/publisher.ts';
import type { SimulatedMeter } from './homes.ts';
import type { HomeBroker } from './testnet.ts';

/** Where the readings of one meter go. */
export interface MeterPort {
  /** Never waits. */
  publish(figures: MeterFigures): unknown;
  /** What the home's devices show besides; absent: nobody asks. */
  publishHome?(figures: HomeFigures): void;
  /** Readings on their way. */
  waiting(): number;
  /** Resolves when none is, false: not within the time. */
  settled(timeoutMs: number): Promise<boolean>;
  close(): Promise<void>;
}

/** The world of a simulation of meters, for tests. */
export interface SimulateMetersPorts {
  nowMs(): number;
  /** Rejects when the signal ends it. */
  sleep(ms: number, signal: AbortSignal): Promise<void>;
  connect(home: ConnectedHome): Promise<MeterPort>;
  note(text: string): void;
}

/** A home with its broker, where it has one of its own. */
export type ConnectedHome = Pick<SimulatedMeter, 'meterId'> & {
  readonly broker?: HomeBroker;
  /** Takes what the home's node tells its battery. */
  readonly bound: HomeMeter['bound'];
};

export interface SimulateMetersArguments {
  /** Of the broker, such as mqtt://127.0.0.1:1883. */
  broker: string;
  username: string | undefined;
  /** Files: an argument can be read by everybody on the computer. */
  passwordFile: string | undefined;
  secretFile: string | undefined;
  confirm: 'puback' | 'stored';
  preset: string;
  config: string | undefined;
  meters: number | undefined;
  seed: string;
  /** Such as 2s. */
  interval: string;
  /** Simulated seconds in one; 0: as fast as possible. */
  speed: number;
  /** Simulated instant of the first reading, ISO 8601; undefined: now. */
  from: string | undefined;
  /** Simulated time after which it ends, such as 24h; undefined: until it is interrupted. */
  for: string | undefined;
  /** Of a hundred homes. */
  cars: number;
  /** Folder that lets the meters go on where they were. */
  state: string | undefined;
  stdout: boolean;
  /** Folder of a testnet: its homes, each at the broker of its own node, by the calendar of its chain. */
  testnet: string | undefined;
  /** Data folder of a node: its own home, sent to `broker`, by the calendar of its chain. */
  dataDir: string | undefined;
  dieWithParent: boolean;
}
