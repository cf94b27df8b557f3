/** Runs one bundle over a range of seeds in a child process, until it finds a violation. */

import { spawn } from 'node:child_process';
import type { Protocol } from '../../node/lab/simulation/swarm/draw-plan.ts';
import type { SeedResult } from './interface.ts';

export interface HuntOptions {
  readonly bundle: string;
  readonly protocol: Protocol;
  readonly first: number;
  readonly last: number;
  /** 0: drawn from the seed. */
  readonly nodes: number;
  /** Continue after a violation. */
  readonly all: boolean;
  /** A seed that exceeds this wall-clock time counts as a hang. */
  readonly limitMs: number;
}

/** Returns one result per started seed. A crash or hang is a finding for the seed that was running. */
export function hunt(options: HuntOptions): Promise<SeedResult[]> {
  const { bundle, first, last, nodes, all, limitMs } = options;
  const args = [bundle, String(first), String(last), String(nodes), all ? 'all' : 'first', options.protocol];
  const child = spawn(process.execPath, ['--max-semi-space-size=64', ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const results: SeedResult[] = [];
  let rest = '';
  let errors = '';
  let hangs = false;
  const stopHanging = (): void => {
    hangs = true;
    child.kill('SIGKILL');
  };
  let timer = setTimeout(stopHanging, limitMs);
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    const lines = (rest + text).split('\n');
    rest = lines.pop()!;
    for (const line of lines) results.push(JSON.parse(line) as SeedResult);
    clearTimeout(timer);
    timer = setTimeout(stopHanging, limitMs);
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    errors = (errors + text).slice(-2000);
  });
  const finding = (checker: string, detail: string): SeedResult => ({
    seed: first + results.length,
    cpuSeconds: 0,
    violations: [{ checker, detail }],
    traceHash: '',
  });
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code) => {
      clearTimeout(timer);
      if (hangs) results.push(finding('hangs', `timed out after ${limitMs / 1000} s`));
      else if (code !== 0) results.push(finding('exit', errors));
      resolve(results);
    });
  });
}
