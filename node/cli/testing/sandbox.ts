/** Runs commands in an empty working directory, away from the user's nodes and testnets. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { scratchFile } from '../../platform/files/testing/scratch.ts';
import { run } from './served-chain.ts';

/** For `beforeEach`. Spies and variables are restored after the test. */
export function enterSandbox(): void {
  const before = process.cwd();
  process.chdir(scratchFile().dir);

  vi.stubEnv('XDG_STATE_HOME', resolve('state'));
  vi.stubEnv('XDG_DATA_HOME', resolve('data'));
  vi.stubEnv('NO_COLOR', '1');
  for (const name of ['WATTMESH_RPC', 'WATTMESH_READ_KEY', 'WATTMESH_DATA_DIR', 'FORCE_COLOR'])
    vi.stubEnv(name, undefined);

  onTestFinished(() => {
    process.chdir(before);
    vi.unstubAllEnvs();
    vi.restoreAllMocks();
  });
}

/** Splits `typed` at spaces. `lines` is the output without blank lines and without the padding of columns. */
export async function runTyped(typed: string) {
  const result = await run(...typed.trim().split(/ +/));
  const lines = result.out.split('\n').map((line) => line.trim().replace(/ +/g, ' '));

  return { ...result, lines: lines.filter((line) => line !== '') };
}

/** Writes text as it is, and other values as JSON. */
export function writeFiles(files: Record<string, unknown>): void {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content), { mode: 0o600 });
  }
}

export function readJson(path: string): unknown {
  return JSON.parse(readFileSync(path, 'utf8'));
}

/** The least that `node.json` must hold. */
export const NODE_SETTINGS = {
  name: 'home',
  roles: [],
  member: 0,
  p2p: { port: 0 },
  rpc: { port: 0 },
  mining: {},
  feeds: { seed: '1' },
  log: {},
};
