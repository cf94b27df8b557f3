/** Today's commands give each file the amounts that an earlier release gave it. See README.md. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { run } from '../../node/cli/testing/served-chain.ts';
import { listOutsideCases, listOwnCases, NOW_MS, RECORDS } from './testing/file-cases.ts';
import { AMBIGUOUS_CASES, WRONG_RESULTS } from './testing/wrong-results.ts';

const outside = process.env.WATTMESH_TEST_CASES;
const releases = readdirSync(RECORDS)
  .filter((name) => name.endsWith('.json'))
  .map((name) => [name.replace('.json', ''), JSON.parse(readFileSync(join(RECORDS, name), 'utf8'))]);

/** Returns a line for each broken promise, and for each entry of `WRONG_RESULTS` that is no longer needed. */
async function compare(listCases) {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-files-'));
  vi.useFakeTimers({ toFake: ['Date'], now: NOW_MS });
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(dir, { recursive: true });
  });

  const faults = [];
  let accepted = 0;
  for (const { name, read } of listCases(dir)) {
    const today = await read(run);
    if (today !== null) accepted++;

    const agrees = releases.some(([, outcomes]) => outcomes[name] === today);
    if (agrees && AMBIGUOUS_CASES.includes(name)) continue;

    for (const [version, outcomes] of releases) {
      const isWrong = WRONG_RESULTS.some(
        (entry) => entry.releases.includes(version) && entry.cases.includes(name),
      );
      const then = outcomes[name];

      if (then === undefined) faults.push(`${name}: not recorded with ${version}`);
      else if (isWrong && then === today) faults.push(`${name}: repeats the wrong ${then} of ${version}`);
      else if (!isWrong && then !== null && then !== today)
        faults.push(`${name}: ${then} in ${version}, now ${today}`);
    }
  }
  return { faults, accepted };
}

it('reads the files of our tests as the releases did', async () => {
  expect(releases.map(([version]) => version)).toEqual(expect.arrayContaining(['0.3.0', '0.4.0', '0.5.0']));

  const { faults, accepted } = await compare(listOwnCases);
  expect(faults).toEqual([]);
  expect(accepted).toBeGreaterThan(400);
});

it.skipIf(!outside)('reads the files in WATTMESH_TEST_CASES as the releases did', async () => {
  const { faults, accepted } = await compare((dir) => listOutsideCases(outside, dir));
  expect(faults).toEqual([]);
  expect(accepted).toBeGreaterThan(200);
});
