/** Logs the fatal errors that the node's own logger cannot take. Nobody reads the stderr of a detached node. */
import { appendFileSync, existsSync, rmSync, statSync } from 'node:fs';
import { resolve, sep } from 'node:path';
import { levels, stdSerializers } from 'pino';
import { dataFolder } from '../../inputs/config/data-folder.ts';
import { isProcessAlive, readRunningFile } from '../../inputs/config/running-file.ts';
import { checkFolder } from '../../platform/files/folder-watch.ts';
import { markBug } from '../../platform/util/bugs.ts';
import type { WattmeshError } from '../../platform/util/errors.ts';

function appendLine(dataDir: string, error: unknown, msg: string): void {
  const { config, log } = dataFolder(dataDir);
  const line = {
    level: levels.values.fatal,
    time: Date.now(),
    ...markBug(error),
    err: stdSerializers.err(error as Error),
    msg,
  };

  try {
    // Opening a pipe that has no reader would block.
    const isFile = statSync(log, { throwIfNoEntry: false })?.isFile() ?? true;
    if (isFile && existsSync(config)) appendFileSync(log, `${JSON.stringify(line)}\n`);
  } catch (cause) {
    process.emitWarning(`cannot write to ${log}: ${(cause as Error).message}`);
  }
}

/** For an error that ends a start before the log is open. The log of a node that already runs is left alone. */
export function logEarlyFailure(dataDir: string, error: unknown): void {
  // A folder that never existed has no log, and checking it would report it as deleted.
  if (!existsSync(dataDir)) return;

  const running = readRunningFile(dataDir);
  const isSecond = running !== null && running.pid !== process.pid && isProcessAlive(running);
  if (!isSecond && checkFolder(dataDir) === null) appendLine(dataDir, error, 'the node cannot start');
}

/** After a loss, all other writes to the folder are refused. Unless only a database is gone, it may be another's. */
export function logLostDatabase(dataDir: string, error: WattmeshError): void {
  if (!String(error.details.path).startsWith(resolve(dataDir) + sep)) return;

  appendLine(dataDir, error, 'fatal node error');
  // Commands would otherwise take the node for a killed one, and not look for its error.
  if (readRunningFile(dataDir)?.pid === process.pid) rmSync(dataFolder(dataDir).running, { force: true });
}
