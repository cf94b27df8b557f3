/** Implements `wattmesh doctor`; loaded on demand. */

import { checkNeed } from '../../../daemon/setup/start/access.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { colorsOf } from '../../../outputs/reports/terminal/colors.ts';
import { READ } from '../../../platform/files/path-access.ts';
import { asPathError } from '../../../platform/files/path-errors.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { awaitStart } from '../../await-start.ts';
import { findLiveUrl } from '../../live-node.ts';
import { printJson, printLine } from '../../output.ts';
import { resolveDataDir } from '../../paths.ts';
import { checkBugs } from './bugs.ts';
import {
  checkDisk,
  checkHashes,
  checkMemory,
  checkNode,
  checkPrograms,
  checkSignatures,
  checkTimer,
  type Finding,
  finding,
  type Place,
} from './checks.ts';
import { checkClock } from './clock.ts';
import { checkFolder, checkPriceFile, type FolderCheck, isWritable, runFor } from './folder.ts';
import { checkKeyUse } from './keys.ts';
import { checkPorts } from './ports.ts';
import { checkWarnings } from './warnings.ts';

const START_SECONDS = 30;

/** A folder whose files are out of reach has a finding of its own, and no warnings can be read from it. */
async function checkReadableWarnings(place: Place, url: string | null): Promise<Finding[]> {
  try {
    return await checkWarnings(place, url, Date.now());
  } catch (thrown) {
    const error = asPathError(thrown);
    if (!(error instanceof WattmeshError)) throw error;
    return [
      checkClock(Date.now(), null),
      finding('billing', 'note', `not checked: ${error.message}`, 'correct the access to that file first'),
    ];
  }
}

/** The findings on what `start` needs of the folder's settings, keys, other files and ports. */
export async function checkStart(place: Place, files: FolderCheck): Promise<Finding[]> {
  const { config, findings } = files;
  if (config === null) return findings;

  const isRunning = findLiveUrl(place.dataDir) !== null;
  const all = [...findings, ...(await checkPriceFile(place, config, { owner: files.owner, isRunning }))];
  if (isRunning) return [...all, finding('ports', 'ok', 'the node is running')];

  const { running } = dataFolder(place.dataDir);
  if (checkNeed({ path: running, kind: 'file', rights: READ }, place.dataDir) !== null) {
    const detail = `not checked: ${running} cannot be read, so another user may be running the node`;
    return [...all, finding('ports', 'note', detail, 'run this command as root')];
  }

  return [...all, ...(await checkKeyUse(place, files)), ...(await checkPorts(config, place.dataDir))];
}

export async function findAll(place: Place): Promise<Finding[]> {
  const files = checkFolder(place);
  return [
    checkNode(process.versions.node),
    checkSignatures(),
    await checkHashes(),
    files.folder,
    ...runFor(files.owner, () => (isWritable(place.dataDir) ? [checkDisk(place)] : [])),
    await checkTimer(),
    checkMemory(),
    ...(await checkStart(place, files)),
    ...checkBugs(place),
    ...(await checkReadableWarnings(place, findLiveUrl(place.dataDir))),
    ...checkPrograms(place),
  ];
}

/** Prints every finding. Throws CHECK_FAILED if one would prevent a node from working. */
export async function doctor(args: { dataDir: string | undefined; json: boolean }): Promise<void> {
  const dataDir = resolveDataDir(args.dataDir);
  await awaitStart(dataDir, START_SECONDS);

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
