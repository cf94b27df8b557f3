/** Peak memory of a market-only study against one with a tenth of the steps. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Benchmark, round } from './interface.ts';

const STEPS = 240;
const PRINT_PEAK = "data:text/javascript,process.on('exit',()=>console.log(process.resourceUsage().maxRSS))";

function peakMb(wattmesh: string, steps: number): number {
  const out = mkdtempSync(join(tmpdir(), 'wattmesh-bench-study-'));
  try {
    const argv = [
      '--import',
      PRINT_PEAK,
      wattmesh,
      'simulate',
      'run',
      '--market-only',
      '--steps',
      String(steps),
      '--out',
      out,
    ];
    const output = execFileSync(process.execPath, argv, { encoding: 'utf8', stdio: 'pipe' });
    return (Number(output.trimEnd().split('\n').at(-1)) * 1024) / 1e6;
  } finally {
    rmSync(out, { recursive: true, force: true });
  }
}

export function benchStudyMemory(wattmesh: string): Benchmark {
  const short = peakMb(wattmesh, STEPS);
  const long = peakMb(wattmesh, 10 * STEPS);
  return {
    name: 'study-memory',
    value: round(long),
    unit: `MB peak RSS for ${10 * STEPS} steps of 100 members`,
    yardstick: { name: `${STEPS} steps`, value: round(short), unit: 'MB' },
    ratio: round(long / short),
  };
}
