/** The resources that one `wattmesh` command uses, over all its threads and a study's own process. */
import { execFileSync } from 'node:child_process';

/** On Linux, `maxRSS` starts at the size of the parent process; `VmHWM` is the command's own peak. */
const REPORTER = `
  import { readFileSync } from 'node:fs';
  process.on('exit', () => {
    const usage = process.resourceUsage();
    if (process.platform === 'linux')
      usage.maxRSS = Number(/VmHWM:\\s*(\\d+)/.exec(readFileSync('/proc/self/status', 'latin1'))[1]);
    console.log(JSON.stringify(usage));
  });`;
const PRINT_USAGE = `data:text/javascript,${encodeURIComponent(REPORTER)}`;

export function usageOf(wattmesh: string, argv: readonly string[]): { seconds: number; peakMb: number } {
  const output = execFileSync(process.execPath, ['--import', PRINT_USAGE, wattmesh, ...argv], {
    encoding: 'utf8',
    stdio: 'pipe',
  });

  const total = { seconds: 0, peakMb: 0 };
  for (const line of output.match(/\{"userCPUTime".*/g)!) {
    const usage = JSON.parse(line) as NodeJS.ResourceUsage;
    total.seconds += (usage.userCPUTime + usage.systemCPUTime) / 1e6;
    total.peakMb += (usage.maxRSS * 1024) / 1e6;
  }
  return total;
}
