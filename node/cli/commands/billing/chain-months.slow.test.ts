/**
 * Consecutive months of the winter chain, as two regulators bill them. On official data the flat owes 1.50 for November,
 * which spends 0.30 of the grant. In December it gets 29 kWh from the roof, 64 kWh from the grid and the other 0.20.
 */
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { unzipSync } from 'fflate';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { run } from '../../testing/served-chain.ts';
import { startWinterChain, writeNovemberFile } from './testing/winter-chain.ts';

const DECEMBER_TOTAL = 24.8;

let dir: string;
let nodes: Awaited<ReturnType<typeof startWinterChain>>;
beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'wattmesh-months-'));
  nodes = await startWinterChain(dir);
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2028-02-12T12:00Z') });
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
  for (const node of nodes) node.close();
  rmSync(dir, { recursive: true });
});

const at = (name: string) => join(dir, name);
const billing = (home: number, ...argv: string[]) => run('billing', ...argv, ...nodes[home]!.options);

async function succeed(home: number, ...argv: string[]) {
  const result = await billing(home, ...argv);
  expect(result.code, result.err).toBe(0);
  return result;
}

const json = async (...argv: string[]) => JSON.parse((await succeed(0, ...argv, '--json')).out);
const propose = (...argv: string[]) => succeed(0, 'reconcile', ...argv, '--book', '--out', at('next.tx'));

async function book(...argv: string[]): Promise<void> {
  await propose(...argv);
  await succeed(1, 'cosign', at('next.tx'), ...argv);
}

/** Returns the total of the flat's new invoice. */
async function close(month: string, ...more: string[]): Promise<number | undefined> {
  const { bills, alreadyClosed } = await json('close', '--month', month, '--estimate=chain', ...more);
  return alreadyClosed ? undefined : bills.find(({ name }) => name === 'Flat').total;
}

it('opens a month with the final fund, and deducts settled energy from its late reading', async () => {
  await book(...writeNovemberFile(dir));
  expect(await close('2027-11')).toBe(1.5);
  expect((await billing(0, 'close', '--month=2027-12', '--estimate=chain')).err).toContain('BILLING_PENDING');

  const { out, err } = await succeed(0, 'reconcile', '--month=2027-12');
  expect(out).toContain("change the fund's opening balance by -0.20");
  expect(err).toContain('billed without the 6.000 kWh of import');
  await book('--month=2027-12');
  expect(await close('2027-12')).toBe(DECEMBER_TOTAL);

  // 31 kWh from the roof and 62 from the grid; the grant is spent.
  expect(await close('2028-01')).toBe(24.8);
});

it('corrects both months when official data arrive after the late reading was billed', async () => {
  // Three estimates of 1 kWh are refunded in December, which has 0.40 of the grant left.
  expect([await close('2027-11'), await close('2027-12')]).toEqual([0.7, 25.8]);
  const file = writeNovemberFile(dir);
  expect((await billing(0, 'reconcile', ...file, '--book')).err).toMatch(
    /error: 2027-12 .* 6\.000 kWh.*--recalculate/s,
  );

  await book(...file, '--recalculate');
  expect([await close('2027-11', '--revise'), await close('2027-12', '--revise')]).toEqual([0.8, -1]);
});

it("carries a revision's change of the fund past closed months", async () => {
  await close('2027-11');
  await close('2027-12');

  // The flat imported nothing on the first day, and returns its 0.10.
  const [path, member] = writeNovemberFile(dir, 0);
  writeFileSync(
    path!,
    readFileSync(path!, 'utf8')
      .replace(/^.*-30 .*\n/gm, '')
      .replaceAll('-29', '-28'),
  );
  await book(path!, member!);
  expect(await close('2027-12', '--revise')).toBeUndefined();

  await book('--month=2028-01');
  expect(await close('2028-01')).toBe(24.7);
});

