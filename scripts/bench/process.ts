/** Measures a node process: startup CPU time, memory, and the CPU share of a demo testnet. */
import { execFileSync, spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type Benchmark, compare, median, withScratch } from './interface.ts';
import { withTestnet } from './testnet.ts';

const STARTS = 5;
const DEMO_MEASURE_MS = 30_000;
/** Clock ticks per second of /proc, on every Linux. */
const TICKS = 100;
const START_LIMIT_MS = 60_000;

/** CPU ms that a running process has used; Linux only. */
export function cpuMsOf(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return ((Number(fields[11]) + Number(fields[12])) * 1000) / TICKS;
}

export function rssMbOf(pid: number): number {
  const status = readFileSync(`/proc/${pid}/status`, 'latin1');
  return Number(/VmRSS:\s+(\d+) kB/.exec(status)![1]) / 1024;
}

/** CPU ms that a new process uses until it writes the file `mark`. */
async function cpuToListening(args: readonly string[], mark: string): Promise<number> {
  const child = spawn(process.execPath, [...args], { stdio: 'ignore' });
  const ended = new Promise((resolve) => child.once('exit', resolve));
  try {
    const limit = performance.now() + START_LIMIT_MS;
    while (!existsSync(mark)) {
      if (performance.now() > limit || child.exitCode !== null) throw new Error('the process did not start');
      await delay(2);
    }
    return cpuMsOf(child.pid!);
  } finally {
    child.kill('SIGTERM');
    await ended;
  }
}

async function startOnce(wattmesh: string, node: string, root: string): Promise<number> {
  execFileSync(process.execPath, [wattmesh, 'init', '--preset', 'demo', '--data-dir', root], {
    stdio: 'ignore',
  });
  return cpuToListening([node, 'start', '--data-dir', root], join(root, 'running.json'));
}

/** Baseline: an empty Node.js process that listens on a port. */
async function startEmpty(root: string): Promise<number> {
  const mark = join(root, 'up');
  const program = `require('http').createServer().listen(0,'127.0.0.1',()=>require('fs').writeFileSync(${JSON.stringify(mark)},''))`;
  return cpuToListening(['-e', program], mark);
}

export async function benchProcessStart(wattmesh: string, node: string): Promise<Benchmark> {
  const starts: number[] = [];
  const empty: number[] = [];
  for (let i = 0; i < STARTS; i++) {
    starts.push(await withScratch((root) => startOnce(wattmesh, node, root)));
    empty.push(await withScratch(startEmpty));
  }
  return compare({
    name: 'process-start',
    value: median(starts),
    unit: `CPU ms to listening, median of ${STARTS}, Node ${process.versions.node}`,
    yardstick: { name: 'an empty process that listens', value: median(empty), unit: 'CPU ms' },
  });
}

/** A demo testnet of real processes: memory of its largest node, and its share of two cores. */
export async function benchDemo(wattmesh: string): Promise<Benchmark[]> {
  return withTestnet(wattmesh, async (nodes) => {
    const cpu = () => nodes.reduce((sum, { pid }) => sum + cpuMsOf(pid), 0);
    const from = { cpuMs: cpu(), wallMs: performance.now() };
    await delay(DEMO_MEASURE_MS);
    const coresBusy = (cpu() - from.cpuMs) / (performance.now() - from.wallMs);
    const largest = Math.max(...nodes.map(({ pid }) => rssMbOf(pid)));
    return [
      compare({
        name: 'process-rss',
        value: largest,
        unit: `MB, the largest of ${nodes.length} nodes`,
        yardstick: { name: 'this empty Node process at its start', value: emptyRssMb(), unit: 'MB' },
      }),
      compare({
        name: 'demo-cpu',
        value: (100 * coresBusy) / 2,
        unit: `% of two cores, ${nodes.length} nodes once up`,
        yardstick: {
          name: 'all cores of this machine',
          value: 50 * availableParallelism(),
          unit: '% of two cores',
        },
      }),
    ];
  });
}

function emptyRssMb(): number {
  const out = execFileSync(process.execPath, ['-e', 'console.log(process.memoryUsage().rss)'], {
    encoding: 'utf8',
  });
  return Number(out) / 1024 / 1024;
}
