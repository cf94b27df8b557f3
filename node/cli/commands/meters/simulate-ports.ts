/** I/O for simulated meters: a clock, and a broker or stdout for their readings. */
import { brokerPassword } from '../../../home/metering/credentials.ts';
import { writePayload } from '../../../home/metering/payload.ts';
import type {
  MeterPort,
  SimulateMetersArguments,
  SimulateMetersPorts,
} from '../../../lab/simulation/meters/interface.ts';
import { createSender, reportConnected } from '../../../lab/simulation/meters/sender.ts';
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../../../platform/files/read-file.ts';
import { chainClock, sleepOnChain } from '../../../platform/time/clock.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { printNote, printVerbatim } from '../../output.ts';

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
      printVerbatim(writePayload(reading, temperatureCentiC === undefined ? {} : { temperatureCentiC }));
    },
  };
}

export function realPorts(args: SimulateMetersArguments): SimulateMetersPorts {
  const findPassword = passwordsOf(args);
  return {
    nowMs: chainClock.wallMs,
    sleep: sleepOnChain,
    connect: async (home) =>
      args.stdout ? createPrinter(home.meterId) : createSender(args, home, { findPassword, note: printNote }),
    onOpened: (meters) => reportConnected(args, meters),
    note: printNote,
  };
}
