/** Help, suggestions and hints, checked against the commands that yargs itself lists. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import packageJson from '../../package.json' with { type: 'json' };
import { listCommands } from './command-help.ts';
import { createParser } from './parser.ts';
import { run } from './testing/served-chain.ts';

const ROOT = join(import.meta.dirname, '../..');

/** By the words after "wattmesh". */
const commands = new Map<string, { path: string[]; help: string; subcommands: string[] }>();

async function collectCommands(path: string[]): Promise<void> {
  const help = await (await createParser(path)).wrap(null).getHelp();
  const inner = listCommands(help);
  commands.set(path.join(' '), { path, help, subcommands: inner.map((words) => words.at(-1)!) });
  for (const words of inner) await collectCommands(words);
}

const listNamed = () => [...commands].filter(([name]) => name !== '');

beforeAll(async () => {
  await collectCommands([]);
  expect([...commands.keys()]).toContain('regulator key threshold');
});

describe('help', () => {
  it('is shown for every command', async () => {
    for (const [name, { path }] of listNamed()) {
      const { code, out } = await run('help', ...path);
      expect([code, out.split(/ [<[]|\n/)[0]]).toEqual([0, `wattmesh ${name}`]);
    }
  });

  it.each([
    ['help billing', 'billing --help'],
    ['billing help close', 'billing close --help'],
    ['--no-color help billing', 'billing --help'],
    ['help chain block 12 --json', 'chain block --help'],
    ['help help', '--help'],
    ['help version', '--help'],
  ])('answers "%s" like "%s"', async (line, same) => {
    expect(await run(...line.split(' '))).toEqual({ ...(await run(...same.split(' '))), code: 0 });
  });

  it('leads to invoices and to the version', async () => {
    expect((await run('--help')).out).toMatch(/wattmesh billing .*invoice/);
    expect(await run('version')).toEqual({ code: 0, out: `${packageJson.version}\n`, err: '' });
  });

  it('begins every description with a capital and ends it without a full stop', () => {
    const rows = [...commands.values()].flatMap(({ help }) => help.match(/^ {2}.*/gm)!);
    expect(rows.filter((row) => /^[a-z]|[^.]\.$/.test(row.trim().split(/ {2,}/)[1] ?? ''))).toEqual([]);
  });
});

describe('a mistaken command', () => {
  it('lists all subcommands when none is given', async () => {
    for (const [name, { path, subcommands }] of listNamed()) {
      // `peers` alone lists the peers.
      if (subcommands.length === 0 || name === 'peers') continue;

      const { code, err } = await run(...path);
      expect(code).toBe(2);
      expect(err).toContain(`expected a subcommand: ${subcommands.join(', ')} (USAGE)`);
      expect(err).toContain(`See: wattmesh ${name} --help`);
    }
  });

  it.each<[string, (word: string) => string]>([
    ['a missing letter', (word) => word[0] + word.slice(2)],
    ['a doubled letter', (word) => word[0] + word],
    ['swapped letters', (word) => `${word[1]}${word[0]}${word.slice(2)}`],
  ])('with %s in any word suggests the right command, and only real ones', async (_, misspell) => {
    for (const [name, { path }] of listNamed()) {
      for (const [i, word] of path.entries()) {
        const { code, err } = await run(...path.with(i, misspell(word)));
        const suggested = err.match(/(?<=: wattmesh )[^,\n]+/g) ?? [];

        expect(code, err).toBe(2);
        expect(suggested, err).toContain(name);
        expect(suggested.filter((one) => !commands.has(one))).toEqual([]);
      }
    }
  });

  it.each([
    ['shutdown', /"wattmesh testnet down", and a node with "wattmesh stop"/],
    ['invoice', /mean: wattmesh billing\n/],
    ['help invoices', /mean: wattmesh billing\n/],
    ['help biling clsoe', /mean: wattmesh billing close\n/],
    ['backup --help', /mean: wattmesh data backup\n/],
    ['threshold', /mean: wattmesh regulator key threshold\n/],
    ['sim run', /mean: wattmesh simulate run\n/],
    ['tesnet up', /unknown command "tesnet up"/],
    ['tesnet ps', /mean: wattmesh testnet status\n/],
    ['tesnet billing', /mean: wattmesh billing\n/],
    ['--no-color chain --timeout 3 blok', /mean: wattmesh chain block\n/],
    ['prosumer show p-0001', /"prosumer show".*\n.*mean: wattmesh chain show p-0001\n/],
    ['regulator miner add', /missing argument.*\nSee: wattmesh regulator miner add --help/],
    ['status now', /unknown argument: now.*\nSee: wattmesh status --help/],
  ])('"%s" gets a remedy', async (line, remedy) => {
    expect(await run(...line.split(' '))).toEqual({ code: 2, out: '', err: expect.stringMatching(remedy) });
  });
});

describe('hints and examples in the source', () => {
  /** Words after the program's name where a text speaks of the program itself. */
  const PROSE = /^(that |and |(node|guest|first)$)/;

  function isValid(line: string): boolean {
    const words = line.replace(/^help /, '').split(' ');
    const depth = [3, 2, 1, 0].find((count) => commands.has(words.slice(0, count).join(' ')))!;
    const { help, subcommands } = commands.get(words.slice(0, depth).join(' '))!;
    if (subcommands.length > 0) return !/^[a-z]/.test(words[depth] ?? '');

    const flags = line.match(/(?<= --(?:no-)?)(?!no-)[a-z][a-z\d-]*/g) ?? [];
    return flags.every((flag) => new RegExp(`--(no-)?${flag}[ ,]`).test(help));
  }

  it('name only commands and options that exist', () => {
    const files = ['node', 'testnet']
      .flatMap((top) => readdirSync(join(ROOT, top), { recursive: true }).map((name) => `${top}/${name}`))
      .filter((file) => /(?<!\.test)\.tsx?$/.test(file) && !/\btesting\b/.test(file));
    const hints = files.flatMap((file) => {
      const code = readFileSync(join(ROOT, file), 'utf8').replace(/^\s*(\/\/|\/?\*).*/gm, '');
      const lines = code.match(
        /(?<=(?<![\w/.-])(?:wattmesh|\$0) )[a-z](?:(?!wattmesh |\$0 )[^'"`\n;,:()|<\\])*/g,
      );
      return (lines ?? []).map((line) => ({
        file,
        line: line.replace(/\$\{.*?(\}|$)/g, ' VALUE').replace(/\.( .*)?$/, ''),
      }));
    });

    expect(hints.length).toBeGreaterThan(400);
    expect(hints.filter(({ line }) => !PROSE.test(line) && !isValid(line))).toEqual([]);
    expect(['invoice', 'billing clsoe', 'status --jsno'].filter(isValid)).toEqual([]);
  });
});
