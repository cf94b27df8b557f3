/** Signals each long command while it computes. A busy machine slows the wall clock, so this counts CPU time. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { BUILT_COMMAND, build } from '../../testnet/testing/daemon.ts';
import { loadDeclarations } from './command-groups.ts';
import { findCommand, listDescendants } from './command-tree.ts';
import { createParser } from './parser.ts';

/** A command is long if one of its flags can ask for any amount of work. */
const AMOUNT_FLAG = /^ +(-\w, )?--(steps|seeds|markets|sweep|minimise|for|follow) /m;
/** These need a running node, and wait for its answers. */
const WAITING = [
  'chain blocks',
  'market orders',
  'logs',
  'peers ban',
  'testnet advance',
  'testnet logs',
  'testnet report',
  'dev',
  'price accuracy',
  'audit verify',
  'export csv',
];

const MAX_STOP_CPU_MS = 2000;
const STREET = join(import.meta.dirname, '../../docs/examples/street.json5');
const WARM_UP = '--prosumers 60 --warm-up-days 7';

interface Case {
  command: string;
  flags: string;
  /** The released exit code. Null: it has nothing to clean up, and ends by the signal itself. */
  code: number | null;
}

const CASES: Case[] = [
  { command: 'simulate run', flags: '--preset demo --warm-up-days 0 --steps 600 --out out', code: 130 },
  { command: 'simulate run', flags: '--market-only --preset demo --steps 87600 --out out', code: 130 },
  { command: 'simulate compare', flags: '--seeds 1 --steps 8760 --out out', code: 130 },
  { command: 'simulate objectives', flags: '--seeds 1000', code: 130 },
  { command: 'simulate network', flags: '--seeds 100', code: 130 },
  { command: 'simulate swarm', flags: '--seeds 1..1000 --nodes 40', code: 0 },
  { command: 'simulate replay', flags: '1 --nodes 40', code: null },
  { command: 'simulate manipulation', flags: '--markets 100000', code: null },
  { command: 'community plan', flags: 'STREET --sweep battery=10:100:10 --out out', code: 130 },
  { command: 'meters simulate', flags: '--stdout --speed 0', code: 0 },
  { command: 'testnet run', flags: `${WARM_UP} --no-size-check --dir net`, code: 130 },
  { command: 'testnet up', flags: `${WARM_UP} --no-size-check --dir net`, code: 130 },
  {
    command: 'testnet folder',
    flags: `${WARM_UP} --genesis-time 2030-01-01T00:00Z --hosts n{nn} --all --out net`,
    code: 130,
  },
];

/** Tells the test when the command takes over the signals. */
const REPORT_HANDLER = `data:text/javascript,process.on('newListener', (name) => name === 'SIGTERM' && console.error('handles signals'))`;

const home = mkdtempSync(join(tmpdir(), 'wattmesh-signals-'));
beforeAll(build);
afterAll(() => rmSync(home, { recursive: true }));

/** Of the main thread, in ticks of 10 ms. */
function readCpuMs(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/task/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ');
  return 10 * (Number(fields[11]) + Number(fields[12]));
}

function start({ command, flags }: Case) {
  const words = `${command} ${flags}`.split(' ').map((word) => (word === 'STREET' ? STREET : word));
  // With a heap size of its own, `simulate run` starts no second process.
  const argv = ['--max-semi-space-size=64', '--import', REPORT_HANDLER, BUILT_COMMAND, ...words];
  const cwd = mkdtempSync(join(home, 'run-'));
  const child = spawn(process.execPath, argv, { cwd, stdio: ['ignore', 'ignore', 'pipe'] });
  const closed = once(child, 'close');
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await closed;
  });

  let err = '';
  child.stderr.on('data', (text) => {
    err += text;
  });

  /** False if the command ends first. */
  async function runsUntil(isReached: () => boolean): Promise<boolean> {
    while (child.exitCode === null && child.signalCode === null) {
      if (isReached()) return true;
      await delay(20);
    }
    return false;
  }

  function computesFor(cpuMs: number): Promise<boolean> {
    const untilMs = readCpuMs(child.pid!) + cpuMs;
    return runsUntil(() => readCpuMs(child.pid!) >= untilMs);
  }

  return { child, closed, runsUntil, computesFor, readErr: () => err };
}

it('covers every long command of the command tree', async () => {
  const long: string[] = [];
  for (const { path } of listDescendants(findCommand(await loadDeclarations(), []))) {
    if (AMOUNT_FLAG.test(await (await createParser(path)).wrap(null).getHelp())) long.push(path.join(' '));
  }

  expect(new Set(long)).toEqual(new Set([...CASES.map(({ command }) => command), ...WAITING]));
});

it
  .skipIf(process.platform !== 'linux')
  .each(CASES.map((one, i) => ({ ...one, signal: i % 2 ? 'SIGTERM' : 'SIGINT' })))(
  '$command $flags stops on $signal (needs /proc)',
  async (one) => {
    const { child, closed, runsUntil, computesFor, readErr } = start(one);
    const isReady = () => one.code === null || readErr().includes('handles signals');
    expect((await runsUntil(isReady)) && (await computesFor(1000)), readErr()).toBe(true);

    child.kill(one.signal);
    expect(await computesFor(MAX_STOP_CPU_MS), 'it still computes').toBe(false);

    expect(await closed, readErr()).toEqual([one.code, one.code === null ? one.signal : null]);
    if (one.code === 130) expect(readErr()).toContain(`interrupted by ${one.signal} (INTERRUPTED)`);
  },
);
