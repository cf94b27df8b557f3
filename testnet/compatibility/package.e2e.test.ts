/** The packed package in a project of its own. scripts/packed.mjs checks the ways to install it. */
import { execFile } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Result } from '../../node/daemon/rpc/schema/methods.ts';
import { GENESIS, MINER, type Release, readRecorded, unpackFixture } from './testing/fixture.ts';
import { createProgram } from './testing/program.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const RELEASE = '0.1.0';
const project = mkdtempSync(join(tmpdir(), 'wattmesh-consumer-'));
const installed = join(project, 'node_modules/wattmesh');
const exec = promisify(execFile);

/** Output of Node in the project; a failure adds its exit code. */
async function node(argv: string[], env: NodeJS.ProcessEnv = {}): Promise<string> {
  try {
    return (await exec(process.execPath, argv, { cwd: project, env: { ...process.env, ...env } })).stdout;
  } catch (error) {
    const { code, stdout, stderr } = error as { code: number; stdout: string; stderr: string };
    return `exit ${code}\n${stdout}${stderr}`;
  }
}

/** The compiler's diagnostics for a strict project with these files. */
function compile(files: Record<string, string>, options: object): Promise<string> {
  const compilerOptions = {
    strict: true,
    exactOptionalPropertyTypes: true,
    skipLibCheck: false,
    target: 'es2022',
    lib: ['es2022'],
    module: 'nodenext',
    typeRoots: [join(ROOT, 'node_modules/@types')],
    types: [],
    ...options,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(project, name), text);
  writeFileSync(
    join(project, 'tsconfig.json'),
    JSON.stringify({ compilerOptions, files: Object.keys(files) }),
  );
  return node([join(ROOT, 'node_modules/typescript/bin/tsc'), '--singleThreaded']);
}

const shipped = (path: string) => readFileSync(join(installed, path), 'utf8');

beforeAll(async () => {
  await exec(process.execPath, [join(ROOT, 'scripts/build.mjs'), '--package']);
  await exec('npm', ['pack', '--ignore-scripts', '--silent', '--pack-destination', project], { cwd: ROOT });
  const [tarball] = readdirSync(project);
  mkdirSync(installed, { recursive: true });
  await exec('tar', ['-xzf', join(project, tarball!), '-C', installed, '--strip-components=1']);
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
  unpackFixture(RELEASE, project);
});
afterAll(() => rmSync(project, { recursive: true, force: true }));

it('compiles the example, runs it against a node, and subscribes', async () => {
  const subscribe = `
    import { createClient } from 'wattmesh';
    const client = createClient(process.argv[2]);
    const height = new Promise<number>((resolve, reject) => {
      client.subscribe('newBlock', ({ data }) => resolve(data.height), { fromHeight: 3 }).catch(reject);
    });
    console.log(String(await height));
    client.close();`;
  const files = { 'example.ts': shipped('docs/examples/library.ts'), 'subscribe.ts': subscribe };
  expect(await compile(files, { types: ['node'] })).toBe('');
  type Recorded = { miner: { values: { statement: Result<'prosumer_getStatement'> } } };
  const { balanceNanoEur, lines } = readRecorded<Recorded>(RELEASE, 'answers').miner.values.statement;
  const program = createProgram(ROOT, project, readRecorded<Release>(RELEASE, 'release').stoppedMs);
  await program.withNode(MINER.dir, [], async ({ url }) => {
    const [balance, trade] = (await node(['example.js', url, GENESIS, MINER.member])).split('\n');
    expect(balance).toBe(`balance: ${balanceNanoEur} nanoEUR`);
    expect(lines.map((line) => `verified: ${line.energyWh} Wh in trade ${line.receiptId}`)).toContain(trade);
    expect(await node(['example.js', url, GENESIS, 'p-0999'])).toMatch(/^exit 1\nPROSUMER_NOT_FOUND: /);
    expect(await node(['subscribe.js', url])).toBe('3\n');
  });
});

