/** `testnet up --from` runs a copy of a saved testnet, and nothing runs the saved one. */
import { cpSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import * as copying from '../../../../testnet/launcher/copy.ts';
import {
  currentTestnet,
  listTestnetFolders,
  rememberTestnet,
  resolveLinks,
} from '../../../../testnet/launcher/locate.ts';
import { readPacedMark, writePacedMark } from '../../../../testnet/launcher/paced-mark.ts';
import { writeClock } from '../../../../testnet/launcher/state.ts';
import * as pacedUp from '../../../../testnet/network/clock/paced-up.ts';
import * as ports from '../../../../testnet/setup/ports.ts';
import { scriptTestnet } from '../../../../testnet/testing/scripted-testnet.ts';
import * as build from '../../../platform/files/node-script.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { failWith } from '../../testing/fake-node.ts';
import { enterSandbox, runTyped, writeFiles } from '../../testing/sandbox.ts';

beforeEach(() => {
  enterSandbox();
  writeFiles({ 'saved/manifest.json': scriptTestnet().testnet.manifest });
  writeClock('saved', 80_000);
  writePacedMark('saved', { singleProcess: false, manualClock: true, saved: true });

  vi.spyOn(build, 'nodeScriptPath').mockReturnValue('never-started.mjs');
  vi.spyOn(copying, 'copyTestnet').mockImplementation(async (from, to) => {
    cpSync(from, to, { recursive: true });
    return { dir: to, manifest: { nodes: [] } };
  });
  // Any running testnet may have the manifest's ports.
  vi.spyOn(ports, 'holdPorts').mockResolvedValue({});
  vi.spyOn(pacedUp, 'bringUpPaced').mockResolvedValue([]);
});

const restore = (options = '') => runTyped(`testnet up --from saved --json --dir copy ${options}`);

it('starts a copy with the saved clock, on the ports that were asked for', async () => {
  expect(await restore('--port-base 23000')).toMatchObject({ code: 0 });

  expect(copying.copyTestnet).toHaveBeenCalledWith(resolve('saved'), resolve('copy'), { portBase: 23_000 });
  expect(pacedUp.bringUpPaced.mock.lastCall[0].testnet.dir).toBe(resolve('copy'));
  expect(readPacedMark('copy')).toEqual({ singleProcess: false, manualClock: true });
});

it.each([
  ['', true],
  ['--paced', undefined],
])("gives the test kit's folder with %j a manual clock: %s", async (options, isManual) => {
  rmSync('saved/paced.json');

  expect(await restore(options)).toMatchObject({ code: 0 });
  expect(readPacedMark('copy').manualClock).toBe(isManual);
});

it.each([
  ['up --dir saved', 'holds a saved testnet'],
  ['advance --dir saved', 'holds a saved testnet'],
  ['up --from saved --dir saved/inner', 'is inside the folder'],
  ['up --from saved --dir used', 'is not empty'],
])('refuses %s', async (line, error) => {
  writeFiles({ 'used/mine': '' });

  expect((await runTyped(`testnet ${line}`)).err).toContain(error);
  expect(copying.copyTestnet).not.toHaveBeenCalled();
  expect(pacedUp.bringUpPaced).not.toHaveBeenCalled();
});

it('refuses a folder without its chain time', async () => {
  rmSync('saved/clock.json');

  expect((await restore()).err).toContain('has no saved chain time');
});

it('removes half a copy, so that the same command works afterwards', async () => {
  copying.copyTestnet.mockImplementationOnce(async (_, to) => {
    writeFiles({ [join(to, 'part')]: '' });
    throw failWith('STORE_RECORD_DAMAGED');
  });

  expect((await restore()).err).toContain('STORE_RECORD_DAMAGED');
  expect((await restore()).code).toBe(0);
});

it('makes the copy the most recent testnet only if it starts, and else names it in the remedy', async () => {
  rememberTestnet(resolve('earlier'));
  pacedUp.bringUpPaced.mockImplementationOnce(async (_, { isPrivate }) => {
    expect(isPrivate).toBe(true);
    throw new WattmeshError({
      code: 'TESTNET_NOT_READY',
      message: 'late',
      remedy: 'see: wattmesh testnet logs',
    });
  });

  const { err } = await runTyped('testnet up --from saved');
  const [copy] = listTestnetFolders();
  expect(resolveLinks(/testnet logs --dir '?"?([^'"\n]+)/.exec(err)[1])).toBe(copy);
  expect(currentTestnet()).toBe(resolve('earlier'));

  await restore();
  expect(currentTestnet()).toBe(resolve('copy'));
});
