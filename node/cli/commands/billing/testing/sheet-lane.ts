/** The test lane with its members in a spreadsheet. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { testLane } from './test-lane.ts';

type Lane = ReturnType<typeof testLane>;

export const readSample = (name: string): Buffer => readFileSync(join(import.meta.dirname, 'sheets', name));

export function startSheetLane(content: string | Uint8Array, name = 'members.csv'): Lane {
  const lane = testLane();
  lane.write(name, content);
  lane.edit((file) => Object.assign(file, { members: name }));
  return lane;
}

export function readDocument({ at }: Lane, month: string, pattern: RegExp): string {
  const name = readdirSync(at(`billing/${month}`)).find((own) => pattern.test(own));
  return readFileSync(at(`billing/${month}/${name}`), 'utf8');
}
