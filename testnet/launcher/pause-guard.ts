/** A paused process cannot detect its supervisor's death or the loss of its folder; this guard resumes it so that it can. */
import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { dirname } from 'node:path';
import { type ProcessRecord, resumeProcesses } from './processes.ts';

/** Exits when the node resumes or exits, or after resuming the node because the supervisor or the folder is gone. */
const WATCH = `
const { existsSync, fstatSync, readFileSync, statSync } = require('node:fs');
const { dirname } = require('node:path');
const [supervisor, node] = process.argv.slice(1, 3).map(Number);
const markPath = process.argv[3];
let misses = 0;
const runs = (pid) => {
  try { process.kill(pid, 0); return true; } catch { return false; }
};
const isFolderGone = () => {
  try {
    const [ours, found] = [fstatSync(3), statSync(dirname(markPath))];
    return ours.dev !== found.dev || ours.ino !== found.ino;
  } catch ({ code }) { return code === 'ENOENT' || code === 'ENOTDIR'; }
};
const isPaused = () => {
  // A mark that was deleted with its folder does not mean that the node has resumed.
  if (process.platform !== 'linux') return runs(node) && (existsSync(markPath) || isFolderGone());
  try {
    const stat = readFileSync('/proc/' + node + '/stat', 'latin1');
    return stat.slice(stat.lastIndexOf(')') + 2).startsWith('T');
  } catch { return false; }
};
setInterval(() => {
  if (!isPaused()) process.exit();
  misses = isFolderGone() ? misses + 1 : 0;
  if (misses < 2 && (supervisor === 0 || runs(supervisor))) return;
  process.kill(node, 'SIGCONT');
  process.exit();
}, 500);
`;

/** Guards a newly paused node from a separate, detached process. Without /proc, the pause lasts as long as its mark. */
export function guardPaused(node: ProcessRecord, supervisor: ProcessRecord | null, markPath: string): void {
  const args = ['-e', WATCH, String(supervisor?.pid ?? 0), String(node.pid), markPath];

  // The guard inherits the open folder: by the time that it has started, the path may lead to another.
  const folder = openSync(dirname(markPath), 'r');
  const child = spawn(process.execPath, args, {
    detached: true,
    stdio: ['ignore', 'ignore', 'ignore', folder],
  });
  closeSync(folder);

  // Without its guard, a paused node could be left behind.
  child.on('error', () => resumeProcesses([node]));
  child.unref();
}
