/** Programs that were written for a release compile against today's declarations, and run. See README.md. */
import { execFile } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { strFromU8, unzipSync } from 'fflate';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { testnetVersions } from './testing/fixture.ts';

const ROOT = join(import.meta.dirname, '../..');
const PROGRAMS = join(import.meta.dirname, 'testing/programs');
const WITHOUT_PROGRAMS = ['0.1.0', '0.2.0', '0.3.0', 'protocol-6', 'protocol-7'];
/** What a guide's snippet takes from the text before it. */
const GUIDE_CONTEXT = `
  declare const client: import('wattmesh').Client;
  declare const startTestnet: typeof import('wattmesh/testnet').startTestnet;`;

const project = mkdtempSync(join(tmpdir(), 'wattmesh-programs-'));
const read = (...path) => readFileSync(join(...path), 'utf8');
const runNode = (...argv) => promisify(execFile)(process.execPath, argv, { cwd: project });

const releases = testnetVersions().filter((version) => !WITHOUT_PROGRAMS.includes(version));
const uses = readdirSync(PROGRAMS)
  .filter((name) => name.endsWith('.mts'))
  .map((name) => [name, read(PROGRAMS, name)]);

/** The name and text of each example file, and of each snippet in the guides. */
function listExamples(version) {
  return Object.entries(unzipSync(readFileSync(join(PROGRAMS, `${version}.zip`)))).flatMap(
    ([path, bytes]) => {
      const [name, text] = [`${version}-${basename(path)}`, strFromU8(bytes)];
      if (/\.(ts|mjs)$/.test(name)) return [[name, text]];

      return [...text.matchAll(/```([jt]s)\n(.*?)```/gs)].map(([, type, code], i) => [
        `${name}-${i}.m${type}`,
        code,
      ]);
    },
  );
}

/** Returns the compiler's messages. */
async function compile(files, options = {}) {
  const compilerOptions = {
    strict: true,
    exactOptionalPropertyTypes: options.strict ?? true,
    noEmit: true,
    skipLibCheck: true,
    target: 'es2022',
    lib: ['es2023', 'esnext.disposable'],
    module: 'nodenext',
    types: ['node'],
    ...options,
  };
  const config = JSON.stringify({ compilerOptions, files: files.map(([name]) => name) });
  for (const [name, text] of [...files, ['tsconfig.json', config]]) writeFileSync(join(project, name), text);

  return runNode(join(ROOT, 'node_modules/typescript/bin/tsc'), '--singleThreaded').then(
    ({ stdout }) => stdout,
    (error) => error.stdout || error.message,
  );
}

beforeAll(async () => {
  await runNode(join(ROOT, 'scripts/build.mjs'), '--library');

  writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
  mkdirSync(join(project, 'node_modules'));
  symlinkSync(ROOT, join(project, 'node_modules/wattmesh'), 'junction');
  for (const name of ['node_modules/@types', 'node_modules/vitest']) {
    symlinkSync(join(ROOT, name), join(project, name), 'junction');
  }
});
afterAll(() => rmSync(project, { recursive: true, force: true }));

it('has a typical use of every export', () => {
  const entries = ['node/library', 'testnet/kit'].map((folder) => read(ROOT, folder, 'index.ts')).join('\n');
  const listNames = (text, pattern) =>
    [...text.matchAll(pattern)].flatMap(([, list]) => list.match(/\w+(?=\s*(?:,|$))/g));

  const exported = [
    ...listNames(entries, /^export (?:type )?\{([^}]*)\}/gm),
    ...listNames(entries, /^export (?:async )?\w+ (\w+)/gm),
  ];
  const imported = uses.flatMap(([, text]) => listNames(text, /^import (?:type )?\{([^}]*)\}/gm));
  expect(new Set(imported)).toEqual(new Set(exported));
});

it('compiles the typical uses, once the lines of the upgrade note are changed as it says', async () => {
  const changes = [...read(ROOT, 'docs/guides/upgrades.md').matchAll(/^-(.+)\n\+(.+)$/gm)];
  const upgrade = (text) =>
    changes.reduce((result, [, before, after]) => result.replace(before, after), text);
  const files = uses.map(([name, text]) => [name, name === '0.4.0.mts' ? upgrade(text) : text]);

  for (const [, before] of changes) expect(read(PROGRAMS, '0.4.0.mts')).toContain(before);
  expect(await compile(files, { noUnusedLocals: true })).toBe('');
});

it("compiles each release's examples", async () => {
  const examples = releases.flatMap(listExamples);
  expect(examples.map(([name]) => name)).toEqual(
    expect.arrayContaining(['0.4.0-trade.test.ts', '0.4.0-library.md-0.mts', '0.5.0-controller-evening.mjs']),
  );

  const typed = examples.filter(([name]) => name.endsWith('ts'));
  // The kit's guide passes a timeout that only the types of Vitest and Jest allow.
  const untyped = examples
    .filter(([name]) => name.endsWith('js'))
    .map(([name, text]) => [name, text.replace("'node:test'", "'vitest'")]);

  expect(await compile([...typed, ['context.d.ts', GUIDE_CONTEXT]])).toBe('');
  expect(await compile(untyped, { allowJs: true, checkJs: true, strict: false })).toBe('');
});

it('runs a program for 0.4.0 that passes proxies and objects with toJSON to the kit', async () => {
  const program = `
    import { startTestnet } from 'wattmesh/testnet';

    const net = await startTestnet(new Proxy({ miners: 1, prosumers: 0, warmUpDays: 0 }, {}));
    try {
      await net.advance(new Proxy({ blocks: 1 }, {}));
      for (const params of [new Proxy({ id: 'p-0000' }, {}), { id: { toJSON: () => 'p-0000' } }]) {
        console.log((await net.node('n01').call('prosumer_get', params)).id);
      }
    } finally {
      await net.close();
    }`;
  writeFileSync(join(project, 'kit.mjs'), program);

  expect((await runNode('kit.mjs')).stdout).toBe('p-0000\np-0000\n');
});