it('books a month only with the settlement before it', async () => {
  const file = writeNovemberFile(dir);
  const december = async (home: number) =>
    (await billing(home, 'reconcile', '--month=2027-12', '--book')).err;
  await propose(...file);
  expect(await december(0)).toMatch(/error: .*2027-11.*not on the chain/);

  await succeed(1, 'cosign', at('next.tx'), ...file);
  rmSync(at('home1/billing'), { recursive: true });
  expect(await december(1)).toContain('nothing was booked; copy billing/final/2027-11');

  cpSync(at('home0/billing/final/2027-11'), at('home1/billing/final/2027-11'), { recursive: true });
  await book('--month=2027-12');
});

it('uses a meter only for the days on which the member holds it', async () => {
  const community = JSON.parse(readFileSync(at('home0/community.json'), 'utf8'));
  Object.assign(community.members[1], {
    meter: 'M1000001',
    meterDates: [{ meter: 'M1000001', from: '2027-11-30' }],
  });
  writeFileSync(at('home0/community.json'), JSON.stringify(community));
  const [path] = writeNovemberFile(dir);
  writeFileSync(path!, `meter,${readFileSync(path!, 'utf8').replaceAll('2027', 'M1000001,2027')}`);

  expect((await json('reconcile', path!)).members.at(-1)).toMatchObject({
    comparedSteps: 1,
    import: { officialWh: 3000 },
  });
});

const sun = (hour) => [0.01, 0.04, 0.09, 0.13, 0.23, 0.23, 0.13, 0.09, 0.04, 0.01][hour - 7] ?? 0;
const use = (hour) => [0.1, 0.15][hour % 2];

function writeDays(member, heading, flow) {
  const rows = [28, 29, 30].flatMap((day) =>
    Array.from({ length: 24 }, (_, hour) => `${member},2027-11-${day} ${hour}:00,${flow(hour)}`),
  );
  writeFileSync(at(`${member}.csv`), [`meter,start,${heading} kWh`, ...rows].join('\n'));
  return at(`${member}.csv`);
}

it('bills no energy in both directions, if a booked meter is turned round', async () => {
  const roof = writeDays('p-0000', 'export', sun);
  await book(roof, writeDays('p-0001', 'export', use));
  const invoiced = await close('2027-11');

  const files = [roof, writeDays('p-0001', 'import', use)];
  for (const more of [[], ['--recalculate']]) {
    expect((await billing(0, 'reconcile', ...files, ...more, '--book')).err).toMatch(
      /error: .*import of p-0001 repeats the 9\.000 kWh that are booked as its export.*move billing\/final\/2027-11 away/s,
    );
  }

  // 3 kWh from the roof and 6 from the grid, less 0.30 of the grant.
  for (const home of [0, 1]) rmSync(at(`home${home}/billing/final/2027-11`), { recursive: true });
  await book(...files, '--month=2027-11', '--recalculate', '--supersede');
  expect(invoiced + (await close('2027-11', '--revise'))).toBeCloseTo(2.1);
});

it('bills no energy in both directions, if one booked phase is turned round', async () => {
  const phases = (hour) => [[0.06, 0.1][hour % 2], [0.04, 0.05][hour % 2]];
  const roof = writeDays('p-0000', 'export', sun);
  await book(roof, writeDays('p-0001', 'import L1 kWh,export L2', phases));
  const invoiced = await close('2027-11');

  // A prosumer's import alone, as it was or slightly corrected.
  for (const more of [0, 0.002]) {
    const file = writeDays('p-0001', 'import', (hour) => (phases(hour)[0] + more).toFixed(3));
    expect((await succeed(0, 'reconcile', roof, file, '--recalculate')).err).toContain('have no export');
  }

  // The second phase has 36 times 40 Wh and 36 times 50 Wh.
  const files = [roof, writeDays('p-0001', 'import L1 kWh,import L2', phases)];
  for (const more of [[], ['--recalculate']]) {
    expect((await billing(0, 'reconcile', ...files, ...more, '--book')).err).toMatch(
      /error: .*import of p-0001 repeats the 3\.240 kWh that are booked as its export/s,
    );
  }

  // 3 kWh from the roof and 6 from the grid, less 0.30 of the grant.
  for (const home of [0, 1]) rmSync(at(`home${home}/billing/final/2027-11`), { recursive: true });
  await book(...files, '--month=2027-11', '--recalculate', '--supersede');
  expect(invoiced + (await close('2027-11', '--revise'))).toBeCloseTo(2.1);
});

