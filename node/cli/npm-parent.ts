/** npm runs a command in a shell that forwards no signal, so the command has to notice by itself that npm has ended. */
import { readFileSync } from 'node:fs';

const POLL_MS = 500;
/** A script that is this program in the foreground, as under `npx wattmesh` and `npm run testnet`. */
const FOREGROUND_SCRIPT = /^(?:node )?\S*wattmesh(?:\.mjs)?["']?(?: [^&;|]*)?$/;

/** The parent of a `sh -c` process. Null for any other process, for one that has exited, and without /proc. */
function findShellParent(pid: number): string | null {
  try {
    if (readFileSync(`/proc/${pid}/cmdline`, 'latin1').split('\0')[1] !== '-c') return null;
    return /^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'latin1'))?.[1] ?? null;
  } catch (error) {
    if (['ENOENT', 'ESRCH', 'EACCES', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? ''))
      return null;
    throw error;
  }
}

/** Terminates this process when the npm that runs it ends. Any other parent, and npm's own, may exit freely. */
export function endWithNpm(): void {
  if (!FOREGROUND_SCRIPT.test(process.env.npm_lifecycle_script ?? '')) return;
  // The processes of `testnet up` must outlive this one.
  delete process.env.npm_lifecycle_script;

  const parent = process.ppid;
  const npm = findShellParent(parent);
  const timer = setInterval(() => {
    if (process.ppid === parent && findShellParent(parent) === npm) return;

    clearInterval(timer);
    process.kill(process.pid, 'SIGTERM');
  }, POLL_MS).unref();
}
