/** Uses Wattmesh in the ways that differ on Windows. `wine.ts` runs it in a folder whose name has an accent. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

/** Only ends a command that hangs. */
const TIMEOUT_MS = 15 * 60_000;
/** libuv's UV_FS_O_EXLOCK: shares the file with no other program, much as a spreadsheet does. */
const EXCLUSIVE = 0x1000_0000;

const ENV = {
  ...process.env,
  NO_COLOR: '1',
  USERPROFILE: process.cwd(),
  TEMP: resolve('temp'),
  WATTMESH_DATA_DIR: undefined,
  XDG_DATA_HOME: undefined,
  XDG_STATE_HOME: undefined,
};

const print = (text: string) => process.stdout.write(`${text}\n`);

function launch(command: string) {
  print(`> wattmesh ${command}`);
  const argv = ['scripts/wattmesh.mjs', ...command.split(' ')];
  const child = spawn(process.execPath, argv, { env: ENV, timeout: TIMEOUT_MS });

  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      output += text;
      process.stdout.write(text);
    });
  }
  return { child, ended: once(child, 'close').then(([code]) => ({ code, output })) };
}

/** Runs a command that must succeed, and returns its output. */
async function succeed(command: string): Promise<string> {
  const { code, output } = await launch(command).ended;
  assert.equal(code, 0);
  return output;
}

async function fail(command: string, advice: RegExp): Promise<void> {
  const { code, output } = await launch(command).ended;
  assert.notEqual(code, 0);
  assert.match(output, advice);
}

async function whileOpen(path: string, act: () => Promise<void>): Promise<void> {
  const fd = openSync(path, EXCLUSIVE);
  await act().finally(() => closeSync(fd));
}

/** Starts the node, lets it mine beyond a height and stops it. Returns the last height seen. */
async function mineBeyond(from: number): Promise<number> {
  const { child, ended } = launch('start --die-with-parent');

  let height = from;
  try {
    while (height <= from) {
      await delay(5000);
      assert.equal(child.exitCode ?? child.signalCode, null, 'the node ended');
      const { code, output } = await launch('rpc chain_getInfo').ended;
      if (code === 0) height = JSON.parse(output).height;
    }
    await succeed('status');
  } finally {
    child.stdin.end();
  }

  assert.equal((await ended).code, 0);
  return height;
}

async function checkNode(): Promise<void> {
  await succeed('init');
  const beforeRestart = await mineBeyond(0);
  const height = await mineBeyond(beforeRestart);

  const exportChain = 'export chain --data-dir .local/share/wattmesh --out chain.jsonl';
  await succeed(exportChain);
  const exported = readFileSync('chain.jsonl', 'utf8');
  assert.ok(exported.trim().split('\n').length > height);

  await whileOpen('chain.jsonl', () =>
    fail(exportChain, /chain\.jsonl cannot .* another program has it open/),
  );
  assert.equal(readFileSync('chain.jsonl', 'utf8'), exported);
}

async function checkBilling(): Promise<void> {
  const month = '--community community.json5 --month 2025-04 --from 2025-04-28';
  await succeed('community init --from docs/examples/meters --time-zone Europe/Rome --export-meters none');
  await succeed(`billing preview ${month}`);

  await whileOpen('billing/2025-04-preview/invoices.csv', async () => {
    await fail(`billing preview ${month}`, /close the programs/i);
    assert.match(await succeed(`billing close ${month}`), /could not be deleted/);
  });
  assert.ok(existsSync('billing/2025-04/invoices.csv'));
}

async function checkTestnet(): Promise<void> {
  // The exit code covers the run's own checks of every node.
  await succeed('testnet run --steps 2 --dir run');
}

const CHECKS = new Map([
  ['node', checkNode],
  ['billing', checkBilling],
  ['testnet', checkTestnet],
]);

assert.equal(process.platform, 'win32');
print(`Node.js ${process.version} in ${process.cwd()}`);
mkdirSync(ENV.TEMP);

const named = process.argv.slice(2);
for (const name of named.length > 0 ? named : CHECKS.keys()) {
  try {
    const check = CHECKS.get(name);
    assert.ok(check, `unknown check; choose from ${[...CHECKS.keys()].join(', ')}`);
    await check();
    print(`PASSED ${name}\n`);
  } catch (error) {
    print(`FAILED ${name}: ${(error as Error).stack}\n`);
    process.exitCode = 1;
  }
}
