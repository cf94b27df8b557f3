/** A pause as on macOS, where /proc does not tell of it. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { run } from '../../node/cli/testing/served-chain.ts';
import { markPaused } from '../../node/daemon/testnet-support/stop-marks.ts';
import { createSurvey } from '../../node/daemon/testnet-support/survey.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { stopTestnet } from '../launcher/control.ts';
import * as pacer from '../launcher/pacer.ts';
import { findTestnet, readNodeProcess } from '../launcher/state.ts';
import { installFakeNodes } from '../testing/fake-testnet.ts';
import { startClock } from './clock/clock.ts';

// Linux lacks the file locks by which macOS identifies a process, so that part keeps its /proc.
vi.mock('node:fs', async (original) => {
  const fs = await original();
  const isHidden = (path) => /^\/proc\/\d+\//.test(path) && !new Error().stack.includes('readLinuxBirth');
  return {
    ...fs,
    readFileSync: (path, options) => fs.readFileSync(isHidden(path) ? '/proc/absent' : path, options),
  };
});

// The fake nodes have no blocks.
vi.mock('../../node/daemon/testnet-support/block-log.ts', () => ({
  createBlockLog: () => ({ blocks: new Map(), update: async () => new Map(), countReorgs: () => ({}) }),
}));

const fakes = installFakeNodes();
const dir = join(fakes.home, 'net');

async function type(line) {
  const { code, out, err } = await run('testnet', ...line.split(' '), '--dir', dir);
  expect(code, err).toBe(0);
  return out;
}

/** The command line, the dashboard and the paced clock each find out by themselves. */
async function expectPaused(names) {
  const listPaused = ({ nodes }) => nodes.filter(({ paused }) => paused).map(({ name }) => name);
  const status = JSON.parse(await type('status --json'));
  expect(listPaused(status)).toEqual(names);
  expect(listPaused(await createSurvey(dir)())).toEqual(names);

  const startPacer = vi.spyOn(pacer, 'startPacer').mockReturnValue({});
  startClock(findTestnet(dir), { speed: 1 });
  const [{ isPaused }] = startPacer.mock.lastCall;
  expect(status.nodes.filter(({ pid }) => isPaused(pid)).map(({ name }) => name)).toEqual(names);
}

beforeAll(async () => {
  await type('up --miners 3 --prosumers 0 --warm-up-days 0');
  writeFileSync(join(dir, 'nodes/.DS_Store'), '');

  for (const name of ['n01', 'n02', 'n03']) {
    writeFileSync(join(nodeFolder(dir, name), 'answers.json'), JSON.stringify({ net_peers: [] }));
  }
});

afterAll(async () => {
  await stopTestnet(findTestnet(dir), 0);
  fakes.remove();
});

it('is known until the node resumes', async () => {
  await type('pause n02');
  await expectPaused(['n02']);

  const { err } = await run('chain', 'info', '--node', 'n02', '--timeout', '1');
  expect(err).toContain('wattmesh testnet resume n02');

  await type('resume n02');
  await expectPaused([]);
});

it("does not pass to the node's next process", async () => {
  const { pid } = readNodeProcess(dir, 'n03');
  await type('kill n03');
  await type('start n03');

  markPaused(nodeFolder(dir, 'n03'), pid);
  await expectPaused([]);
});
