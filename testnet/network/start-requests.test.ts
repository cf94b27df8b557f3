/** A command that asks a testnet's supervisor for a start learns why it has failed. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { METERS } from '../../node/inputs/community/folder.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import * as control from '../launcher/control.ts';
import { markPaced } from '../launcher/paced-mark.ts';
import { ownRecord } from '../launcher/processes.ts';
import { type Testnet, writeState } from '../launcher/state.ts';
import * as up from '../launcher/up.ts';
import { scriptTestnet } from '../testing/scripted-testnet.ts';
import { ownNetwork } from './network.ts';

const { startStoppedNode } = control;
const { signal } = new AbortController();
const CRASH = { code: 'NODE_CRASHED', message: 'it exited', remedy: 'read', details: { logLines: ['why'] } };
let testnet: Testnet;
let network: ReturnType<typeof ownNetwork>;

beforeEach(async () => {
  const net = scriptTestnet();
  testnet = net.testnet;
  for (const name of ['n02', METERS]) net.exit(name);
  markPaced(testnet, { singleProcess: false });
  writeState(testnet.dir, { version: 1, startedMs: 0, supervisor: ownRecord(testnet.dir) });

  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  vi.spyOn(up, 'bringUp').mockResolvedValue([]);
  network = ownNetwork(testnet, { start: { signal, bound: true } });
  await network.launch({ testnet });
});

afterEach(async () => {
  vi.spyOn(control, 'stopTestnet').mockResolvedValue(null);
  await network.close();
  vi.useRealTimers();
  vi.restoreAllMocks();
});

/** The error of a command whose start fails in the supervisor. */
async function failStart(name: string, error: Error, startLimitMs = 60_000) {
  vi.spyOn(control, 'startStoppedNode').mockRejectedValue(error);

  const outcome = startStoppedNode(testnet, name, { signal, bound: false, startLimitMs }).catch((e) => e);
  await vi.advanceTimersToNextTimerAsync();
  return outcome;
}

it.each(['n02', METERS])('passes on why %s did not start', async (name) => {
  expect(await failStart(name, new WattmeshError(CRASH))).toMatchObject(CRASH);
});

it("passes on the system's error", async () => {
  expect((await failStart('n02', new Error('spawn EAGAIN'))).message).toContain('n02: spawn EAGAIN');
});

it('waits on after an earlier failure, while the start of another command is under way', async () => {
  await failStart('n02', new WattmeshError(CRASH));

  const running = new WattmeshError({ ...CRASH, code: 'NODE_RUNNING' });
  expect((await failStart('n02', running, 150)).code).toBe('NODE_START_TIMEOUT');
});
