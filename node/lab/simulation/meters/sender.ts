/** Sends the readings of simulated meters to their brokers. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { PublisherOptions } from '../../../home/metering/publisher.ts';
import { METERS_CONNECTED_FILE } from '../../../inputs/community/folder.ts';
import { createFolder } from '../../../platform/files/folder-watch.ts';
import type { ConnectedHome, MeterPort, SimulateMetersArguments } from './interface.ts';

/** JSON would drop an error's message. One of several addresses has only a code. */
function describeErrors(_key: string, value: unknown): unknown {
  return value instanceof Error ? value.message || (value as NodeJS.ErrnoException).code : value;
}

const CONNECTED_POLL_MS = 50;

interface SenderOptions extends Pick<PublisherOptions, 'maxRetryMs'> {
  /** For a home without a broker of its own. */
  findPassword?(user: string): string | undefined;
  note(text: string): void;
}

/** Publishes readings to the broker, with one connection per meter. */
export async function createSender(
  args: SimulateMetersArguments,
  home: ConnectedHome,
  { findPassword, note, maxRetryMs }: SenderOptions,
): Promise<MeterPort> {
  const { meterId, bound, follow } = home;
  const { createMeterPublisher } = await import('../../../home/metering/publisher.ts');
  const { username, state, confirm } = args;
  const { url, signer = null } = home.broker ?? { url: args.broker };
  const password = home.broker?.password ?? findPassword?.(username ?? meterId);

  const publisher = await createMeterPublisher({
    url,
    meterId,
    confirm,
    ...(username === undefined ? {} : { username }),
    ...(password === undefined ? {} : { password }),
    maxRetryMs,
    signer,
    onBattery: bound,
    onCharging: follow,
    spoolFile: state === undefined ? null : join(state, `${home.spoolName ?? meterId}.spool`),
    nowMs: Date.now,
    log: {
      info: () => {},
      warn: (fields, message) => note(`${meterId}: ${message} ${JSON.stringify(fields, describeErrors)}`),
    },
  });

  return {
    publish: (figures) => publisher.publish(figures),
    publishHome: (figures) => publisher.publishHome(figures),
    isUp: () => publisher.stats().isUp,
    waiting: () => publisher.stats().waiting,
    settled: (timeoutMs) => publisher.settled(timeoutMs),
    close: () => publisher.close(),
  };
}

/** Creates the file that a testnet's launcher waits for, once all meters are connected. */
export function reportConnected(
  { testnet, state }: SimulateMetersArguments,
  meters: readonly MeterPort[],
): void {
  if (testnet === undefined || state === undefined) return;

  const timer = setInterval(() => {
    if (meters.some((meter) => meter.isUp?.() === false)) return;
    clearInterval(timer);
    createFolder(state);
    writeFileSync(join(state, METERS_CONNECTED_FILE), '');
  }, CONNECTED_POLL_MS).unref();
}
