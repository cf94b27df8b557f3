/** Meter, bank, price and community files, and the commands with which a script reads them. */
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { unzipSync } from 'fflate';
import JSON5 from 'json5';
import { writeSpringLane } from '../../../node/cli/commands/billing/testing/spring-lane.ts';
import { DAY_MS } from '../../../node/platform/util/time.ts';

/** Runs one release's command line. */
export type Program = (...argv: string[]) => Promise<{ code: number; out: string; err: string }>;

/** The amounts that a command gave, or null if it refused the file. */
export type FileAmounts = string | null;

export interface FileCase {
  readonly name: string;
  read(program: Program): Promise<FileAmounts>;
}

export const RECORDS = join(import.meta.dirname, 'files');
/** The files that the readers' tests write, each named by its digest. */
export const SAMPLES = join(RECORDS, 'samples.zip');
/** Later than every date in the files. */
export const NOW_MS = Date.parse('2028-01-17T10:00Z');

const ROOT = join(import.meta.dirname, '../../..');
const BANK_FIXTURES = 'node/outputs/billing/payments/testing';
const METER_FOLDERS = ['node/inputs/meter-exports/testing/fixtures', 'docs/examples/meters'];
const STUDIES = ['docs/examples/street.json5', 'scripts/bench/five-years.json5'];
const ZONE = 'Europe/Rome';

/** The spring lane's download of April that each file replaces, and the choices that it needs. */
const REPLACEMENTS: Record<string, [meter: string, choice?: object]> = {
  'd/flat-2026-04.csv': ['flat'],
  'roof-after-own-use.csv': ['roof'],
  'flat-importe.csv': ['flat'],
  'flat-rest-all-zero.csv': ['flat', { importColumn: 'Total (kWh)', residualColumn: 'Remaining (kWh)' }],
};

const digest = (content: string | Uint8Array): string =>
  createHash('sha256').update(content).digest('hex').slice(0, 10);

const listFiles = (folder: string, pattern = /^(?!expected\.|.*\.(?:md|xsd)$)/): string[] =>
  readdirSync(folder)
    .filter((name) => pattern.test(name))
    .sort()
    .map((name) => join(folder, name));

function write(path: string, content: string | Uint8Array): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  return path;
}

function writeCommunity(dir: string, timeZone: string, members: object[]): string {
  const tariff = { buyPerKwh: 0.3, feedInPerKwh: 0.06 };
  const billing = { model: 'own-suppliers', buyPerKwh: 0.2, sellPerKwh: 0.16 };
  const file = { name: 'Lane', timeZone, stepMinutes: 60, tariff, billing, members };
  return write(join(dir, 'community.json5'), JSON.stringify(file));
}

/** Defines a case that runs one command; `pick` selects the amounts from its JSON. */
// biome-ignore lint/suspicious/noExplicitAny: JSON of several releases
function defineCase(name: string, argv: string[], pick: (result: any) => unknown): FileCase {
  return {
    name,
    async read(program) {
      const { code, out } = await program(...argv, '--json');
      const amounts = code === 0 ? pick(JSON.parse(out)) : null;
      return amounts === null ? null : JSON.stringify(amounts).replaceAll('"', '');
    },
  };
}

function defineMeterCases(name: string, path: string, timeZone: string, dir: string): FileCase[] {
  const inspected = defineCase(
    `inspect ${name}`,
    ['inspect', 'profile', path, '--time-zone', timeZone],
    (read) => [
      read.importWh,
      read.exportWh,
      read.count,
      read.firstStart,
      read.meters.length,
      ...read.allocations.map(({ wh }: { wh: number }) => wh),
    ],
  );

  // Invoices read more strictly. A close reads the whole folder before it misses this member, and then prints nothing.
  const readings = dirname(write(join(dir, 'd', basename(path)), readFileSync(path)));
  const community = writeCommunity(dir, timeZone, [{ name: 'Absent', meter: 'absent' }]);
  const period = ['--month', '2026-04', '--from', '2026-04-30'];
  const billed: FileCase = {
    name: `bill ${name}`,
    async read(program) {
      const { err } = await program(
        'billing',
        'close',
        '--community',
        community,
        '--readings',
        readings,
        ...period,
      );
      return err.includes('are incomplete') ? 'accepted' : null;
    },
  };
  return [inspected, billed];
}

/** Returns a function that defines the case of a bank file. All of them are read into one set of books. */
function prepareBankCases(dir: string) {
  writeSpringLane(dir);
  const options = ['--community', writeCommunity(dir, 'Europe/Vienna', [{ name: 'Flat', meter: 'flat' }])];
  let closing: ReturnType<Program> | undefined;

  return (name: string, path: string): FileCase => {
    const argv = ['billing', 'pay', ...options, '--file', path, '--dry-run'];
    const paid = defineCase(`pay ${name}`, argv, ({ payments, unmatched, ignored }) =>
      [...payments, ...unmatched, ...ignored]
        .map(({ date, cents, amount }) => `${date} ${cents ?? amount}`)
        .sort(),
    );
    return {
      ...paid,
      async read(program) {
        closing ??= program(
          'billing',
          'close',
          ...options,
          '--readings',
          join(dir, 'd'),
          '--month',
          '2026-04',
        );
        const { code, err } = await closing;
        if (code !== 0) throw new Error(`the books for the bank files were not opened: ${err}`);
        return paid.read(program);
      },
    };
  };
}

function defineCommunityCase(name: string, path: string, dir: string, ...flags: string[]): FileCase {
  const argv = ['billing', 'preview', '--community', path, '--books', join(dir, 'books'), ...flags];
  return defineCase(`preview ${name}`, argv, ({ errors, bills }) =>
    errors.length > 0 ? null : bills.map(({ amountDue }: { amountDue: number }) => amountDue),
  );
}

