/** Starts one node of a testnet again: on its build, and free of the bans that its last run has earned. */
import { dirname } from 'node:path';
import { METERS } from '../../node/inputs/community/folder.ts';
import { findBuild } from '../../node/platform/files/node-script.ts';
import { shellWord } from '../../node/platform/util/shell-word.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import { raceSignal } from '../setup/wait.ts';
import { liftAutomaticBans } from './bans.ts';
import { type Build, prepareBuild, readBuild, requireFit } from './builds.ts';
import { requireStoppedNode, startStoppedNode } from './control.ts';
import type { StartOptions } from './launcher.ts';
import { readPacedMark } from './paced-mark.ts';
import { readChosenBuild, readNodeProcess, type Testnet, writeChosenBuild } from './state.ts';

/** A command that owns no testnet knows only the mark, so the owner checks again. Throws USAGE, BUILD_MISSING. */
async function makeReady({ dir }: Testnet, build: Build, options: StartOptions): Promise<void> {
  const mark = readPacedMark(dir);
  requireFit(build, {
    isPaced: mark !== null || options.pacer !== undefined,
    isSingleProcess: mark?.singleProcess === true || options.singleProcess !== undefined,
  });
  await raceSignal(prepareBuild(build, options.onNote), options.signal);
}

/** Whoever runs the command from another checkout may expect the node to run that one. */
function noteSupervisorBuild({ dir }: Testnet, name: string, { nodeScript, onNote }: StartOptions): void {
  const script = readNodeProcess(dir, name)?.script ?? nodeScript;
  if (script === nodeScript) return;

  const option = `--build ${shellWord(dirname(findBuild()))}`;
  onNote?.(`${name} runs the supervisor's ${script}; to run this command's build, start it with ${option}`);
}

/**
 * Starts a stopped node or the meters, and returns the address. A `path` names the node's build from now on, unless the
 * start fails. Throws BUILD_MISSING, USAGE, and the errors of `startStoppedNode`.
 */
export async function restartNode(
  testnet: Testnet,
  name: string,
  options: StartOptions,
  path?: string,
): Promise<string> {
  if (name === METERS) {
    if (path === undefined) return startStoppedNode(testnet, name, options);
    throw usageError('the simulated meters cannot run on another build', 'start them without one');
  }

  requireStoppedNode(testnet, name);
  const earlier = readChosenBuild(testnet.dir, name);
  const wanted = path ?? earlier;
  const build = wanted === null ? null : readBuild(wanted);
  if (build !== null) await makeReady(testnet, build, options);

  // Before the start, so that its first dials succeed.
  await liftAutomaticBans(testnet, [name]);

  writeChosenBuild(testnet.dir, name, build?.root ?? null);
  try {
    const url = await startStoppedNode(testnet, name, options);
    if (build === null) noteSupervisorBuild(testnet, name, options);
    return url;
  } catch (error) {
    writeChosenBuild(testnet.dir, name, earlier);
    throw error;
  }
}