it('stops if a turned phase was booked together with true export', async () => {
  const roof = writeDays('p-0000', 'export', sun);
  const mixed = (hour) => [use(hour), (0.04 + sun(hour)).toFixed(3)];
  await book(roof, writeDays('p-0001', 'import kWh,export', mixed));

  // The export has 72 times 40 Wh of the phase, and 1 kWh a day of the sun.
  const turned = writeDays('p-0001', 'import', (hour) => (use(hour) + 0.04).toFixed(3));
  expect((await billing(0, 'reconcile', roof, turned, '--book')).err).toMatch(
    /error: .*import of p-0001 repeats some of the 5\.880 kWh that are booked as its export/s,
  );

  const both = (hour) => [(use(hour) + 0.04).toFixed(3), sun(hour)];
  await succeed(0, 'reconcile', roof, writeDays('p-0001', 'import kWh,export', both));
});

it('stops at a turned phase also if no import was booked, but not at a smaller import', async () => {
  // This chain's steps are days, so the days without sun stand for nights.
  function writeDecember(direction, flow) {
    const rows = Array.from({ length: 14 * 24 }, (_, hour) => {
      const start = new Date(Date.UTC(2027, 11, 1, hour)).toISOString().slice(0, 16);
      return `p-0001,${start},${flow(hour).toFixed(3)}`;
    });
    writeFileSync(at('december.csv'), [`meter,start,${direction} kWh`, ...rows].join('\n'));
    return at('december.csv');
  }
  await book(writeDecember('export', (hour) => 0.04 + (hour % 48 < 24 ? sun(hour % 24) : 0)));

  const turned = writeDecember('import', () => 0.04);
  expect((await billing(0, 'reconcile', turned, '--book')).err).toMatch(
    /error: .*import of p-0001 repeats some of the 20\.440 kWh that are booked as its export/s,
  );

  await succeed(
    0,
    'reconcile',
    writeDecember('import', () => 0.03),
  );
});

it("executes a month's blocks once, and again if the cache is damaged or of another branch", async () => {
  const calls = vi.spyOn(nodes[0]!.callers, 'call');
  const executions = () => calls.mock.calls.filter(([method]) => method === 'billing_getSteps').length;
  const first = await json('reconcile', '--month=2027-11');
  await close('2027-11');
  expect(executions()).toBe(1);

  const path = at(`home0/billing-cache/${readdirSync(at('home0/billing-cache'))[0]}`);
  const page = JSON.parse(gunzipSync(readFileSync(path)).toString());
  const foreign = gzipSync(JSON.stringify({ ...page, asOf: { ...page.asOf, hash: 'f'.repeat(64) } }));
  for (const content of [foreign, foreign.subarray(0, 50)]) {
    writeFileSync(path, content);
    expect(await json('reconcile', '--month=2027-11')).toEqual(first);
  }
  expect(executions()).toBe(3);
});

it('says whether it works from a node or from files', async () => {
  expect((await succeed(0, 'preview', '--month=2027-11')).out).toMatch(/^Working from the node at http/);

  vi.stubEnv('WATTMESH_RPC', nodes[0]!.options[1]!);
  const { out } = await run(
    'billing',
    'preview',
    '--month=2027-11',
    '--community',
    at('home0/community.json'),
  );
  expect(out).toMatch(/^Working from files.*WATTMESH_RPC/);
});

