/** The resources that one `wattmesh` command uses, over all its threads. */
import { execFileSync } from 'node:child_process';

const PRINT_USAGE =
  "data:text/javascript,process.on('exit',()=>console.log(JSON.stringify(process.resourceUsage())))";

export function usageOf(wattmesh: string, argv: readonly string[]): { seconds: number; peakMb: number } {
  const output = execFileSync(process.execPath, ['--import', PRINT_USAGE, wattmesh, ...argv], {
    encoding: 'utf8',
    stdio: 'pipe',
  });
  const usage = JSON.parse(output.trimEnd().split('\n').at(-1)!) as NodeJS.ResourceUsage;
  return { seconds: (usage.userCPUTime + usage.systemCPUTime) / 1e6, peakMb: (usage.maxRSS * 1024) / 1e6 };
}
