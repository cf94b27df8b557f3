/** Implements `testnet list`, `clean` and `down`; loaded on demand. */
import { rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { stopTestnet } from '../../../../testnet/launcher/control.ts';
import {
  inspectTestnet,
  type ListedTestnet,
  listTestnets,
  measureBytes,
} from '../../../../testnet/launcher/inventory.ts';
import {
  currentTestnet,
  defaultTestnetsFolder,
  forgetTestnet,
  openedFolder,
  resolveLinks,
} from '../../../../testnet/launcher/locate.ts';
import { readPacedMark } from '../../../../testnet/launcher/paced-mark.ts';
import { findTestnet, livingSupervisor, type Testnet } from '../../../../testnet/launcher/state.ts';
import { STOP_GRACE_MS } from '../../../../testnet/launcher/up.ts';
import { recordHalt } from '../../../../testnet/network/recorder.ts';
import { describeStop } from '../../../../testnet/run/run.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { askYesNo, canAsk } from '../../ask.ts';
import { printLine, printNote, printResult } from '../../output.ts';

interface MeasuredTestnet extends ListedTestnet {
  bytes: number;
  isMostRecent: boolean;
}

function measureTestnets(): MeasuredTestnet[] {
  const recent = currentTestnet();
  return listTestnets().map((testnet) => ({
    ...testnet,
    bytes: measureBytes(testnet.dir),
    isMostRecent: recent !== null && resolveLinks(recent) === testnet.dir,
  }));
}

function formatTable(testnets: readonly MeasuredTestnet[]): string[] {
  const rows = testnets.map(({ dir, state, nodes, nodesRunning, bytes, isMostRecent }) => [
    state,
    `${nodesRunning}/${nodes}`,
    `${(bytes / 1e6).toFixed(1)} MB`,
    isMostRecent ? `${dir} (most recent)` : dir,
  ]);
  return tableLines(['STATE', 'NODES', 'SIZE', 'FOLDER'], rows);
}

export function list({ json }: { json: boolean }): void {
  const testnets = measureTestnets();
  printResult(json, { testnets }, () =>
    testnets.length === 0 ? ['No testnets. Start one: wattmesh testnet up'] : formatTable(testnets),
  );
}

export async function clean({ yes }: { yes: boolean }): Promise<void> {
  const folder = resolveLinks(defaultTestnetsFolder());
  const stopped = measureTestnets().filter(
    ({ dir, state }) => state === 'stopped' && dirname(dir) === folder,
  );
  if (stopped.length === 0) return printLine(`No stopped testnets in ${folder}`);

  for (const line of formatTable(stopped)) printLine(line);
  const isConfirmed = yes || (canAsk(false) && (await askYesNo('Delete these folders, with their reports?')));
  if (!isConfirmed)
    return printLine('Nothing was deleted. To delete these folders: wattmesh testnet clean --yes');

  // One may have been started while the question was open.
  const unused = stopped.filter(({ dir }) => inspectTestnet(dir).state === 'stopped');
  for (const { dir } of unused) {
    forgetTestnet(dir);
    rmSync(dir, { recursive: true });
  }
  printLine(`Deleted ${unused.length} ${unused.length === 1 ? 'testnet' : 'testnets'}.`);
}

/** The most recent testnet, if it runs in the background. */
export function findResumable(): string | undefined {
  const dir = currentTestnet();
  if (dir === null || (livingSupervisor(dir) !== null && readPacedMark(dir) === null)) return undefined;

  return inspectTestnet(dir).state === 'running' ? dir : undefined;
}

/** Names the most recent testnet if it is stopped, because a new one is about to take its place. */
export function describeStopped(): string | null {
  const dir = currentTestnet();
  if (dir === null) return null;

  const { state, nodes } = inspectTestnet(dir);
  if (state !== 'stopped' || nodes === 0) return null;
  return `This creates a new testnet. To resume the stopped one instead: wattmesh testnet up --dir ${shellWord(dir)}`;
}

/** A line for each testnet besides `dir` that has a process. */
export function describeOthers(dir: string | null): string[] {
  return listTestnets()
    .filter((other) => other.state !== 'stopped' && (dir === null || other.dir !== resolveLinks(dir)))
    .map(
      (other) =>
        `Another testnet is still ${other.state}; to stop it: wattmesh testnet down --dir ${shellWord(other.dir)}`,
    );
}

/** Finds the testnet that a fault is for. If `dir` leaves the choice open and another one runs, it names its choice. */
export function findFaultTarget(dir: string | undefined): Testnet {
  const testnet = findTestnet(dir);
  if (dir === undefined && describeOthers(testnet.dir).length > 0) printNote(`testnet in ${testnet.dir}`);
  return testnet;
}

async function stopAndReport(dir: string, isLast: boolean): Promise<void> {
  const { state } = inspectTestnet(dir);
  const testnet = findTestnet(state === 'open' ? openedFolder(dir) : dir);

  // A testnet's owner records its stop itself.
  if (livingSupervisor(testnet.dir) === null)
    await recordHalt({ testnet, start: { onNote: printNote } }, 'down');
  const result = await stopTestnet(testnet, STOP_GRACE_MS);

  const isComplete = result.left.length === 0 && result.busyPorts.length === 0;
  const outcome = state === 'stopped' ? 'Nothing was running' : 'Stopped the testnet';
  printLine(isLast || !isComplete ? describeStop(result) : `${outcome} in ${dir}`);
  if (isComplete) return;

  throw new WattmeshError({
    code: 'DOWN_INCOMPLETE',
    message: 'testnet shutdown is incomplete',
    remedy: 'stop the processes listed above, then run: wattmesh testnet down',
  });
}

export async function down(args: { dir: string | undefined }): Promise<void> {
  const dir = args.dir ?? currentTestnet();
  const others = describeOthers(dir);
  try {
    if (dir !== null) await stopAndReport(dir, others.length === 0);
    else if (others.length === 0) printLine('No testnet has been started yet; nothing left running.');
  } finally {
    for (const line of others) printLine(line);
  }
}