/** Writes a release's files, and books its settlements on the chain. */
async function restoreRelease(commit: string, ...proposals: string[]): Promise<void> {
  const files = unzipSync(readFileSync(new URL(`testing/winter-${commit}.zip`, import.meta.url)));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(at(name)), { recursive: true });
    writeFileSync(at(name), content);
  }
  for (const name of proposals)
    await nodes[1]!.callers.call('regulator_cosign', { transaction: readFileSync(at(name), 'utf8').trim() });
}

it.each(['dc9b9bf6', 'f353ec12'])(
  'keeps the roots, invoices and next number of the months of release %s',
  async (commit) => {
    await restoreRelease(commit, 'november.tx', 'december.tx');
    for (const month of ['2027-11', '2027-12']) {
      const { root } = JSON.parse(readFileSync(at(`home0/billing/final/${month}/p-0001.json`), 'utf8'));
      expect((await json('reconcile', '--month', month)).months).toMatchObject([{ root, calculation: 2 }]);
      expect(await close(month, '--revise')).toBeUndefined();
    }

    expect((await json('close', '--month=2028-01')).bills).toMatchObject([
      { number: '2028-00005', total: -6.2, amountDue: -12.8 },
      { number: '2028-00006', total: 24.8, amountDue: 51.1 },
    ]);
  },
);

const file = () => [at('january.csv'), '--member=p-0001'];

async function expectToBook(amounts: string[], ...more: string[]): Promise<string> {
  const { out, err } = await succeed(0, 'reconcile', ...file(), ...more);
  expect([...out.matchAll(/^p-\d+ .* (\S+)$/gm)].map(([, amount]) => amount)).toEqual(amounts);
  return err;
}

/**
 * The archive holds the flat's file, and that release's proposal and record. The file has 4 kWh for 10 January, empty
 * cells beside a still register for the 11th, and 3 kWh for the 12th. The extra kWh costs the flat 0.30. If the 11th is
 * zero, the flat gets back 0.20 + 2 x 0.30, and the roof sells its kWh for 0.10 instead of 0.20.
 */
describe('a file with empty cells that release 0.7.0 settled', () => {
  const STOP = /error: .*2028-01.*p-0001: import 94\.000 kWh, now 91\.000.*--month.*--recalculate.*fund/s;

  it('books nothing until both regulators recalculate', async () => {
    await restoreRelease('9e36450c', 'january.tx');
    cpSync(at('home0/billing/final'), at('home1/billing/final'), { recursive: true });
    expect((await billing(0, 'reconcile', ...file(), '--book')).err).toMatch(STOP);

    await expectToBook(['-0.10', '0.80'], '--recalculate');
    await propose(...file(), '--recalculate');
    expect((await billing(1, 'cosign', at('next.tx'), ...file())).err).toMatch(
      /error: .*2028-01.*if you agree, add --recalculate/s,
    );
    await succeed(1, 'cosign', at('next.tx'), ...file(), '--recalculate');
    expect(await expectToBook(['0.00', '0.00'])).not.toContain('calculation');
  });

  it("is left as it is beside the next month's file, with --month", async () => {
    await restoreRelease('9e36450c', 'january.tx');
    const rows = Array.from({ length: 24 }, (_, hour) => `2028-02-01 ${hour}:00,${hour === 18 ? 4 : 0}`);
    writeFileSync(at('february.csv'), ['start,import kWh', ...rows].join('\n'));
    const both = [at('february.csv'), ...file()];

    expect((await billing(0, 'reconcile', ...both, '--book')).err).toMatch(STOP);
    expect((await propose(...both, '--month=2028-02')).out).toMatch(/^p-0001 .* -0\.30$/m);
  });

  it('is not changed by a node without the record', async () => {
    await restoreRelease('9e36450c', 'january.tx');
    rmSync(at('home0/billing'), { recursive: true });
    expect((await billing(0, 'reconcile', ...file(), '--book')).err).toMatch(/error: .*copy billing\/final/s);
  });

  it('must be proposed again if it is still unsigned', async () => {
    await restoreRelease('9e36450c');
    expect((await billing(1, 'cosign', at('january.tx'), ...file())).err).toMatch(/error: .*propose again/s);
  });

  it('is not changed by a node without the record, even with files for the whole month', async () => {
    await restoreRelease('9e36450c', 'january.tx');
    rmSync(at('home0/billing'), { recursive: true });
    const writeMonth = (member, heading, kwh) => {
      const hours = Array.from({ length: 31 * 24 }, (_, hour) => new Date(Date.UTC(2027, 11, 31, 23 + hour)));
      const rows = hours.map((time, hour) => `${member},${time.toISOString()},${hour % 24 === 12 ? kwh : 0}`);
      writeFileSync(at(`${member}.csv`), [`meter,start,${heading} kWh`, ...rows].join('\n'));
      return at(`${member}.csv`);
    };
    const files = [writeMonth('p-0000', 'export', 1), writeMonth('p-0001', 'import', 3)];

    expect((await billing(0, 'reconcile', ...files, '--book')).err).toMatch(/error: .*--supersede/s);
    await propose(...files, '--supersede');
  });

  it('has zeros if the proposal was never signed', async () => {
    await restoreRelease('9e36450c');
    await expectToBook(['-0.10', '0.50']);
  });
});

