/** Per-node JSON Lines logging with pino. */

import { type Logger, levels, pino } from 'pino';
import { openRotatingFile } from './rotating-file.ts';
import { mapLocations } from './source-maps.ts';

export type { Logger };

/** Fields redacted from logs, at the top level and up to two levels deep. */
const SECRETS = ['keys', 'privateKey', 'token', 'seed', 'password', 'secret'].flatMap((name) => [
  name,
  `*.${name}`,
  `*.*.${name}`,
]);

/** Writes to a file synchronously, so that the last lines before a crash are not lost. */
export function createLogger(options: {
  path: string;
  level: string;
  node: string;
  stderr?: boolean | undefined;
}): Logger {
  const file = openRotatingFile(options.path, (msg, droppedLines) => {
    const line = { level: levels.values.warn, time: Date.now(), node: options.node, droppedLines, msg };
    return `${JSON.stringify(line)}\n`;
  });
  const destination = options.stderr
    ? pino.multistream([
        { level: 'trace', stream: file },
        { level: 'warn', stream: process.stderr },
      ])
    : file;

  return pino(
    {
      level: options.level,
      base: { node: options.node },
      redact: { paths: SECRETS, censor: '[secret]' },
      hooks: { streamWrite: mapLocations },
    },
    destination,
  );
}