/** Plans two days of a study, because its whole period takes seconds. */
function defineStudy(name: string, path: string, dir: string): FileCase {
  const locate = (key: string, value: unknown) =>
    key === 'file' && typeof value === 'string' ? resolve(dirname(path), value) : value;
  const { variants: _, ...file } = JSON5.parse(readFileSync(path, 'utf8'), locate);

  const isMeasured = file.members.some(({ load }: { load?: { file?: string } }) => load?.file);
  const from = file.period?.from ?? (isMeasured ? '2017-05-01' : '2025-05-01');
  const period = { from, to: new Date(Date.parse(from) + DAY_MS).toISOString().slice(0, 10) };
  const copy = write(join(dir, basename(path)), JSON.stringify({ ...file, period }));

  const argv = ['community', 'plan', copy, '--out', join(dir, 'plan')];
  return defineCase(`plan ${name}`, argv, ({ variants: [today] }) => [
    today.loadKwh,
    today.pvKwh,
    today.uncontrolledCost,
  ]);
}

function definePriceCase(name: string, path: string): FileCase {
  return defineCase(`inspect ${name}`, ['inspect', 'prices', path], (read) => [
    read.count,
    read.first,
    read.last,
    read.sumEurPerMwh,
  ]);
}

function defineReplacement(name: string, dir: string): FileCase {
  const [meter, choice] = REPLACEMENTS[name]!;
  const path = writeSpringLane(dir);
  write(join(dir, `d/${meter}-2026-04.csv`), readFileSync(join(dir, name)));

  const fileChoices = choice && [{ files: `${meter}-2026-04.csv`, ...choice }];
  write(path, JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), fileChoices }));
  return defineCommunityCase(
    `spring-lane/${name}`,
    path,
    dir,
    '--readings',
    join(dir, 'd'),
    '--month=2026-04',
  );
}

function readZones(folder: string): Record<string, { timeZone?: string } | undefined> {
  const [path] = listFiles(folder, /^expected\.json$/);
  return path === undefined ? {} : JSON.parse(readFileSync(path, 'utf8'));
}

function defineMeterFolder(
  folder: string,
  prefix: string,
  createDir: () => string,
  pattern?: RegExp,
): FileCase[] {
  const zones = readZones(folder);
  return listFiles(folder, pattern).flatMap((path) =>
    defineMeterCases(
      `${prefix}/${basename(path)}`,
      path,
      zones[basename(path)]?.timeZone ?? ZONE,
      createDir(),
    ),
  );
}

function createFolderNamer(parent: string): () => string {
  let count = 0;
  return () => join(parent, String(count++));
}

/** The files of this repository. `dir` must be empty. */
export function listOwnCases(dir: string): FileCase[] {
  for (const [name, bytes] of Object.entries(unzipSync(readFileSync(SAMPLES)))) write(join(dir, name), bytes);

  const createDir = createFolderNamer(dir);
  const spring = join(dir, 'spring-lane');
  const defineBankCase = prepareBankCases(spring);
  const bankFiles = [
    ...listFiles(join(ROOT, BANK_FIXTURES, 'statements')),
    ...listFiles(spring, /^bank-/),
    ...listFiles(join(dir, 'bank')),
  ];
  const lane = write(
    join(createDir(), 'c.json5'),
    readFileSync(join(ROOT, BANK_FIXTURES, 'community.json5')),
  );

  return [
    ...METER_FOLDERS.flatMap((folder) => defineMeterFolder(join(ROOT, folder), basename(folder), createDir)),
    ...defineMeterFolder(spring, 'spring-lane', createDir, /^(?:meter|flat|roof)-/),
    ...defineMeterFolder(join(dir, 'meter'), 'meter', createDir),
    ...bankFiles.map((path) => defineBankCase(`${basename(dirname(path))}/${basename(path)}`, path)),
    ...Object.keys(REPLACEMENTS).map((name) => defineReplacement(name, createDir())),
    ...STUDIES.map((name) => defineStudy(name, join(ROOT, name), createDir())),
    defineCommunityCase(
      'test-lane',
      lane,
      dirname(lane),
      '--readings',
      join(spring, 'd'),
      '--month=2026-04',
      '--estimate=zero',
    ),
  ];
}

function keepDigest({ name, read }: FileCase): FileCase {
  return {
    name,
    async read(program) {
      const outcome = await read(program);
      return outcome && `#${digest(outcome)}`;
    },
  };
}

/** The files in `WATTMESH_TEST_CASES`. Some belong to others, so only a digest of their amounts is kept. */
export function listOutsideCases(cases: string, dir: string): FileCase[] {
  const createDir = createFolderNamer(dir);
  const defineBankCase = prepareBankCases(createDir());
  const defineFolder = (folder: string, define: (name: string, path: string) => FileCase, pattern?: RegExp) =>
    listFiles(join(cases, folder), pattern).map((path) => define(`${folder}/${basename(path)}`, path));
  const communityFiles = /^(?!expected\.).*\.json$/;

  return [
    ...['public', 'profiles'].flatMap((folder) => defineMeterFolder(join(cases, folder), folder, createDir)),
    ...listFiles(join(cases, 'bank')).map((path) => defineBankCase(`outside/${basename(path)}`, path)),
    ...defineFolder('prices', definePriceCase),
    ...defineFolder(
      'invoices',
      (name, path) => defineCommunityCase(name, path, createDir(), '--month=2017-05'),
      communityFiles,
    ),
    ...['communities', 'studies'].flatMap((folder) =>
      defineFolder(folder, (name, path) => defineStudy(name, path, createDir()), communityFiles),
    ),
  ].map(keepDigest);
}