/**
 * The same file, continued by a 13 January whose register stands until the end. Each reading gives another result: that
 * release took the 13th for zero, which is worth 0.80 to the flat. `gas.csv` has two tariffs and a column of gas.
 */
describe('a file with an outage that release 0.8.0 settled', () => {
  const NOTICE = /keeps calculation 3.*2 member\(s\) by up to 0\.80 EUR.*--recalculate/;

  it('keeps the zeros until a recalculation takes them back, as a node without the record does', async () => {
    await restoreRelease('f9e100e7', 'january.tx');
    expect(await expectToBook(['0.00', '0.00'])).toMatch(NOTICE);

    await expectToBook(['0.10', '-0.80'], '--recalculate');
    await book(...file(), '--recalculate', '--supersede');
    expect(await expectToBook(['0.00', '0.00'])).not.toContain('keeps calculation');
  });

  it('has a gap if the proposal was never signed', async () => {
    await restoreRelease('f9e100e7');
    await expectToBook(['-0.10', '0.50']);
  });

  it('is held to the checks of this release', async () => {
    await restoreRelease('f9e100e7', 'january.tx');
    const rows = Array.from({ length: 24 }, (_, hour) => `2028-01-20 ${hour}:00,${hour === 18 ? 300 : 0}`);
    writeFileSync(at('january.csv'), ['start,import kWh', ...rows].join('\n'));

    expect((await billing(0, 'reconcile', ...file(), '--book')).err).toMatch(/error: .*300\.0 kW.*--month/);
  });
});

