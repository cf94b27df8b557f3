/** Vitest's global setup for the files that share one testnet: provides its folder and removes it at the end. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { wattmesh } from './daemon.ts';
import { keepLogs } from './logs.ts';

declare module 'vitest' {
  interface ProvidedContext {
    sharedTestnetHome: string;
  }
}

export default function setup(project: TestProject): () => Promise<void> {
  const home = mkdtempSync(join(tmpdir(), 'wattmesh-shared-'));
  project.provide('sharedTestnetHome', home);
  return async () => {
    const hasFailed = project.vitest.state
      .getTestModules()
      .some((file) => file.project === project && !file.ok());
    if (hasFailed) keepLogs(home, 'shared-testnet');

    const dir = join(home, 'net');
    if (existsSync(join(dir, 'manifest.json'))) {
      const { code, err } = await wattmesh('testnet', 'down', '--dir', dir);
      if (code !== 0) throw new Error(`the shared testnet in ${dir} did not stop: ${err}`);
    }
    rmSync(home, { recursive: true, force: true });
  };
}
