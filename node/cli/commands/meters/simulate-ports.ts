/** I/O for simulated meters: a clock, and a broker or stdout for their readings. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brokerPassword } from '../../../home/metering/credentials.ts';
import { writePayload } from '../../../home/metering/payload.ts';
import { METERS_CONNECTED_FILE } from '../../../inputs/community/folder.ts';
import type {
  ConnectedHome,
  MeterPort,
  SimulateMetersArguments,
  SimulateMetersPorts,
} from '../../../lab/simulation/meters/interface.ts';
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../../../platform/files/read-file.ts';
import { chainClock, sleepOnChain } from '../../../platform/time/clock.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { printLine, printNote } from '../../output.ts';

/** Throws USAGE. */
function lineIn(path: string, option: string): string {
  let line: string;
  try {
    line = readTextFile(path, MAX_BYTES.secret).trim();
  } catch (cause) {
    rethrowTooLarge(cause, 'USAGE');
    const { code } = cause as NodeJS.ErrnoException;
    throw usageError(`--${option} ${path} cannot be read (${code})`, 'specify a readable file');
  }
  if (line !== '') return line;
  throw usageError(`--${option} ${path} is empty`, 'write the value to the file as a single line');
}

/** Returns a lookup of each broker user's password, undefined if none is given. Throws USAGE. */
function passwordsOf({
  passwordFile,
  secretFile,
}: SimulateMetersArguments): (user: string) => string | undefined {
  if (secretFile === undefined) {
    const password = passwordFile === undefined ? undefined : lineIn(passwordFile, 'password-file');
    return () => password;
  }
  const secret = fromHex(lineIn(secretFile, 'secret-file'));
  if (secret !== null) return (user) => brokerPassword(secret, user);
  throw usageError(
    `--secret-file ${secretFile} is not valid hex`,
    "specify a file containing the node's broker secret",
  );
}

const NOTHING_WAITS = { waiting: () => 0, settled: async () => true, close: async () => {} };

/** Prints readings in their wire format, with a sequence number per meter. */
function createPrinter(meterId: string): MeterPort {
  let sequence = 0;
  return {
    ...NOTHING_WAITS,
    waiting: () => process.stdout.writableLength,
    publish({ temperatureCentiC, pvW, ...figures }) {
      const reading = { meterId, ...figures, sequence: sequence++, pvW: pvW ?? null };
      printLine(writePayload(reading, temperatureCentiC === undefined ? {} : { temperatureCentiC }));
    },
  };
}

/** Publishes readings to the broker, with one connection per meter. */
async function createSender(
  args: SimulateMetersArguments,
  passwordOf: (user: string) => string | undefined,
  home: ConnectedHome,
): Promise<MeterPort> {
  const { meterId, bound, follow } = home;
  const { createMeterPublisher } = await import('../../../home/metering/publisher.ts');
  const { username, state, confirm } = args;
  const { url, signer = null } = home.broker ?? { url: args.broker };
  const password = home.broker?.password ?? passwordOf(username ?? meterId);
  const publisher = await createMeterPublisher({
    url,
    meterId,
    confirm,
    ...(username === undefined ? {} : { username }),
    ...(password === undefined ? {} : { password }),
    signer,
    onBattery: bound,
    onCharging: follow,
    spoolFile: state === undefined ? null : join(state, `${home.spoolName ?? meterId}.spool`),
    nowMs: Date.now,
    log: {
      info: () => {},
      warn: (fields, message) => printNote(`${meterId}: ${message} ${JSON.stringify(fields)}`),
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

const CONNECTED_POLL_MS = 50;

/** Creates the file that a testnet's launcher waits for, once all meters are connected. */
function reportConnected({ testnet, state }: SimulateMetersArguments, meters: readonly MeterPort[]): void {
  if (testnet === undefined || state === undefined) return;
  const timer = setInterval(() => {
    if (meters.some((meter) => meter.isUp?.() === false)) return;
    clearInterval(timer);
    mkdirSync(state, { recursive: true });
    writeFileSync(join(state, METERS_CONNECTED_FILE), '');
  }, CONNECTED_POLL_MS).unref();
}

export function realPorts(args: SimulateMetersArguments): SimulateMetersPorts {
  const passwordOf = passwordsOf(args);
  return {
    nowMs: chainClock.wallMs,
    sleep: sleepOnChain,
    connect: async (home) =>
      args.stdout ? createPrinter(home.meterId) : createSender(args, passwordOf, home),
    onOpened: (meters) => reportConnected(args, meters),
    note: printNote,
  };
}
