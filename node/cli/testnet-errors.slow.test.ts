import { realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { rememberTestnet } from '../../testnet/launcher/locate.ts';
import { createManifest } from '../inputs/community/manifest.ts';
import { markRunning } from './testing/fake-node.ts';
import { enterSandbox, runTyped, writeFiles } from './testing/sandbox.ts';

const HINT = 'another testnet is running';
const manifest = createManifest({
  preset: 'demo',
  seed: '7',
  timeMs: 0,
  portBase: 9000,
  miners: 1,
  members: 1,
});

beforeEach(() => {
  enterSandbox();
  for (const dir of ['first', 'second']) {
    writeFiles({ [`${dir}/manifest.json`]: manifest });
    rememberTestnet(resolve(dir));
  }
});

it.each(['', '--node n01'])(
  'names a testnet that still runs, if "%s" finds the last one stopped',
  async (flags) => {
    expect((await runTyped(`chain info ${flags}`)).err).not.toContain(HINT);

    markRunning('first/nodes/n01');
    const { err } = await runTyped(`chain info ${flags}`);
    expect(err).toContain('NODE_NONE');
    expect(err).toContain(`${HINT}; to use it, add: --dir ${realpathSync('first')}\n`);
  },
);

it.each(['--dir second', '--data-dir second/nodes/n01'])(
  'names no other testnet after "%s"',
  async (flags) => {
    markRunning('first/nodes/n01');
    const { err } = await runTyped(`chain info ${flags}`);
    expect(err).toContain('NODE_NONE');
    expect(err).not.toContain(HINT);
  },
);
