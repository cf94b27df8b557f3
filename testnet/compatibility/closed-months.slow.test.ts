/** Months that a release closed stay closed, and are revised to that release's results. See README.md. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { startWinterChain } from '../../node/cli/commands/billing/testing/winter-chain.ts';
import { run } from '../../node/cli/testing/served-chain.ts';
import { unpackArchive } from './testing/fixture.ts';

const RELEASES = ['0.9.0', '0.10.0'];

/** Unpacks an archive on the day of its recorded revision. */
function restore(name) {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-closed-'));
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(dir, { recursive: true });
  });
  unpackArchive(readFileSync(join(import.meta.dirname, 'testing/closed', name)), dir);

  const at = (path) => join(dir, path);
  const read = (path) => readFileSync(at(path), 'utf8');
  const answers = JSON.parse(read('answers.json'));
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse(`${answers.revised[0].issueDate}T12:00Z`) });
  return { dir, at, read, ...answers };
}

async function runBilling(...argv) {
  const { code, out, err } = await run('billing', ...argv, '--json');
  expect(code, err).toBe(0);
  return JSON.parse(out);
}

it.each(RELEASES)('keeps a month from files of %s, and revises it by calculation 5', async (release) => {
  const { at, read, closed, revised } = restore(`${release}-from-files.zip`);
  const month = ['--month=2026-06', '--estimate=similar-days', '--community', at('community.json5')];
  const entry = read('billing/journal/000001/entry.json');

  expect(await runBilling('close', ...month)).toMatchObject({ alreadyClosed: true, bills: closed });
  expect(await runBilling('close', ...month, '--revise')).toMatchObject({ alreadyClosed: true });

  writeFileSync(at('community.json5'), read('community.json5').replace('buyPerKwh: 0.25', 'buyPerKwh: 0.28'));
  expect(await runBilling('close', ...month, '--revise', '--reprice')).toMatchObject({ bills: revised });
  expect(read('billing/journal/000001/entry.json')).toBe(entry);
  expect(read('billing/journal/000002/entry.json')).toMatch(/"calculation": ?5/);
});

it.each(RELEASES)(
  'keeps a month on a chain of %s, and co-signs and revises it by calculation 4',
  async (release) => {
    const { dir, at, read, months, closed, revision, revised } = restore(`${release}-on-chain.zip`);
    const [first, second] = await startWinterChain(dir);
    onTestFinished(() => {
      first.close();
      second.close();
    });
    for (const name of ['november.tx', 'december.tx', 'january.tx']) {
      await second.callers.call('regulator_cosign', { transaction: read(name).trim() });
    }

    const reconcile = (file, ...flags) =>
      runBilling('reconcile', at(file), '--member=p-0001', ...flags, ...first.options);
    const close = (...flags) =>
      runBilling('close', '--month=2028-01', '--estimate=chain', ...flags, ...first.options);

    expect(await reconcile('january.csv')).toMatchObject({ months });
    expect(await close()).toMatchObject({ alreadyClosed: true, bills: closed });
    expect(await close('--revise')).toMatchObject({ alreadyClosed: true, bills: [] });

    // Today's regulator proposes the same bytes, and today's co-signer accepts that release's proposal.
    expect(await reconcile('january-longer.csv')).toMatchObject(revision);
    await reconcile('january-longer.csv', '--book', '--out', at('today.tx'));
    expect(read('today.tx')).toBe(read('revision.tx'));
    await runBilling(
      'cosign',
      at('revision.tx'),
      at('january-longer.csv'),
      '--member=p-0001',
      ...second.options,
    );

    expect(await close('--revise')).toMatchObject({ bills: revised });
  },
);
