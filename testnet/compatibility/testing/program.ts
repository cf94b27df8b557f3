/** Runs one build of Wattmesh on an unpacked fixture, with a chosen wall clock. */
import { deepStrictEqual } from 'node:assert';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { identityFromSeed } from '../../../node/platform/p2p/identity.ts';
import { type Daemon, startDaemon } from '../../testing/daemon.ts';

export interface Program {
  /** Working directory of every command. */
  readonly folder: string;
  /** Gives other processes the same clock. */
  readonly env: NodeJS.ProcessEnv;
  /** The wall clock at which this program began. */
  readonly startMs: number;
  nowMs(): number;
  /** Runs a command line (split at spaces) that must succeed; returns stdout. */
  run(command: string): Promise<string>;
  json(command: string): Promise<unknown>;
  read(path: string): string;
  /** Runs `use` while a node runs on `dataDir`. Unless `settings` say otherwise, it has no peers and does not mine. */
  withNode<T>(dataDir: string, settings: string[], use: (node: Daemon) => Promise<T>): Promise<T>;
}

/** The ports in a stored address book may now belong to other programs, so only an unused peer id is allowed. */
const ISOLATED = [
  'p2p.port=0',
  'rpc.port=0',
  'metering.port=0',
  'mining.enabled=false',
  'p2p.seeds=[]',
  `p2p.allowedPeers=${identityFromSeed(new Uint8Array(32)).peerId}`,
];

/** A value for NODE_OPTIONS with which `Date.now()` continues from `nowMs`, in child processes too. */
export function clockOption(nowMs: number): string {
  const source = `const { now } = Date; Date.now = () => now() + ${nowMs - Date.now()};`;
  return `--import=data:text/javascript,${encodeURIComponent(source)}`;
}

/** Wraps the commands of a built checkout, with a wall clock that starts at `nowMs`. */
export function createProgram(checkout: string, folder: string, nowMs: number): Program {
  const offsetMs = nowMs - Date.now();
  const env = {
    ...process.env,
    NO_COLOR: '1',
    NODE_OPTIONS: clockOption(nowMs),
    XDG_STATE_HOME: join(folder, 'state'),
    XDG_DATA_HOME: join(folder, 'data'),
  };
  const run = async (command: string) => {
    const argv = [join(checkout, 'dist/cli.mjs'), ...command.split(' ')];
    const options = { cwd: folder, env, maxBuffer: 64 * 1024 * 1024 };
    return (await promisify(execFile)(process.execPath, argv, options)).stdout;
  };
  return {
    startMs: nowMs,
    nowMs: () => Date.now() + offsetMs,
    env,
    folder,
    run,
    json: async (command) => JSON.parse(await run(`${command} --json`)),
    read: (path) => readFileSync(join(folder, path), 'utf8'),
    async withNode(dataDir, settings, use) {
      const node = await startDaemon(join(folder, dataDir), {
        script: join(checkout, 'dist/node.mjs'),
        settings: [...ISOLATED, ...settings],
        env,
      });
      try {
        const result = await use(node);
        const { code, err } = await node.stop();
        deepStrictEqual(code, 0, `the node in ${dataDir} did not stop cleanly: ${err}`);
        return result;
      } finally {
        await node.kill();
      }
    },
  };
}
