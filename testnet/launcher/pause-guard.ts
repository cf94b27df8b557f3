/** A paused process cannot detect its supervisor's death; this guard resumes it so that it can. */
import { spawn } from 'node:child_process';
import { type ProcessRecord, resumeProcesses } from './processes.ts';

/** Exits when the node resumes or exits, or after resuming the node because the supervisor is gone. */
const WATCH = `
const { readFileSync } = require('node:fs');
const [supervisor, node] = process.argv.slice(1).map(Number);
const runs = (pid) => {
  try { process.kill(pid, 0); return true; } catch { return false; }
};
const isPaused = () => {
  if (process.platform !== 'linux') return runs(node);
  try {
    const stat = readFileSync('/proc/' + node + '/stat', 'latin1');
    return stat.slice(stat.lastIndexOf(')') + 2).startsWith('T');
  } catch { return false; }
};
setInterval(() => {
  if (!isPaused()) process.exit();
  if (runs(supervisor)) return;
  process.kill(node, 'SIGCONT');
  process.exit();
}, 500);
`;

/** Guards a newly paused node from a separate, detached process. */
export function guardPaused(node: ProcessRecord, supervisor: ProcessRecord): void {
  const args = ['-e', WATCH, String(supervisor.pid), String(node.pid)];
  const child = spawn(process.execPath, args, { detached: true, stdio: 'ignore' });
  // Without its guard, a paused node could be left behind.
  child.on('error', () => resumeProcesses([node]));
  child.unref();
}