describe('official files that cannot be right', () => {
  /** 10 to 12 January by the hour. The flat's own readings have 3 kWh a day. */
  function writeJanuary(headings: string, toCells: (hour: number) => string | number): void {
    const rows = Array.from({ length: 72 }, (_, hour) => {
      return `${new Date(Date.UTC(2028, 0, 9, 24 + hour)).toISOString()},${toCells(hour)}`;
    });
    writeFileSync(at('january.csv'), [`End,${headings}`, ...rows].join('\n'));
  }
  const use = (hour: number) => [100, 150, 110, 140][hour % 4];
  const tryBooking = (...more: string[]) =>
    billing(0, 'reconcile', ...file(), '--book', '--supersede', ...more);

  it('are not booked with more power than any home draws', async () => {
    writeJanuary('Import (kWh)', (hour) => (hour === 30 ? 300 : use(hour) / 1000));
    expect((await tryBooking()).err).toMatch(
      /error: the import of p-0001 reaches 300\.0 kW at 2028-01-11 06:00/,
    );
  });

  it('get the energy that their register counted', async () => {
    const sumUse = (end: number) =>
      Array.from({ length: end }, (_, hour) => use(hour)).reduce((a, b) => a + b, 0);
    const isLost = (hour: number) => hour >= 24 && hour < 48;
    writeJanuary(
      'Meter reading (kWh),Import (kWh)',
      (hour) =>
        `${5000 + sumUse(isLost(hour) ? 24 : hour + 1) / 1000},${isLost(hour) ? 0 : use(hour) / 1000}`,
    );

    // The register agrees with the chain, so nothing is corrected. The zeros would refund a day.
    await expectToBook(['0.00']);
    await expectToBook(['-0.10', '0.80'], '--no-check-totals');
  });

  it('are not booked with more energy than their register counted, until its factor is stated', async () => {
    let wh = 5_000_000;
    writeJanuary('Meter reading (kWh),Import (kWh)', (hour) => {
      wh += use(hour) / 5;
      return `${wh / 1000},${use(hour) / 1000}`;
    });

    expect((await tryBooking()).err).toMatch(/error: the import of p-0001 adds up to .*"registerFactor"/);
    expect((await tryBooking('--register-factor=0')).err).toContain('--register-factor is not a factor');
    await expectToBook(['0.00'], '--register-factor=5');
  });

  it('are not booked with an import that follows the sun, until its column is chosen', async () => {
    writeJanuary('Import (kWh)', (hour) => Math.max(0, 4.5 - Math.abs((hour % 24) - 11)) / 5);
    expect((await tryBooking()).err).toMatch(/error: the import of p-0001 is zero at night/);

    await book(...file(), '--supersede', '--import-column=Import (kWh)');
  });

  it('take an entry for one meter of a file, at each signer who names it', async () => {
    const rows = Array.from({ length: 72 }, (_, hour) => {
      const end = new Date(Date.UTC(2028, 0, 9, 24 + hour)).toISOString();
      return `p-0000,${end},${Math.max(0, 4.5 - Math.abs((hour % 24) - 11)) / 5}\np-0001,${end},${use(hour) / 1000}`;
    });
    writeFileSync(at('january.csv'), ['Meter,End,Import (kWh)', ...rows].join('\n'));
    const given = [at('january.csv'), '--supersede'];
    const { err } = await billing(0, 'reconcile', ...given, '--book');
    const entry = JSON.parse(/if it is fed in, append (\{.*?\}) to "meterChoices"/.exec(err)[1]);
    const save = (home) => {
      const path = at(`home${home}/community.json`);
      writeFileSync(
        path,
        JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), meterChoices: [entry] }),
      );
    };

    save(0);
    expect((await json('reconcile', ...given)).members).toMatchObject([
      { import: null, export: { officialWh: 3 * 4100 } },
      { import: { officialWh: 3 * 3000 }, export: null },
    ]);
    await propose(...given);
    expect((await billing(1, 'cosign', at('next.tx'), ...given)).code).not.toBe(0);

    save(1);
    await succeed(1, 'cosign', at('next.tx'), ...given);
  });

  it('leave the booked values of an empty direction in a recalculation, with a warning', async () => {
    const write = (feed) =>
      writeJanuary('Import (kWh),Export (kWh)', (hour) => `${use(hour) / 1000},${feed(hour)}`);
    const recalculate = () => succeed(0, 'reconcile', ...file(), '--supersede', '--recalculate');
    write((hour) => (hour % 24 === 12 ? 2.5 : 0));
    await book(...file(), '--supersede');
    expect((await recalculate()).err).not.toContain('stay');

    write(() => '');
    expect((await recalculate()).err).toMatch(/no export of p-0001, so the 7\.500 kWh .* stay/);

    write(() => 0);
    expect(await recalculate()).toMatchObject({
      out: expect.stringContaining('To approve'),
      err: expect.not.stringContaining('stay'),
    });
  });

  it('are not settled without the other books that their month was closed into', async () => {
    const books = ['--books', at('books')];
    const reconcile = (...more) => billing(0, 'reconcile', '--month=2028-01', '--book', ...more);
    await close('2027-11', ...books);
    await close('2027-12', ...books);
    writeJanuary('Import (kWh)', (hour) => use(hour) / 1000);
    await succeed(0, 'reconcile', ...file(), '--book', ...books);
    await close('2028-01', ...books);

    const stop = { code: 7, err: expect.stringContaining(`add --books ${at('books')}`) };
    expect(await reconcile()).toMatchObject(stop);
    expect(await reconcile('--recalculate')).toMatchObject(stop);

    // Earlier releases left no note of the books.
    rmSync(at('home0/billing/final/2028-01/books.json'));
    expect(await reconcile()).toMatchObject(stop);

    expect(readdirSync(at('home0/billing/final/2028-01'))).not.toContain('0001.json');
    expect((await reconcile(...books)).out).toContain('calculation 8');
  });

  it('keep a gap in which a register of whole kWh shows nothing, as earlier releases do', async () => {
    const flow = (hour: number) => (hour % 24 >= 10 && hour % 24 < 15 ? 0 : 2 * use(hour));
    let wh = 5_000_000;
    writeJanuary('Meter reading (kWh),Import (kWh)', (hour) => {
      wh += flow(hour);
      return `${Math.floor(wh / 1000)},${flow(hour) / 1000 || ''}`;
    });

    // Each day has a gap, so each keeps the flat's own reading.
    await expectToBook([]);
  });

  it('are not booked with a constant column, until an option says that it is energy', async () => {
    writeJanuary('Import (kWh)', () => 1);
    expect((await tryBooking()).err).toMatch(/error: the import of p-0001 is 1\.000 kWh in nearly every row/);

    await book(...file(), '--supersede', '--no-cumulative');
  });
});

