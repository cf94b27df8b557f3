/** Implements `wattmesh logs` and `wattmesh testnet logs`; loaded on demand. */
import { statSync } from 'node:fs';
import { requireNode } from '../../../../testnet/launcher/locate.ts';
import { formatLogLine, type LogLine } from '../../../../testnet/launcher/log-lines.ts';
import { readLogs, readNodeLog } from '../../../../testnet/launcher/logs.ts';
import { findTestnet } from '../../../../testnet/launcher/state.ts';
import { METERS } from '../../../inputs/community/folder.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { withInterrupt } from '../../interrupt.ts';
import type { ArgumentsOf, NodeOptions, TestnetOptions } from '../../options.ts';
import { printNote, printVerbatim } from '../../output.ts';
import { requireNodeFolder } from '../../target.ts';
import type { withLogOptions } from './log-options.ts';

type LogArguments = ArgumentsOf<typeof withLogOptions<object>> & TestnetOptions;

function parsePattern(text: string | undefined): RegExp | null {
  if (text === undefined) return null;
  try {
    return new RegExp(text, 'i');
  } catch {
    throw usageError(`invalid regular expression "${text}"`, 'escape special characters with a backslash');
  }
}

function selectLines({ level, grep, tail, follow }: LogArguments) {
  return { filter: { level, grep: parsePattern(grep) }, tail, follow };
}

export async function printTestnetLogs(args: LogArguments, nodes: readonly string[]): Promise<void> {
  const testnet = findTestnet(args.dir);
  const names = nodes.map((name) => (name === METERS ? name : requireNode(testnet, name).name));
  const print = (line: LogLine): void =>
    printVerbatim(args.json ? JSON.stringify(line) : formatLogLine(line));

  await withInterrupt((signal) => readLogs(testnet, { ...selectLines(args), names, signal }, print));
}

/** A node runs for months, so its lines also have a date. */
function formatDated(line: LogLine): string {
  const date = line.timeMs === 0 ? null : new Date(line.timeMs).toJSON();
  return `${date?.slice(0, 10) ?? '-'.repeat(10)} ${formatLogLine(line)}`;
}

export async function printNodeLog(
  args: LogArguments & Pick<NodeOptions, 'node' | 'data-dir'>,
): Promise<void> {
  if (args.node !== undefined) return printTestnetLogs(args, [args.node]);

  const dataDir = requireNodeFolder(args, 'run: wattmesh testnet logs');
  const { log } = dataFolder(dataDir);
  const stats = statSync(log, { throwIfNoEntry: false });
  if (stats === undefined) printNote(`the node in ${dataDir} has no log yet`);

  // Reading a pipe would take the lines away from its reader.
  if (stats?.isFile() === false)
    throw usageError(`${log} is not a file`, 'read the log where that pipe or device sends it');

  const print = (line: LogLine): void => printVerbatim(args.json ? JSON.stringify(line) : formatDated(line));
  await withInterrupt((signal) => readNodeLog(dataDir, { ...selectLines(args), signal }, print));
}
