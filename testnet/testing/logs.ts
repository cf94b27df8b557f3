/** For tests only: keeps the logs of a network whose test failed. */
import { cpSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const KEPT_LOGS = fileURLToPath(new URL('../../test-logs', import.meta.url));

/** Copies every `.log` file below `dir` to `test-logs/NAME`, and says so. */
export function keepLogs(dir: string, name: string): void {
  const target = join(KEPT_LOGS, name, basename(dir));
  // LevelDB's journals, such as 000003.log, are data.
  const logs = readdirSync(dir, { recursive: true, encoding: 'utf8' }).filter((path) =>
    /^\D.*\.log$/.test(basename(path)),
  );

  for (const path of logs) cpSync(join(dir, path), join(target, path));
  if (logs.length > 0) process.stderr.write(`The nodes' logs are in ${target}\n`);
}