it('says on an invoice whether a gap was estimated or read late, and that it was not shared', async () => {
  const readInvoice = (month: string, number: string) =>
    readFileSync(at(`home0/billing/${month}/${number}.html`), 'utf8');

  // November ends with two estimates of 1 kWh. The late reading has 12 kWh for those two days and two of December.
  expect((await succeed(0, 'close', '--month=2027-11', '--estimate=chain')).out).toContain(
    '2 step(s) estimated, not shared',
  );
  expect(readInvoice('2027-11', '2028-00002')).toMatch(
    /48 h and were estimated: 2\.000 kWh.*not shared.*Official meter data/,
  );

  expect((await succeed(0, 'close', '--month=2027-12', '--estimate=chain')).out).toContain(
    '2 step(s) read late, not shared',
  );
  const december = readInvoice('2027-12', '2028-00004');
  expect(december).toMatch(
    /For 48 h.*10\.000 kWh of that time were measured, but not shared.*Official meter data/,
  );
  expect(december).not.toContain('were estimated');
});

/**
 * The archive holds what that release wrote: November, settled by both regulators and closed; December, closed at 25.80
 * without official data and so without a record; and its proposal to settle `december.csv`.
 */
describe('months of release baa75c9b', () => {
  beforeEach(() => restoreRelease('baa75c9b', 'november.tx'));

  it('keep their roots and invoices', async () => {
    for (const month of ['2027-11', '2027-12']) {
      const { root } = JSON.parse(readFileSync(at(`home0/billing/final/${month}/p-0001.json`), 'utf8'));
      const { months, members } = await json('reconcile', '--month', month);
      expect(months).toMatchObject([{ root, calculation: 1 }]);
      expect(members.flatMap(({ corrections }) => corrections)).toEqual([]);
      expect(await close(month, '--revise')).toBeUndefined();
    }

    const january = await json('close', '--month=2028-01');
    expect(january.bills[1]).toMatchObject({ number: '2028-00006', total: 24.8, amountDue: 52.1 });
    // The grant of 0.50 has paid 0.70.
    expect((await json('reconcile', '--month=2028-01')).months).toMatchObject([
      { calculation: 8, fundCarriedNanoEur: '-200000000' },
    ]);
  });

  it("keep their invoices without the members' check files", async () => {
    rmSync(at('home0/billing/final/2027-12'), { recursive: true });
    expect(await close('2027-12', '--revise')).toBeUndefined();
  });

  it('are corrected once both regulators ask for it', async () => {
    cpSync(at('home0/billing/final'), at('home1/billing/final'), { recursive: true });
    expect((await succeed(0, 'reconcile', '--month=2027-11')).err).not.toContain('--recalculate');
    expect((await succeed(0, 'preview', '--month=2027-12')).err).toMatch(
      /1 member\(s\) by up to 1\.00 EUR.*--recalculate/,
    );

    await propose('--month=2027-12', '--recalculate');
    expect((await billing(1, 'cosign', at('next.tx'), '--month=2027-12')).err).toContain(
      'if you agree, add --recalculate',
    );
    await succeed(1, 'cosign', at('next.tx'), '--month=2027-12', '--recalculate');
    expect(await close('2027-12', '--revise')).toBe(-1);
  });

  it('take official data only with a recalculation, and no proposal of that release', async () => {
    const cosign = () => billing(1, 'cosign', at('december.tx'), at('december.csv'), '--member=p-0001');
    expect((await cosign()).err).toMatch(/follows calculation 1.*upgrade/s);

    cpSync(at('home0/billing/final'), at('home1/billing/final'), { recursive: true });
    expect((await cosign()).err).toMatch(/error: these files change the amounts of 2027-12/);

    // The extra kWh costs 0.30, and the recalculation refunds 1.00.
    await book(at('december.csv'), '--member=p-0001', '--recalculate');
    expect(await close('2027-12', '--revise')).toBe(-0.7);
  });

  it('keep no values in a recalculation that the files mark as invalid throughout', async () => {
    const given = [at('voided.csv'), '--month=2027-11', '--recalculate'];
    const expectStop = async (kwh: string) => {
      const rows = Array.from({ length: 48 }, (_, hour) => {
        const start = `2027-11-${29 + Math.floor(hour / 24)} ${hour % 24}:00`;
        return [`p-0000,${start},0,L1`, `p-0001,${start},${kwh},L3`];
      });
      writeFileSync(at('voided.csv'), ['meter,start,import kWh,status', ...rows.flat()].join('\n'));

      expect((await billing(0, 'reconcile', ...given, '--book')).err).toMatch(
        /error: every value in "p-0001 import kWh" of .*voided\.csv.*final\/2027-11.*--supersede/s,
      );
    };
    await expectStop('');
    await expectStop('0.125');

    // A recalculation without files copies the values into a new record.
    await succeed(0, 'reconcile', '--month=2027-11', '--recalculate', '--book');
    await expectStop('0.125');

    // The flat's own estimates count again: 0.70 instead of 1.50.
    for (const home of [0, 1])
      rmSync(at(`home${home}/billing/final/2027-11`), { recursive: true, force: true });
    await book(...given, '--supersede');
    expect(await close('2027-11', '--revise')).toBe(-0.8);
    await succeed(0, 'reconcile', ...given, '--book');
  });

  it('are not read once a newer release has settled them', async () => {
    const path = at('home0/billing/final/2027-11/0001.json');
    writeFileSync(path, readFileSync(path, 'utf8').replace('"version":1', '"version":3'));
    expect((await billing(0, 'reconcile', '--month=2027-11')).err).toMatch(
      /newer release.*upgrade wattmesh/s,
    );
  });
});
