/** Enforces the architecture: import rules, purity rules and size limits. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';

const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));

/**
 * Folder -> folders it may import besides `util` and `protocol`; `*` is any. A folder imports only rows above its own,
 * so the graph is acyclic. docs/architecture.md has the same table.
 */
const MAY_IMPORT: Record<string, string> = {
  util: '',
  protocol: '',
  market: '',
  accounting: 'market',
  consensus: 'market',
  core: 'consensus market',
  forecast: '',
  household: '',
  agent: 'forecast household market',
  analytics: 'accounting household market',
  time: '',
  tariffs: 'forecast market time',
  files: '',
  tables: 'files time',
  'meter-exports': 'tables time',
  charts: '',
  crypto: '',
  storage: 'files time',
  p2p: 'crypto time',
  miner: 'time',
  metering: 'files storage time',
  feeds: 'files tables time',
  rpc: 'accounting files tariffs',
  metrics: '',
  log: '',
  config: 'files time',
  feeder: 'config files tables',
  community: 'config crypto feeder feeds files forecast household market meter-exports tables tariffs time',
  store: 'config consensus core crypto files log market p2p rpc storage time',
  roles:
    'accounting agent analytics config consensus core crypto feeds files forecast household log market metering p2p rpc store tariffs time',
  access: 'agent config core market miner p2p roles rpc store tariffs time',
  setup: 'community config consensus core crypto files market metering p2p roles rpc store tariffs time',
  warnings: 'access config consensus core files log market metering p2p roles rpc storage store tariffs time',
  'testnet-support': 'analytics community config core files log market p2p roles rpc time',
  api: 'access accounting agent analytics community config consensus core market metering p2p roles rpc setup store tariffs testnet-support time warnings',
  host: 'access api community config core crypto files log market metrics miner p2p roles rpc setup storage store testnet-support time warnings',
  proofs: 'consensus crypto market rpc',
  reports:
    'accounting agent analytics charts community consensus crypto files market proofs rpc tariffs time',
  billing: 'accounting community feeds files market meter-exports reports rpc tables tariffs time',
  simulation:
    'access agent analytics api community config consensus core crypto feeds files forecast host household market metering miner p2p reports roles rpc storage store time',
  studies:
    'accounting agent analytics charts community config consensus crypto feeder feeds files forecast household market p2p reports roles simulation tables tariffs time',
  library: 'agent community consensus feeds market proofs roles rpc studies',
  dashboard: 'accounting billing charts consensus market rpc',
  'testnet/setup': 'community config feeds files p2p setup',
  'testnet/launcher':
    'community config feeds files market p2p reports rpc setup storage store testnet-support testnet/setup time',
  'testnet/checks':
    'accounting community config feeds household market reports rpc simulation testnet/setup time',
  'testnet/network':
    'community config files market p2p reports rpc testnet-support testnet/checks testnet/launcher',
  'testnet/run':
    'analytics community config crypto files market reports rpc studies testnet-support testnet/checks testnet/launcher testnet/network testnet/setup',
  'testnet/kit':
    'community config feeds files library market reports roles rpc testnet-support testnet/checks testnet/launcher testnet/network testnet/run testnet/setup',
  'testnet/byzantine': 'consensus crypto market p2p rpc testnet/setup',
  'testnet/chaos':
    'community config files market reports rpc store testnet-support testnet/byzantine testnet/checks testnet/kit testnet/launcher testnet/network testnet/setup',
  'testnet/deploy': '',
  'testnet/compatibility': '',
  'testnet/e2e': '',
  'testnet/operations': '',
  cli: '*',
};
const FOLDERS = Object.keys(MAY_IMPORT);
/** Every other folder lies in a group, such as `node/chain/`. */
const UNGROUPED = ['cli', 'library'];
const PURE = 'util protocol market accounting consensus core forecast household agent analytics'.split(' ');
const DAEMON_ENTRIES = [
  'node/daemon/host/daemon.ts',
  'node/platform/miner/worker.ts',
  'node/daemon/roles/member/price-worker.ts',
  'node/daemon/roles/member/strategy-worker.ts',
];
/** Files outside a folder's rule, with the reason. */
const EXEMPT_FROM_PURITY = new Set([
  // Polyfills for old runtimes; the first import of every entry point.
  'node/platform/util/polyfill.ts',
]);
/** Blank lines do not count. */
const MAX_FILE_LINES = 400;

