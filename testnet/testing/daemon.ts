/** Test helpers that run real daemons and CLI commands on data folders. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import type { Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { RpcClient } from '../../node/daemon/rpc/client.ts';
import { clientOf } from '../../node/daemon/rpc/client-pool.ts';
import { readRunningFile, readToken } from '../../node/inputs/config/running-file.ts';
import { PACED_VARIABLE } from '../../node/platform/time/launcher-link.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import type { Pacer } from '../launcher/pacer.ts';

const fromRoot = (path: string) => fileURLToPath(new URL(`../../${path}`, import.meta.url));
const COMMAND = fromRoot('scripts/wattmesh.mjs');
/** The same command after `build()`, without comparing every source file with the build at each call. */
export const BUILT_COMMAND = fromRoot('dist/cli.mjs');

export interface Exit {
  code: number | null;
  signal: string | null;
  err: string;
}

export interface Daemon {
  readonly child: ChildProcess;
  readonly url: string;
  readonly address: string;
  readonly peerId: string;
  readonly call: RpcClient['call'];
  readonly exit: Promise<Exit>;
  /** Sends SIGTERM and waits for the exit; `ms` is the time taken. */
  stop(): Promise<Exit & { ms: number }>;
  kill(): Promise<Exit>;
}

export interface DaemonOptions {
  /** `NAME=VALUE` each. */
  settings?: readonly string[];
  /** Input for the daemon's file descriptor 3. */
  secret?: string;
  /** The daemon bundle; default: the one of this checkout. */
  script?: string;
  env?: NodeJS.ProcessEnv;
  /** Absent: the daemon keeps real time. */
  pacer?: Pacer;
}

/** Spawns a daemon without waiting for its startup; it exits with the test process at the latest. */
export function spawnDaemon(
  dataDir: string,
  { settings = [], secret = '', script = fromRoot('dist/node.mjs'), env, pacer }: DaemonOptions = {},
): { child: ChildProcess; exit: Promise<Exit> } {
  const given = settings.flatMap((setting) => ['--set', setting]);
  const argv = [script, 'start', '--data-dir', dataDir, '--die-with-parent', ...given];
  const child = spawn(process.execPath, argv, {
    env: { ...(env ?? process.env), [PACED_VARIABLE]: pacer && '1' },
    stdio: ['pipe', 'ignore', 'pipe', 'pipe', ...(pacer ? ['ipc' as const] : [])],
  });
  pacer?.attach(child);

  const descriptor = child.stdio[3] as Writable;
  // A daemon that does not read this descriptor may exit first.
  descriptor.on('error', () => {});
  descriptor.end(secret);
  const exit = new Promise<Exit>((resolve, reject) => {
    let err = '';
    child.stderr!.on('data', (part) => {
      err += part;
    });
    child.on('error', reject);
    child.on('close', (code, signal) => resolve({ code, signal, err }));
  });
  return { child, exit };
}

/** Starts a daemon that must come up. */
export async function startDaemon(dataDir: string, options: DaemonOptions = {}): Promise<Daemon> {
  const { child, exit } = spawnDaemon(dataDir, options);
  let ended: Exit | null = null;
  void exit.then((end) => {
    ended = end;
  });
  await until(`a node in ${dataDir}`, () => {
    if (ended !== null) throw new Error(`the node ended: ${JSON.stringify(ended)}`);
    return readRunningFile(dataDir)?.pid === child.pid;
  });
  const running = readRunningFile(dataDir)!;
  const client = clientOf({ url: running.url, token: readToken(dataDir), timeoutMs: 60_000 });
  return {
    child,
    exit,
    url: running.url,
    address: running.p2p[0]!,
    peerId: running.peerId,
    call: client.call,
    async stop() {
      const fromMs = performance.now();
      child.kill('SIGTERM');
      return { ...(await exit), ms: performance.now() - fromMs };
    },
    kill() {
      child.kill('SIGKILL');
      return exit;
    },
  };
}

/** Runs the `wattmesh` command and collects its output. */
export async function wattmesh(...argv: string[]): Promise<{ code: number; out: string; err: string }> {
  await build();
  try {
    const { stdout, stderr } = await promisify(execFile)(process.execPath, [BUILT_COMMAND, ...argv], {
      env: { ...process.env, NO_COLOR: '1' },
      maxBuffer: 64 * 1024 * 1024,
    });
    return { code: 0, out: stdout, err: stderr };
  } catch (error) {
    const { code, stdout, stderr } = error as { code: number; stdout: string; stderr: string };
    return { code, out: stdout, err: stderr };
  }
}

/** Starts the `wattmesh` command; its output can be read while it runs. */
export function launchWattmesh(...argv: string[]): { child: ChildProcess; exit: Promise<number | null> } {
  const child = spawn(process.execPath, [COMMAND, ...argv], {
    env: { ...process.env, NO_COLOR: '1' },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  // Drain stderr so that unread output cannot block the process.
  child.stderr!.resume();
  return { child, exit: new Promise((resolve) => child.on('close', resolve)) };
}

let building: Promise<unknown> | undefined;

/** Builds the bundles if a source has changed; checks once per process. */
export async function build(): Promise<void> {
  building ??= promisify(execFile)(process.execPath, [fromRoot('scripts/build.mjs')]);
  await building;
}
