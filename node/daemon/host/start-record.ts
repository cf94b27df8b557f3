/** Compares a start with the previous one, so that a database which was lost in between is reported. */
import { writeLastStart } from '../../inputs/config/last-start.ts';
import { createLogger, type Logger } from '../../platform/log/logger.ts';
import type { StoreLog } from '../../platform/storage/level-open.ts';
import { addDamageWarning, findMissingAtStart, listDatabases } from '../warnings/databases.ts';
import type { Assembly } from './assembly.ts';

/** Opens the node's log. Every database gets it, and so reports through it what it finds to be lost. */
export function openNodeLog({
  folder,
  config,
  warnings,
}: Pick<Assembly, 'folder' | 'config' | 'warnings'>): Logger & StoreLog {
  const log = createLogger({ path: folder.log, ...config.log, node: config.name });
  return Object.assign(log, { onLoss: (dir: string) => addDamageWarning(warnings, folder, dir) });
}

/** Starts the node, and returns its RPC URL. A loss never refuses the start: moving a database away is also a remedy. */
export async function startAndRecord({
  folder,
  config,
  log,
  options,
  warnings,
  lifecycle,
}: Assembly): Promise<string> {
  const startedMs = Date.now();
  const { checkpoint } = config.chain;
  warnings.push(...findMissingAtStart(folder));

  const url = await lifecycle.start().catch((error: unknown) => {
    // No warning has been shown, and the next start may find the database that this one created or repaired.
    const lost = warnings.filter(({ code }) => code === 'DATABASE_MISSING');
    for (const { code, message, remedy } of lost) {
      log.warn({ code, remedy }, message);
      options.narrate?.(`warning: ${message} (${code})\n  ${remedy}`);
    }
    throw error;
  });

  try {
    writeLastStart(folder, { startedMs, databases: listDatabases(folder), checkpoint });
  } catch (err) {
    log.warn({ err }, 'cannot record this start, so a later loss of a database may not be reported');
  }
  return url;
}
