/** Common mistakes on the real command line: each error gives the cause and the next step, without a stack trace. */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { initNode } from '../../node/daemon/setup/init.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { build, type Daemon, startDaemon } from '../testing/daemon.ts';

const LIMIT_MS = 300_000;
const COMMAND = fileURLToPath(new URL('../../scripts/wattmesh.mjs', import.meta.url));
const home = mkdtempSync(join(tmpdir(), 'wattmesh-mistakes-'));
const at = (name: string) => join(home, name);
const init = (name: string) =>
  initNode({ preset: 'demo', dataDir: at(name), rpcPort: 0, p2pPort: 0, p2pHost: '127.0.0.1' });
let node: Daemon;

beforeAll(async () => {
  await build();
  for (const name of ['node', 'idle', 'broken', 'locked', 'odd']) await init(name);
  writeFileSync(dataFolder(at('broken')).config, '{\n  "name": "n01",\n  "roles": [\n');
  writeFileSync(at('password'), 'right');
  writeFileSync(at('wrong'), 'wrong');
  mkdirSync(dataFolder(at('odd')).log);
  await run([
    'key',
    'encrypt',
    '--new-password-file',
    at('password'),
    '--kdf',
    'pbkdf2',
    '--data-dir',
    at('locked'),
  ]);
  node = await startDaemon(at('node'));
}, LIMIT_MS);
afterAll(async () => {
  await node?.stop();
  rmSync(home, { recursive: true, force: true });
});

function run(
  argv: readonly string[],
  flags: readonly string[] = [],
): Promise<{ code: number; text: string }> {
  const env = { ...process.env, NO_COLOR: '1', XDG_DATA_HOME: at('data'), XDG_STATE_HOME: at('state') };
  return new Promise((resolve) => {
    const child = execFile(process.execPath, [...flags, COMMAND, ...argv], { env }, (error, out, err) =>
      resolve({ code: error === null ? 0 : Number(error.code), text: out + err }),
    );
    child.stdin!.end();
  });
}

/** Mistake, command, cause, what to do next. */
const MISTAKES: readonly (readonly [string, (url: string) => readonly string[], string, string])[] = [
  ['wrong port', () => ['status', '--rpc', 'http://127.0.0.1:9'], 'cannot reach a node at', 'wattmesh start'],
  [
    'node not running',
    () => ['status', '--data-dir', at('idle')],
    'no node is running in',
    'wattmesh start --data-dir',
  ],
  ['nothing running at all', () => ['market', 'trades'], 'no node is reachable', 'wattmesh testnet up'],
  ['no testnet', () => ['testnet', 'kill', 'n03'], 'no testnet', 'wattmesh testnet up'],
  ['misspelt command', () => ['tesnet', 'up'], 'unknown command "tesnet up"', 'wattmesh testnet'],
  [
    'verb that is not there',
    () => ['prosumer', 'show', 'p-0001'],
    'unknown command "prosumer show"',
    'wattmesh chain show p-0001',
  ],
  ['misspelt option', () => ['status', '--jsno'], 'unknown argument: jsno', 'wattmesh status --help'],
  [
    'bad number',
    () => ['market', 'order', 'buy', '--kwh', '1,5', '--max', '0.2'],
    '--kwh "1,5" is not a number',
    'wattmesh market order --help',
  ],
  [
    'unknown member',
    (url) => ['prosumer', 'statement', '--rpc', url, '--member', 'p-0999'],
    'unknown account p-0999',
    'wattmesh member list',
  ],
  [
    'block of the future',
    (url) => ['chain', 'block', '9999999', '--rpc', url],
    'no block at height 9999999 yet',
    'wattmesh chain info',
  ],
  [
    'too little of a hash',
    (url) => ['chain', 'block', '0a', '--rpc', url],
    'invalid block id "0a"',
    'wattmesh chain block --help',
  ],
  [
    'write without the token',
    (url) => ['mine', 'stop', '--rpc', url],
    "requires the node's token",
    '--data-dir DIR',
  ],
  ['missing file', () => ['proof', 'verify', 'none.json'], 'file not found: none.json', 'check the path'],
  [
    'missing prices',
    () => ['testnet', 'up', '--prices', 'none.csv', '--date', '2024-08-15'],
    'cannot read the price file',
    'check the path given with --prices',
  ],
  [
    'unknown preset',
    () => ['testnet', 'up', '--preset', 'turin'],
    'unknown preset "turin"',
    'demo, turin-100',
  ],
  [
    'port in use',
    (url) => ['start', '--data-dir', at('idle'), '--set', `rpc.port=${new URL(url).port}`],
    'is in use by another program',
    'choose another port',
  ],
  [
    'port that is none',
    () => ['start', '--data-dir', at('idle'), '--set', 'rpc.port=99999'],
    'rpc.port: Too big',
    'wattmesh config show',
  ],
  [
    'misspelt setting',
    () => ['start', '--data-dir', at('idle'), '--set', 'rpc.prot=1'],
    'unknown setting "rpc.prot"',
    'wattmesh config show',
  ],
  [
    'open to everybody',
    () => ['start', '--data-dir', at('idle'), '--set', 'rpc.host=0.0.0.0'],
    'without encryption',
    'listen on 127.0.0.1',
  ],
  ['damaged settings', () => ['start', '--data-dir', at('broken')], 'line 4: not JSON', 'fix the file'],
  ['no folder yet', () => ['start', '--data-dir', at('none')], 'file not found', 'wattmesh init'],
  ['started twice', () => ['start', '--data-dir', at('node')], 'in use by another process', 'Stop the node'],
  ['folder taken', () => ['init', '--data-dir', at('node')], 'already contains a node', 'wattmesh start'],
  [
    'folder below a file',
    () => ['init', '--data-dir', join(at('password'), 'node')],
    'a part of its path is a file',
    'name a place',
  ],
  [
    'log that cannot be written',
    () => ['start', '--data-dir', at('odd')],
    'node.log is not a file',
    'move it away',
  ],
  ['no password', () => ['start', '--data-dir', at('locked')], 'a password is required', '--password-file'],
  [
    'wrong password',
    () => ['start', '--data-dir', at('locked'), '--password-file', at('wrong')],
    'wrong password for',
    'try again',
  ],
];

it.each(MISTAKES)(
  '%s',
  async (_, argvOf, cause, next) => {
    const { code, text } = await run(argvOf(node.url));
    expect(code).toBeGreaterThan(0);
    const lines = text.trimEnd().split('\n');
    const first = lines.findIndex((line) => line.startsWith('error: '));
    expect(lines[first]).toContain(cause);
    expect(lines.slice(first + 1).join('\n')).toContain(next);
    expect(text).not.toMatch(/^\s+at .+:\d+|INTERNAL|defect|a bug in/m);
  },
  LIMIT_MS,
);

it('old Node', async () => {
  const older = 'Object.defineProperty(process.versions, "node", { value: "24.16.0" })';
  const { code, text } = await run(['status'], ['--import', `data:text/javascript,${older}`]);
  expect(code).toBe(1);
  expect(text).toBe(
    'error: wattmesh needs Node.js 26 or newer, this is 24.16.0 (NODE_TOO_OLD)\nInstall it: https://nodejs.org\n',
  );
});
