/** Checks that the documentation matches the code. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { METHODS } from '../node/daemon/rpc/schema/methods.ts';
import { referencePages, stalePages } from './docs/main.ts';
import { isWrittenPage } from './docs/markdown.ts';

const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));
const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');

function* markdownIn(folder: string): Generator<string> {
  for (const entry of readdirSync(join(ROOT, folder), { withFileTypes: true })) {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory()) yield* markdownIn(path);
    else if (entry.name.endsWith('.md')) yield path;
  }
}
const documents = ['README.md', 'node/README.md', 'node/platform/p2p/README.md', ...markdownIn('docs')];
const written = documents.filter((path) => isWrittenPage(path, read(path)));

describe('the generated reference', () => {
  let pages: Map<string, string>;
  beforeAll(async () => {
    pages = await referencePages(ROOT);
  });

  it('is up to date (otherwise run node scripts/generate-docs.mjs)', async () => {
    expect(await stalePages(ROOT, pages)).toEqual([]);
  });

  it('lists error codes from every kind of source, and every command', () => {
    const errors = pages.get('docs/reference/errors.md')!;
    for (const code of [
      'TX_WINDOW_CLOSED', // a violation
      'BLOCK_STATE_ROOT', // a code composed from a table
      'GENESIS_FILE', // an error object
      'RPC_PORT_BUSY', // one of two alternatives
      'TRADE_NOT_FOUND', // a suffix
      'P2P_REQUEST_TIMEOUT', // a row of a table
      'STORE_NO_SPACE', // words instead of a message
      'RPC_BAD_RESPONSE', // compared first
      'USAGE',
    ]) {
      expect(errors, code).toContain(`\`${code}\``);
    }
    const cli = pages.get('docs/reference/cli.md')!;
    for (const command of ['init', 'chain verify', 'market order', 'export csv', 'testnet kill']) {
      expect(cli, command).toMatch(new RegExp(`^#+ wattmesh ${command}$`, 'm'));
    }
  });

  it('shows the fields of every RPC parameter, and a valid example of each decree', () => {
    const page = [...pages].flatMap(([path, text]) => (path.includes('/rpc') ? text : [])).join('');
    expect(page.match(/^\| `\w+` \| (any|object|object\[\]) \|.*|^ +\w+\??: any\b.*/gm)).toBeNull();

    const schema = METHODS.regulator_propose.params();
    const examples = page.match(/^\{"action":.*/gm)!.map((line) => schema.parse(JSON.parse(line)));
    expect(examples.map(({ action }) => action.kind)).toEqual(
      schema.shape.action.options.map(({ shape }) => shape.kind.value),
    );
  });

  it("shows the fields of each topic's events", () => {
    const fields = { newBlock: 'tradeCount', newStep: 'phase', reorg: 'forkHeight', meter: 'importWh' };

    for (const [topic, field] of Object.entries(fields)) {
      expect(pages.get('docs/reference/rpc.md')).toMatch(new RegExp(`### ${topic}\n[^#]* ${field}: `));
    }
  });

  it('names every environment variable that the program reads', () => {
    const sources = readdirSync(join(ROOT, 'node'), { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.ts') && !/\.test\.|testing/.test(path))
      .map((path) => read(`node/${path}`));
    const names = new Set(sources.join('').match(/(?<=env\.)WATTMESH_\w+/g));

    expect(names).toContain('WATTMESH_DATA_DIR');
    expect([...names].filter((name) => !pages.get('docs/reference/cli.md')!.includes(`\`${name}\``))).toEqual(
      [],
    );
  });

  it('has help with one column per character, as the bundles assume in place of string-width', () => {
    const wideOrInvisible = /[\p{M}\p{Cf}\u1100-\u11ff\u2300-\u{10ffff}]/gu;

    expect(pages.get('docs/reference/cli.md')!.match(wideOrInvisible)).toBeNull();
  });

  it('describes every setting', () => {
    const page = pages.get('docs/reference/config.md')!;
    const rows = page.split('\n').filter((line) => line.startsWith('| `'));
    expect(rows.length).toBeGreaterThan(50);
    expect(rows.filter((row) => row.split(' | ').at(-1)!.trim().length < 3)).toEqual([]);
  });
});

