/** Implements `wattmesh doctor`; loaded on demand. */

import { resolve } from 'node:path';
import { readRunningFile } from '../../../inputs/config/running-file.ts';
import { colorsOf } from '../../../outputs/reports/terminal/colors.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { printJson, printLine } from '../../output.ts';
import { defaultDataDir } from '../../paths.ts';
import { checkBugs } from './bugs.ts';
import {
  checkConfig,
  checkDisk,
  checkFolder,
  checkHashes,
  checkMemory,
  checkNode,
  checkPrograms,
  checkSignatures,
  checkTimer,
  type Finding,
  isWritable,
  type Place,
} from './checks.ts';
import { checkWarnings } from './warnings.ts';

/** RPC URL of the folder's node; null if its process is not running. */
function runningUrl(dataDir: string): string | null {
  const running = readRunningFile(dataDir);
  if (running === null) return null;
  try {
    process.kill(running.pid, 0);
    return running.url;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM' ? running.url : null;
  }
}

export async function findAll(place: Place): Promise<Finding[]> {
  const folder = checkFolder(place);
  const url = runningUrl(place.dataDir);
  return [
    checkNode(process.versions.node),
    checkSignatures(),
    await checkHashes(),
    folder,
    ...(isWritable(place.dataDir) ? [checkDisk(place)] : []),
    await checkTimer(),
    checkMemory(),
    ...(await checkConfig(place, url !== null)),
    ...checkBugs(place),
    ...(await checkWarnings(place, url, Date.now())),
    ...checkPrograms(place),
  ];
}

/** Prints every finding. Throws CHECK_FAILED if one would prevent a node from working. */
export async function doctor(args: { dataDir: string | undefined; json: boolean }): Promise<void> {
  const dataDir = resolve(args.dataDir ?? defaultDataDir());
  const findings = await findAll({ dataDir, env: process.env });
  const bad = findings.filter(({ state }) => state === 'bad');
  if (args.json) printJson({ ok: bad.length === 0, findings });
  else {
    const colors = colorsOf(process.stdout);
    const paint = { ok: colors.green, note: colors.yellow, bad: colors.red };
    for (const { name, state, detail, remedy } of findings) {
      printLine(`${paint[state](state.padEnd(4))}  ${name.padEnd(10)}  ${detail}`);
      if (remedy !== null) printLine(`                  ${remedy}`);
    }
  }
  if (bad.length === 0) return;
  throw new WattmeshError({
    code: 'CHECK_FAILED',
    message: bad.map(({ name, detail }) => `${name}: ${detail}`).join('; '),
    remedy: bad[0]!.remedy ?? '',
  });
}
