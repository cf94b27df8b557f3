/** Operator mistakes: each must get a clear error and change nothing. */
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { wattmesh } from '../../testing/daemon.ts';
import { filesIn, succeed } from './rehearsal.ts';

async function expectRefusal(error: RegExp, ...argv: string[]): Promise<void> {
  const { code, out, err } = await wattmesh(...argv);
  expect(code, out).toBeGreaterThan(0);
  expect(err).toMatch(error);
}

export async function buildFromWrongRequests(dir: string): Promise<void> {
  const wrong = (name: string) => join(dir, 'mistakes', name);
  const community = join(dir, 'community.json');
  const request = (name: string, terms: string) =>
    succeed(
      'genesis',
      'request',
      `--community=${terms}`,
      '--member=Home 9',
      `--data-dir=${wrong(name)}`,
      `--out=${wrong(`${name}.json`)}`,
    );
  mkdirSync(join(dir, 'mistakes'));
  cpSync(join(dir, 'home8'), wrong('copied-keys'), { recursive: true });
  await request('copied-keys', community);
  writeFileSync(
    wrong('draft.json'),
    readFileSync(community, 'utf8').replace('feedInPerKwh: 0.1', 'feedInPerKwh: 0.08'),
  );
  await request('other-terms', wrong('draft.json'));

  const before = filesIn(dir);
  const nine = Array.from({ length: 9 }, (_, n) => join(dir, `requests/home${n}.json`));
  const build = [
    'genesis',
    'build',
    `--community=${community}`,
    `--out=${join(dir, 'founding.json')}`,
    ...nine,
  ];
  await expectRefusal(/\b9\b.*FOUNDING_TOO_FEW/, ...build);
  await expectRefusal(/copied-keys\.json.*FOUNDING_DUPLICATE/, ...build, wrong('copied-keys.json'));
  await expectRefusal(/other-terms\.json.*feedInPerKwh.*FOUNDING_TERMS/, ...build, wrong('other-terms.json'));
  expect(filesIn(dir)).toEqual(before);
}

export async function closeTooEarly(dataDir: string): Promise<void> {
  await expectRefusal(
    /2027-10.*BILLING_NOT_FINAL/,
    'billing',
    'close',
    '--month=2027-10',
    `--data-dir=${dataDir}`,
  );
  expect(existsSync(join(dataDir, 'billing'))).toBe(false);
}

export async function closeAgain(dataDir: string): Promise<void> {
  const before = filesIn(join(dataDir, 'billing'));
  const community = `--community=${join(dataDir, 'community.json')}`;
  expect(await succeed('billing', 'close', '--month=2027-10', community, `--data-dir=${dataDir}`)).toContain(
    'already closed',
  );
  expect(filesIn(join(dataDir, 'billing'))).toEqual(before);
}

/** Repeats the second signature of the settlement, at the regulator who took no part. */
export async function signAgain(dir: string): Promise<void> {
  const files = ['october.tx', 'grid.csv'].map((name) => join(dir, name));
  await expectRefusal(/ADMIN_SEQUENCE/, 'billing', 'cosign', ...files, `--data-dir=${join(dir, 'home1')}`);
}

/** Repeats all payments, at the regulator who took no part. */
export async function payAgain(dir: string): Promise<void> {
  await expectRefusal(
    /already booked.*POSTING_DUPLICATE/,
    'billing',
    'pay',
    `--file=${join(dir, 'home0/billing/2027-10/invoices.csv')}`,
    `--data-dir=${join(dir, 'home1')}`,
    `--out=${join(dir, 'again.tx')}`,
  );
  expect(existsSync(join(dir, 'again.tx'))).toBe(false);
}
