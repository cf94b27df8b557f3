/** Explains from a node's folder why its process has ended. */

import { statSync } from 'node:fs';
import { isMarkedPaused, listStopped } from '../../node/daemon/testnet-support/stop-marks.ts';
import { processFolder } from '../../node/inputs/community/folder.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { readRunningFile } from '../../node/inputs/config/running-file.ts';
import { findLocation } from '../../node/platform/log/bug-record.ts';
import { outputPath } from './launcher.ts';
import { createLineReader, describeBugHeight, parseLogLine } from './log-lines.ts';
import { findEnding } from './processes.ts';
import { readNodeProcess } from './state.ts';

export interface Exit {
  /**
   * Why the process ended. `command`: a command of the testnet. `killed`: it had no time to stop. `shutdown`: any other
   * orderly stop.
   */
  cause: 'bug' | 'error' | 'command' | 'killed' | 'shutdown';
  /** One line, to follow the node's name. */
  text: string;
}

/** A program causes these itself. SIGKILL is not among them, although the system also sends it for lack of memory. */
const CRASH_SIGNALS = ['SIGSEGV', 'SIGBUS', 'SIGILL', 'SIGFPE', 'SIGABRT', 'SIGTRAP', 'SIGSYS'];
const TAIL_BYTES = 262_144;

const readTail = (path: string): string[] => createLineReader(path, TAIL_BYTES).read();

/** The first fatal error is the cause of any later ones. */
function findLoggedError(folder: string, sinceMs: number): Exit | null {
  const line = readTail(dataFolder(folder).log)
    .map((text) => parseLogLine('', text))
    .find(({ level, timeMs }) => level === 'fatal' && timeMs >= sinceMs);
  if (line === undefined) return null;

  const { message = line.message, code, stack } = (line.fields.err ?? {}) as Record<string, unknown>;
  const what = String(message).replace(/\s+/g, ' ');
  if (line.fields.bug !== true) return { cause: 'error', text: `exited: ${what}${code ? ` (${code})` : ''}` };

  const location = findLocation(String(stack));
  const place = `${location === null ? '' : `, at ${location}`}${describeBugHeight(line.fields)}`;
  return { cause: 'bug', text: `exited on a bug: ${what}${place}` };
}

/** Finds an error from before the log was open, or of Node.js itself. Only its remedy or stack may follow it. */
function findPrintedError(folder: string, sinceMs: number): Exit | null {
  const path = outputPath(folder);
  if ((statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0) < sinceMs) return null;

  const last = readTail(path).findLast((line) => !/^(\s|-|\d+: )/.test(line));
  const [, what] = /^(?:error|FATAL ERROR): (.+)/.exec(last ?? '') ?? [];
  return what === undefined ? null : { cause: 'error', text: `exited: ${what}` };
}

/**
 * Finds the fatal error that a node has logged since its start; null if it is only starting. A light node that fails
 * leaves its process to the others in it.
 */
export function findFailure(dir: string, name: string): Exit | null {
  const started = readNodeProcess(dir, name);
  return started && findLoggedError(processFolder(dir, name), started.startedMs);
}

/** Explains why a node, or the meters, have no process. Null if there is no record of a start. */
export function explainExit(dir: string, name: string): Exit | null {
  const folder = processFolder(dir, name);
  const started = readNodeProcess(dir, name);

  const error =
    started && (findLoggedError(folder, started.startedMs) ?? findPrintedError(folder, started.startedMs));
  if (error) return error;

  const signal = (started && findEnding(started)?.signal) ?? '';
  if (CRASH_SIGNALS.includes(signal)) return { cause: 'error', text: `crashed with ${signal}` };

  const isStopped = listStopped(dir, [{ name }]).includes(name) && !isMarkedPaused(folder, started?.pid ?? 0);
  if (isStopped) return { cause: 'command', text: 'stopped by a command' };
  if (started === null) return null;

  // An orderly stop removes this file.
  return readRunningFile(folder) === null
    ? { cause: 'shutdown', text: 'stopped, and logged no error' }
    : { cause: 'killed', text: 'ended abruptly, such as by kill -9, lack of memory or a reboot' };
}