function* walk(folder: string): Generator<string> {
  for (const name of readdirSync(folder)) {
    // Third-party packages that the client test installs locally.
    if (name === 'node_modules') continue;
    const path = join(folder, name);
    if (statSync(path).isDirectory()) yield* walk(path);
    else if (name.endsWith('.ts') || name.endsWith('.tsx') || name.endsWith('.mjs')) yield path;
  }
}

interface SourceFile {
  path: string;
  text: string;
  folder: string;
}

const isTestCode = (path: string) => /\.test\.tsx?$|\/testing\//.test(path);

function folderOf(path: string): string {
  const [top, group, folder] = path.split('/');
  if (top !== 'node') return `${top}/${group}`;
  return UNGROUPED.includes(group!) ? group! : folder!;
}

const files: SourceFile[] = ['node', 'testnet', 'scripts'].flatMap((top) =>
  [...walk(join(ROOT, top))].map((path) => {
    const name = relative(ROOT, path);
    return { path: name, text: readFileSync(path, 'utf8'), folder: folderOf(name) };
  }),
);
const sources = files.filter(({ path }) => !isTestCode(path) && !path.startsWith('scripts/'));

const ANY_IMPORT = /(?:from|import)\s*\(?\s*'([^'\s]+)'/g;
/** Excludes `import type` and dynamic imports. */
const EAGER_IMPORT = /^(?:import|export) (?!type )(?:[^;']*from )?'([^']+)'/gm;

const importsOf = (file: SourceFile, pattern = ANY_IMPORT) =>
  [...file.text.matchAll(pattern)].map((match) => match[1]!);

/** File -> the project files it imports. */
function importGraph(pattern: RegExp): Map<string, string[]> {
  return new Map(
    files.map((file) => [
      file.path,
      importsOf(file, pattern)
        .filter((target) => target.startsWith('.'))
        .map((target) => join(dirname(file.path), target)),
    ]),
  );
}
const graph = importGraph(ANY_IMPORT);

/** Files imported directly or indirectly; includes `entry` only if it is part of a cycle. */
function reachable(entry: string, edges = graph): string[] {
  const found = new Set(edges.get(entry));
  for (const path of found) for (const target of edges.get(path) ?? []) found.add(target);
  return [...found];
}

/** The two subfolders in which the paths of one folder's files part; null if either file lies above them. */
function findSiblingFolders(path: string, target: string): [string, string] | null {
  if (folderOf(path) !== folderOf(target)) return null;

  const [from, to] = [dirname(path).split('/'), dirname(target).split('/')];
  const depth = from.findIndex((name, i) => name !== to[i]);
  if (depth < 0 || depth >= to.length) return null;
  return [from.slice(0, depth + 1).join('/'), to.slice(0, depth + 1).join('/')];
}

function mayImport(folder: string, target: string): boolean {
  if (!FOLDERS.slice(0, FOLDERS.indexOf(folder) + 1).includes(target)) return false;
  const listed = MAY_IMPORT[folder]!;
  return listed === '*' || [folder, 'util', 'protocol', ...listed.split(' ')].includes(target);
}

const importsWhere = (matches: (file: SourceFile, target: string) => boolean) =>
  sources.flatMap((file) =>
    graph
      .get(file.path)!
      .filter((target) => matches(file, target))
      .map((target) => `${file.path} -> ${target}`),
  );

/** The source without comments and string literals, which would cause false matches. */
const codeOf = (file: SourceFile) =>
  file.text
    .replace(/\/\*[\s\S]*?\*\//g, '')
    .replace(/\/\/.*$/gm, '')
    .replace(/'(?:[^'\\\n]|\\.)*'/g, "''")
    .replace(/`(?:[^`\\]|\\.)*`/g, '``');

describe('tidy', () => {
  it('has an import rule for every folder', () => {
    expect(sources.length).toBeGreaterThan(50);
    const nested = files.filter(({ path }) => /^(node|testnet)\/(?!testing\/).+\//.test(path));
    expect(new Set([...sources, ...nested].map(({ folder }) => folder))).toEqual(new Set(FOLDERS));
  });

  it('imports downwards only', () => {
    expect(importsWhere(({ folder }, target) => !mayImport(folder, folderOf(target)))).toEqual([
      'node/platform/util/version.ts -> package.json',
    ]);
  });

  it('imports no test code from sources', () => {
    expect(importsWhere((_, target) => isTestCode(target))).toEqual([]);
  });

  it('has no import cycles, type-only imports included', () => {
    // Biome checks the .mjs scripts, whose generated code would be mistaken for imports here.
    const typed = [...graph.keys()].filter((path) => !path.endsWith('.mjs'));
    expect(typed.filter((path) => reachable(path).includes(path))).toEqual([]);
  });

  it('has no loops between the subfolders of a folder', () => {
    const edges = new Map<string, string[]>();
    for (const { path } of sources) {
      for (const target of graph.get(path)!) {
        const pair = findSiblingFolders(path, target);
        if (pair !== null) edges.set(pair[0], [...(edges.get(pair[0]) ?? []), pair[1]]);
      }
    }

    expect(edges.size).toBeGreaterThan(20);
    expect([...edges.keys()].filter((folder) => reachable(folder, edges).includes(folder))).toEqual([]);
  });

  it.each(DAEMON_ENTRIES)('keeps simulation, study, testnet and test code out of %s', (entry) => {
    const imported = reachable(entry);
    expect(imported).not.toEqual([]);
    const tooling = /^(node\/(lab|cli)|testnet|scripts)\/|pandapower/;
    expect(imported.filter((path) => tooling.test(path) || isTestCode(path))).toEqual([]);
  });

  it('loads development code on demand only', () => {
    const eager = reachable('node/daemon/host/daemon.ts', importGraph(EAGER_IMPORT));
    expect(eager).toEqual(
      expect.arrayContaining(['node/daemon/api/dev-gate.ts', 'node/platform/p2p/network.ts']),
    );
    expect(eager.filter((path) => /\/(api\/dev\/|p2p\/faults\/faulty-transport)/.test(path))).toEqual([]);
  });

  it('imports computed paths only where code is not cached', () => {
    const users = sources.filter((file) => /\bimport\(\s*[^'\s]/.test(codeOf(file))).map((file) => file.path);
    expect(users).toEqual([
      'node/daemon/roles/member/strategy-worker.ts',
      'node/platform/files/import-file.ts',
    ]);
  });

  it('keeps pure folders pure', () => {
    const banned: [RegExp, string][] = [
      [/\bDate\b/, 'Date'],
      [/\bMath\.random\b/, 'Math.random'],
      [/\bperformance\b/, 'performance'],
      [/\bprocess\b/, 'process'],
      [/\bset(?:Timeout|Interval|Immediate)\b/, 'timers'],
      [/\b(?:async|await|Promise)\b/, 'promises'],
      [/\bconsole\b/, 'console'],
      [/\bIntl\b|\.toLocale/, 'locale'],
    ];
    const wrong: string[] = [];
    for (const file of sources) {
      if (!PURE.includes(file.folder) || EXEMPT_FROM_PURITY.has(file.path)) continue;
      for (const target of importsOf(file)) {
        const isPackage = !target.startsWith('.');
        if (isPackage && !/^@chainsafe\/(ssz|persistent-merkle-tree|as-sha256)$/.test(target)) {
          wrong.push(`${file.path} imports ${target}`);
        }
      }
      const code = codeOf(file);
      for (const [pattern, name] of banned) if (pattern.test(code)) wrong.push(`${file.path} uses ${name}`);
    }
    expect(wrong).toEqual([]);
  });

  it('has mutable SSZ views in the state store only', () => {
    const users = sources.filter((file) => /ViewDU\b/.test(codeOf(file))).map((file) => file.path);
    // extensible.ts names the view type and creates no view of that kind.
    expect(users).toEqual(
      ['extensible', 'state-extension', 'state-store'].map((name) => `node/chain/protocol/${name}.ts`),
    );
  });

  it('keeps files short', () => {
    const long = files
      .map((file) => ({ path: file.path, lines: file.text.split('\n').filter((line) => line.trim()).length }))
      .filter(({ path, lines }) => lines > MAX_FILE_LINES && !path.includes('.test.'))
      .map(({ path, lines }) => `${path}: ${lines}`);
    expect(long).toEqual([]);
  });

  it('leaves nothing unfinished', () => {
    const mark = new RegExp(
      `\\b(${['TO', 'DO'].join('')}|${['FIX', 'ME'].join('')}|${['X', 'XX'].join('')})\\b`,
    );
    expect(files.filter((file) => mark.test(file.text)).map((file) => file.path)).toEqual([]);
    const skipped = /\b(?:it|describe|test)\.(?:only|todo)\(/;
    expect(files.filter((file) => skipped.test(file.text)).map((file) => file.path)).toEqual([]);
  });

  it('names files in kebab-case', () => {
    const odd = files
      .map((file) => file.path.split('/').at(-1)!)
      .filter((name) => !/^[a-z0-9-]+(\.[a-z0-9-]+)*\.(ts|tsx|mjs)$/.test(name));
    expect(odd).toEqual([]);
  });
});
