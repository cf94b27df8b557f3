import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { scratchFile } from '../../../../platform/files/testing/scratch.ts';
import { type CommunitySource, readCommunityFile } from '../read.ts';

/** Reads a community whose members are in this spreadsheet. */
export function readSheet(sheet: string | Uint8Array, timeZone = 'UTC'): CommunitySource {
  const { dir } = scratchFile();
  writeFileSync(join(dir, 'members'), sheet);
  writeFileSync(
    join(dir, 'c.json5'),
    `{name: "C", timeZone: "${timeZone}", tariff: {buyPerKwh: 0.3}, members: "members"}`,
  );
  return readCommunityFile(join(dir, 'c.json5'));
}
