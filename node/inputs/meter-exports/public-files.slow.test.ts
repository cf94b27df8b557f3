/** Genuine downloads belong to their owners, so they are in the folder `WATTMESH_TEST_CASES`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ProfileReader } from './reader.ts';
import { summarizeMeters } from './summary.ts';

const cases = process.env.WATTMESH_TEST_CASES;

/** `expected.json` counts the 401 filled cells of this file. In its 79 empty ones, the register stands still. */
const WITH_ZEROS = { 'stromnetz-graz.csv': { count: 480 } };

it.skipIf(!cases)('reads genuine downloads to their separately computed totals', () => {
  const expected = Object.entries(JSON.parse(readFileSync(join(cases, 'public/expected.json'), 'utf8')));
  expect(expected.length).toBeGreaterThan(0);

  for (const [name, { timeZone, refuse, ...result }] of expected) {
    const read = () => {
      const { meters } = new ProfileReader({ timeZone }).meters({ file: join(cases, 'public', name) });
      return { ...summarizeMeters(meters), meterCount: meters.length };
    };
    if (refuse) expect.soft(read, name).toThrow(new RegExp(`: .*${refuse}`));
    else expect.soft(read(), name).toMatchObject({ ...result, ...WITH_ZEROS[name] });
  }
});
