/** Per-node JSON Lines logging with pino. */

import { type Logger, type LoggerOptions, pino } from 'pino';
import { openRotatingFile } from './rotating-file.ts';
import { mapStack } from './source-maps.ts';

export type { Logger };

/** Fields redacted from logs, at the top level and up to two levels deep. */
const SECRETS = ['keys', 'privateKey', 'token', 'seed', 'password', 'secret'].flatMap((name) => [
  name,
  `*.${name}`,
  `*.*.${name}`,
]);

/** Applies source maps to the stack of a fatal error and of its causes. */
const hooks: NonNullable<LoggerOptions['hooks']> = {
  logMethod(args, method, level) {
    const error = (args[0] as { err?: unknown } | undefined)?.err;
    if (level === this.levels.values.fatal && error instanceof Error) {
      const chain = new Set([error]);
      for (const link of chain) {
        link.stack &&= mapStack(link.stack);
        if (link.cause instanceof Error) chain.add(link.cause);
      }
    }
    method.apply(this, args);
  },
};

/** Writes to a file synchronously, so that the last lines before a crash are not lost. */
export function createLogger(options: {
  path: string;
  level: string;
  node: string;
  stderr?: boolean | undefined;
}): Logger {
  const file = openRotatingFile(options.path);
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
      hooks,
    },
    destination,
  );
}
