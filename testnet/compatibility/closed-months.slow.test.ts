/** Months that a release closed stay closed, and are revised to that release's results. See README.md. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { startWinterChain } from '../../node/cli/commands/billing/testing/winter-chain.ts';
import { run } from '../../node/cli/testing/served-chain.ts';
import { unpackArchive } from './testing/fixture.ts';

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
  const edit = (from, to) => writeFileSync(at('community.json5'), read('community.json5').replace(from, to));
  return { dir, at, read, edit, ...answers };
}

/** Starts both regulators' nodes, with the settlements that the release booked. */
async function restoreChain(dir, read) {
  const nodes = await startWinterChain(dir);
  onTestFinished(() => {
    for (const node of nodes) node.close();
  });

  for (const name of ['november.tx', 'december.tx', 'january.tx'])
    await nodes[1].callers.call('regulator_cosign', { transaction: read(name).trim() });
  return nodes;
}

async function runBilling(...argv) {
  const { code, out, err } = await run('billing', ...argv, '--json');
  expect(code, err).toBe(0);
  return JSON.parse(out);
}

const SHOP = ["name: 'Shop'", "name: 'Shop', connectionKw: 100"];
const MILL = ['"fileChoices": [', '"fileChoices": [{ files: "mill.csv", registerFactor: 40 },'];

it.each([
  ['0.9.0', 5, ['', '']],
  ['0.10.0', 5, SHOP],
  ['0.11.0', 6, MILL],
  ['0.12.0', 7, ['', '']],
  ['0.13.0', 8, ['', '']],
])('keeps a month from files of %s, and revises it as calculation %i', async (release, number, setting) => {
  const { at, read, edit, closed, revised } = restore(`${release}-from-files.zip`);
  const month = ['--month=2026-06', '--estimate=similar-days', '--community', at('community.json5')];
  const entry = read('billing/journal/000001/entry.json');
  expect(await runBilling('close', ...month)).toMatchObject({ alreadyClosed: true, bills: closed });

  edit(...setting);
  expect(await runBilling('close', ...month, '--revise')).toMatchObject({ alreadyClosed: true });

  edit('buyPerKwh: 0.25', 'buyPerKwh: 0.28');
  expect(await runBilling('close', ...month, '--revise', '--reprice')).toMatchObject({ bills: revised });
  expect(read('billing/journal/000001/entry.json')).toBe(entry);
  expect(JSON.parse(read('billing/journal/000002/entry.json'))).toMatchObject({
    entry: { calculation: number },
  });
});

it("names the setting that keeps Shop's hour of 60 kWh, which an estimate would replace", async () => {
  const { at, closed } = restore('0.10.0-from-files.zip');
  const month = ['--month=2026-06', '--estimate=similar-days', '--community', at('community.json5')];
  const { code, err } = await run('billing', 'close', ...month, '--revise');

  const billed = closed.find(({ name }) => name === 'Shop').importKwh.toFixed(3);
  expect(code).toBe(5);
  expect(err).toMatch(new RegExp(`"Shop": import ${billed} kWh, now .*"connectionKw".*--recalculate`, 's'));
});

it('closes the next month as 0.11.0 did, and asks only for the unit that it guessed', async () => {
  const { at, edit, next } = restore('0.11.0-from-files.zip');
  const close = ['close', '--month=2026-07', '--community', at('community.json5')];
  expect((await run('billing', ...close)).err).toMatch(/error: .*"Mill".*registerFactor/s);

  edit(...MILL);
  const { err } = await run('billing', ...close);
  expect(err).not.toContain('In which direction');

  const entry = /\{ "layout".*"UNIT" \}/.exec(err)[0].replace('UNIT', 'kWh');
  edit('"fileChoices": [', `"fileChoices": [${entry},`);
  const july = await runBilling(...close);
  expect(july.bills).toMatchObject(next);
});

it.each(['0.12.0', '0.13.0'])('closes the next month as %s did, with its saved answers', async (release) => {
  const { at, next } = restore(`${release}-from-files.zip`);
  const july = await runBilling('close', '--month=2026-07', '--community', at('community.json5'));

  expect(july.bills).toMatchObject(next);
});

it.each(['0.9.0', '0.10.0', '0.11.0', '0.12.0', '0.13.0'])(
  'keeps a month on a chain of %s, and revises it only with --recalculate',
  async (release) => {
    const { dir, at, read, months, closed, revision, revised } = restore(`${release}-on-chain.zip`);
    const [first, second] = await restoreChain(dir, read);

    const reconcile = (file, ...flags) =>
      runBilling('reconcile', at(file), '--member=p-0001', ...flags, ...first.options);
    const close = (...flags) =>
      runBilling('close', '--month=2028-01', '--estimate=chain', ...flags, ...first.options);

    expect(await reconcile('january.csv')).toMatchObject({ months });
    expect(await close()).toMatchObject({ alreadyClosed: true, bills: closed });
    expect(await close('--revise')).toMatchObject({ alreadyClosed: true, bills: [] });

    const longer = [at('january-longer.csv'), '--member=p-0001'];
    const cosign = ['cosign', at('revision.tx'), ...longer, ...second.options];
    for (const command of [['reconcile', ...longer, '--book', ...first.options], cosign])
      expect((await run('billing', ...command)).err).toMatch(
        /error: .*2028-01.*nothing was booked.*--recalculate/s,
      );

    // Today's regulator proposes the same bytes, and today's co-signer accepts that release's proposal.
    expect(await reconcile('january-longer.csv')).toMatchObject(revision);
    await reconcile('january-longer.csv', '--book', '--recalculate', '--out', at('today.tx'));
    expect(read('today.tx')).toBe(read('revision.tx'));
    await runBilling(...cosign, '--recalculate');

    expect(await close('--revise')).toMatchObject({ bills: revised });
  },
);

it.each(['0.11.0', '0.12.0', '0.13.0'])(
  'lets both regulators of %s book the next month without a new option',
  async (release) => {
    const { dir, at, read } = restore(`${release}-on-chain.zip`);
    const [first, second] = await restoreChain(dir, read);
    const rows = Array.from({ length: 24 }, (_, hour) => `2028-02-01 ${hour}:00,${hour === 18 ? 4 : 0}`);
    writeFileSync(at('february.csv'), ['start,import kWh', ...rows].join('\n'));

    const file = [at('february.csv'), '--member=p-0001'];
    await runBilling('reconcile', ...file, '--book', '--out', at('february.tx'), ...first.options);
    await runBilling('cosign', at('february.tx'), ...file, ...second.options);

    // One more kWh from the grid.
    const { members } = await runBilling('reconcile', '--month=2028-02', ...second.options);
    expect(members).toMatchObject([{ member: 'p-0001', bookedNanoEur: '-300000000' }]);
  },
);
