/** Locks by name among the processes of one computer. Others can look at a lock without taking it. */
import { rmSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export type Release = () => Promise<void>;

/**
 * The lock's socket address. The OS frees it however the process exits, so no stale lock remains. Platforms without
 * such addresses use a socket file, which is stale if no process listens on it.
 */
export function addressOf(name: string, platform: NodeJS.Platform): { address: string; isFile: boolean } {
  if (platform === 'linux') return { address: `\0wattmesh-${name}`, isFile: false };
  if (platform === 'win32') return { address: `\\\\.\\pipe\\wattmesh-${name}`, isFile: false };
  return { address: join(tmpdir(), `wattmesh-${name}`), isFile: true };
}

/** Returns false if the address is in use. */
function listen(server: Server, address: string): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const onError = (error: NodeJS.ErrnoException): void => {
      if (error.code === 'EADDRINUSE') resolve(false);
      else reject(error);
    };
    server.once('error', onError);
    server.listen(address, () => {
      server.off('error', onError);
      resolve(true);
    });
  });
}

/** The system answers for a holder that is busy or paused, with EAGAIN once its queue is full. */
export function isLocked(name: string, platform = process.platform): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(addressOf(name, platform).address);
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', (error: NodeJS.ErrnoException) => resolve(error.code === 'EAGAIN'));
  });
}

/** Null if the lock is taken. */
export async function takeLock(name: string, platform = process.platform): Promise<Release | null> {
  const { address, isFile } = addressOf(name, platform);
  const server = createServer((socket) => socket.destroy());
  let isHeld = await listen(server, address);

  // A socket file on which nobody listens was left by a process that crashed.
  if (!isHeld && isFile && !(await isLocked(name, platform))) {
    rmSync(address, { force: true });
    isHeld = await listen(server, address);
  }
  if (!isHeld) return null;

  server.unref();
  return () => new Promise((done) => server.close(() => done()));
}
