/** Compares a start with the previous one, so that a database which was lost in between is reported. */
import { writeLastStart } from '../../inputs/config/last-start.ts';
import { findMissingDatabases, listDatabases } from '../warnings/databases.ts';
import type { Assembly } from './assembly.ts';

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
  const missing = findMissingDatabases(folder, checkpoint);
  warnings.push(...missing);

  const url = await lifecycle.start().catch((error: unknown) => {
    // No warning has been shown, and the next start may find the empty database that this one created.
    for (const { code, message, remedy } of missing) {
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
