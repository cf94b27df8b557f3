/** The local register of member ids and names. It never reaches the chain. */
import { existsSync } from 'node:fs';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { csvText } from '../../../platform/files/csv-output.ts';
import { MAX_BYTES, readTextFile } from '../../../platform/files/read-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';

/** The register for `createFiles`, unless it is already there. Throws DATA_FILE if a different one is. */
export function registerFiles(path: string, members: readonly { name: string }[]) {
  const text = csvText(
    ['member', 'name'],
    members.map(({ name }, member) => [accountName(member), name]),
  );

  if (!existsSync(path)) return [{ path, text, mode: 0o600 }];
  if (readTextFile(path, MAX_BYTES.settings) === text) return [];
  throw new WattmeshError({
    code: 'DATA_FILE',
    message: `${path} already holds a different register`,
    remedy: 'move it away and repeat the command',
  });
}
