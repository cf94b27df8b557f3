/** The resources that one `wattmesh` command uses, over all its threads and a study's own process. */
import { execFileSync } from 'node:child_process';

const PRINT_USAGE =
  "data:text/javascript,process.on('exit',()=>console.log(JSON.stringify(process.resourceUsage())))";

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
