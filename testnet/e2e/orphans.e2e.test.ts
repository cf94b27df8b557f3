/** A testnet stops when its parent process dies. */
import { afterAll, expect, it } from 'vitest';
import { until } from '../../node/platform/util/testing/until.ts';
import { birthOf } from '../launcher/processes.ts';
import { launchWattmesh, wattmesh } from '../testing/daemon.ts';
import { makeTestnetHome, pidsOf } from '../testing/testnet.ts';

const LIMIT_MS = 600_000;

const { dir, remove } = makeTestnetHome();
afterAll(remove, LIMIT_MS);

it(
  'takes its nodes along when the process that runs it is killed, and gives a dead one back on request',
  async () => {
    const { child, exit } = launchWattmesh(
      'testnet',
      'run',
      '--miners',
      '3',
      '--prosumers',
      '0',
      '--steps',
      '96',
      '--dir',
      dir,
    );
    const ready = new Promise<void>((resolve) => {
      child.stderr!.on('data', (part) => {
        if (String(part).includes('nodes ready')) resolve();
      });
    });
    await Promise.race([ready, exit]);
    expect((await wattmesh('testnet', 'kill', 'n02', '--dir', dir)).code).toBe(0);
    expect((await wattmesh('testnet', 'start', 'n02', '--dir', dir)).code).toBe(0);
    const pids = pidsOf(dir);
    expect(pids.filter((pid) => birthOf(pid) !== null)).toHaveLength(3);
    child.kill('SIGKILL');
    await exit;
    await until('all nodes are gone', () => pids.every((pid) => birthOf(pid) === null));
  },
  LIMIT_MS,
);