describe('the documents', () => {
  it('link to headings that exist', () => {
    const anchorsOf = (path: string) =>
      [...read(path).matchAll(/^#+ (.+)$/gm)].map(([, title]) =>
        title!
          .toLowerCase()
          .replace(/[^\w -]/g, '')
          .replaceAll(' ', '-'),
      );
    const broken = documents.flatMap((path) =>
      [...read(path).matchAll(/\]\(([\w./-]+\.md)?#([^)]+)\)/g)]
        .filter(([, file, anchor]) => !anchorsOf(file ? join(dirname(path), file) : path).includes(anchor!))
        .map(([link]) => `${path} ${link}`),
    );
    expect(broken).toEqual([]);
  });

  it('link to files that exist', () => {
    const broken = documents.flatMap((path) =>
      [...read(path).matchAll(/\]\((?!https?:|#)([^)#\s]+)/g)]
        .map((match) => match[1]!)
        .filter((target) => !existsSync(join(ROOT, dirname(path), target)))
        .map((target) => `${path} -> ${target}`),
    );
    expect(documents.length).toBeGreaterThan(15);
    expect(broken).toEqual([]);
  });

  it('name files and commands that exist', () => {
    const cli = read('docs/reference/cli.md');
    const scripts = Object.keys((JSON.parse(read('package.json')) as { scripts: object }).scripts);
    const wrong: string[] = [];
    for (const path of written) {
      const text = read(path);
      for (const [, words] of text.matchAll(/npx wattmesh ((?:[a-z]+ ?)+)/g)) {
        const [group, verb] = words!.trim().split(' ');
        // `peers` is also a command by itself.
        const isGroup = cli.includes(`#### wattmesh ${group} `) && words!.trim() !== 'peers';
        const command = isGroup ? `#### wattmesh ${group} ${verb}\n` : `### wattmesh ${group}\n`;
        if (!cli.includes(command)) wrong.push(`${path}: npx wattmesh ${words}`);
      }
      for (const [, name] of text.matchAll(/npm run (?:-s )?([a-z]+)/g)) {
        if (!scripts.includes(name!)) wrong.push(`${path}: npm run ${name}`);
      }
      for (const [, file] of text.matchAll(/`((?:node|testnet|scripts)\/[\w./-]+\.(?:ts|mjs|json))`/g)) {
        if (!existsSync(join(ROOT, file!))) wrong.push(`${path}: ${file}`);
      }
    }
    expect(wrong).toEqual([]);
  });

  it('use only options that the commands accept', () => {
    const cli = read('docs/reference/cli.md');
    const sections = new Map(
      [...cli.matchAll(/^#+ wattmesh (.+)\n\n```text\n([\s\S]*?)^```$/gm)].map(([, name, help]) => [
        name!,
        help!,
      ]),
    );
    const wrong: string[] = [];
    let checked = 0;
    for (const path of written) {
      const blocks = [...read(path).matchAll(/^```sh[^\n]*\n([\s\S]*?)^```$/gm)].map(([, block]) => block!);
      for (const line of blocks.join('').replaceAll('\\\n', '').split('\n')) {
        const words = /^(?:npx )?wattmesh (.*?)(?:\s#.*|[|&;>].*)?$/.exec(line)?.[1]?.split(/\s+/);
        if (words === undefined) continue;
        const help = [3, 2, 1].map((depth) => sections.get(words.slice(0, depth).join(' '))).find(Boolean);
        checked++;
        const options = words.filter((word) => word.startsWith('--')).map((word) => word.split('=')[0]!);
        const unknown = options.filter((option) => !new RegExp(`${option}\\b`).test(help ?? ''));
        if (help === undefined || unknown.length > 0) wrong.push(`${path}: ${line}`);
      }
    }
    expect(checked).toBeGreaterThan(50);
    expect(wrong).toEqual([]);
  });
});