it('types the plug-ins of the guide and rejects wrong calls, without any other package', async () => {
  const guide = shipped('docs/guides/library.md').split('## Plug-in types')[1]!;
  const plugins = [...guide.matchAll(/```ts\n(.*?)```/gs)].map((match, i) => [`plugin-${i}.ts`, match[1]!]);
  expect(plugins).toHaveLength(2);
  const wrong = `
    import { type ClearingRule, createClient, isTransactionKind, type NegotiationStrategy } from 'wattmesh';
    const { call } = createClient('');
    call('tx_get', { id: '' }).then((transaction) => {
      // @ts-expect-error
      transaction.payload.buyer satisfies number;
      // @ts-expect-error
      isTransactionKind(transaction, 'gift');
      if (isTransactionKind(transaction, 'contract')) transaction.payload.buyer satisfies number;
      if (isTransactionKind(transaction, 'post')) transaction.payload.entries[0]!.amountNanoEur satisfies string;
    });
    // @ts-expect-error
    call('chain_unknown');
    // @ts-expect-error
    call('prosumer_get');
    // @ts-expect-error
    call('market_listTrades', { kind: 'GIFT' });
    // @ts-expect-error
    (await call('chain_getInfo')).height satisfies string;
    // @ts-expect-error
    (() => ({ fills: [{ energyWh: 1 }] })) satisfies ClearingRule;
    // @ts-expect-error
    (() => ({ action: 'wait', reason: '' })) satisfies NegotiationStrategy['respond'];`;
  expect(await compile({ ...Object.fromEntries(plugins), 'wrong.ts': wrong }, { noEmit: true })).toBe('');
});

it('declares the same RPC types as the server', async () => {
  const same = `
    import type * as Packed from 'wattmesh';
    import type * as Source from ${JSON.stringify(join(ROOT, 'node/library/rpc-types.ts'))};
    declare const packed: Packed.RpcMethods & Packed.RpcEvents & Packed.TransactionPayloads;
    declare const source: Source.RpcMethods & Source.RpcEvents & Source.TransactionPayloads;
    packed satisfies typeof source;
    source satisfies typeof packed;`;
  const options = {
    noEmit: true,
    allowImportingTsExtensions: true,
    skipLibCheck: true,
    lib: ['es2026', 'esnext.disposable'],
    types: ['node'],
  };
  expect(await compile({ 'same.ts': same }, options)).toBe('');
});

it('simulates with the bundled worker and solver', async () => {
  const program = `import { simulate } from 'wattmesh';
    console.log((await simulate({ preset: 'demo', steps: 24 })).capture);`;
  expect(await node(['--input-type=module', '-e', program])).toMatch(/^0\.\d+\n$/);
});

it('exports its values, also to require(), and of its files only package.json', async () => {
  const exported = await node(['--input-type=commonjs', '-p', "Object.keys(require('wattmesh')).join()"]);
  expect(exported).toBe(
    'WattmeshError,createClient,isTransactionKind,plan,simulate,simulateNetwork,verifyProof\n',
  );
  const { resolve } = createRequire(join(project, 'package.json'));
  expect(readFileSync(resolve('wattmesh/package.json'), 'utf8')).toBe(shipped('package.json'));
  expect(() => resolve('wattmesh/dist/node.mjs')).toThrow('is not defined by "exports"');
});

it('contains every document that the help and the error messages cite', () => {
  const texts = shipped('docs/reference/cli.md') + shipped('docs/reference/errors.md');
  const cited = [...texts.matchAll(/\bdocs\/[\w/-]+\.\w+/g)].map(([path]) => path);
  expect(cited).toContain('docs/guides/strategies.md');
  expect(cited.filter((path) => !existsSync(join(installed, path)))).toEqual([]);
});

it('shows source locations with WATTMESH_DEBUG', async () => {
  const argv = [join(installed, 'scripts/wattmesh.mjs'), 'proof', 'verify', GENESIS];
  expect(await node(argv, { WATTMESH_DEBUG: '1' })).toMatch(/wattmesh\/node\/[\w/-]+\.ts:\d+:\d+/);
});

it('logs source locations for a fatal error of a normal start', async () => {
  const program = createProgram(ROOT, project, readRecorded<Release>(RELEASE, 'release').stoppedMs);
  const start = program.withNode(MINER.dir, ['household.strategyFile=missing.mjs'], async () => {});
  await expect(start).rejects.toThrow('STRATEGY_FILE');
  expect(program.read(`${MINER.dir}/node.log`)).toMatch(/"level":60.*[( ]node\/[\w/-]+\.ts:\d+:\d+/);
});
