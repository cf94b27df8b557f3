/** Starts, saves and closes the network of `startTestnet`. */
import '../../node/platform/util/polyfill.ts';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as z from 'zod';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import { copyTestnet } from '../launcher/copy.ts';
import { startBase } from '../launcher/start-base.ts';
import { findTestnet, readClock, writeClock } from '../launcher/state.ts';
import { type Opened, openTestnet } from '../launcher/up.ts';
import { advance } from '../network/advance.ts';
import { BACKDATE_MS } from '../network/clock.ts';
import { type Network, ownNetwork } from '../network/network.ts';
import { overrideSettings } from '../setup/node-settings.ts';
import { createHandle, listNamedNodes, parseArgument } from './handle.ts';
import type { Testnet, TestnetOptions } from './interface.ts';
import { nameLogs, watchFailures } from './logs.ts';
import { findNode, type NamedNode } from './names.ts';
import { checkTestnetOptions, loadDescription } from './options.ts';
import { createWorld } from './world.ts';

function reopen(dir: string, singleProcess?: boolean): Promise<Opened> {
  return openTestnet({ dir, singleProcess, fresh: false });
}

async function applySettings(opened: Opened, { nodeSettings = {} }: TestnetOptions): Promise<Opened> {
  const { testnet, ports } = opened;
  try {
    for (const [name, settings] of Object.entries(nodeSettings)) {
      overrideSettings(testnet.dir, findNode(listNamedNodes(testnet), name).node, settings);
    }
    return opened;
  } catch (error) {
    await ports.releaseAll();
    throw error;
  }
}

async function openNetwork(
  options: TestnetOptions,
  dir: string,
  signal: AbortSignal,
): Promise<{ network: Network; opened: Opened }> {
  const { from, realTime, singleProcess, speed = Number.POSITIVE_INFINITY } = options;
  const start = { ...startBase(signal), bound: true, isPrivate: true, onProgress: () => {} };

  if (from === undefined) {
    const clock = !realTime && { speed, backdateMs: BACKDATE_MS };
    const opened = await openTestnet({
      ...(await loadDescription(options, signal)),
      ...clock,
      dir,
      fresh: true,
    }).then((created) => applySettings(created, options));
    return {
      opened,
      network: ownNetwork(opened.testnet, { start, pacing: realTime ? null : { speed, singleProcess } }),
    };
  }

  const startMs = readClock(findTestnet(from).dir);
  if (startMs === null)
    throw usageError(`${from} has no saved chain time`, 'pass a folder that net.save() wrote');

  await copyTestnet(from, dir);
  const opened = await applySettings(await reopen(dir, singleProcess), options);
  return {
    opened,
    network: ownNetwork(opened.testnet, { start, pacing: { speed, startMs, singleProcess } }),
  };
}

async function save(network: Network, target: string): Promise<void> {
  const { dir } = network.testnet;
  if (existsSync(target) && readdirSync(target).length > 0) {
    throw new WattmeshError({
      code: 'TESTNET_EXISTS',
      message: `${target} is not empty`,
      remedy: 'save into a new folder',
    });
  }

  // The restart would end the faults unasked.
  if (network.faults.isActive()) {
    throw usageError(
      'cannot save a testnet that has a fault or a stopped node',
      'first undo it with heal, start, resume, skew or mining_start',
    );
  }

  await network.halt();
  try {
    await copyTestnet(dir, target);
    writeClock(target, network.clock.nowMs());
  } finally {
    await network.launch(await reopen(dir));
  }
}

/** `signal` stands in for the caller's, which cannot enter this thread. */
export async function launchKit(
  options: TestnetOptions,
  signal: AbortSignal,
): Promise<{ net: Omit<Testnet, symbol>; nodes: NamedNode[] }> {
  checkTestnetOptions(options);

  const dir = options.dir ?? mkdtempSync(join(tmpdir(), 'wattmesh-testnet-'));
  let isKept = options.dir !== undefined;
  const removeFolder = (): void => {
    if (!isKept) rmSync(dir, { recursive: true, force: true });
  };

  const { network, opened } = await openNetwork(options, dir, signal).catch((error: unknown) => {
    removeFolder();
    throw error;
  });

  try {
    await network.launch(opened);
    await advance(network, { blocks: 0 });
  } catch (error) {
    // The folder stays, because the error points to its logs.
    await network.close();
    throw nameLogs(error, network.testnet.dir);
  }

  const handle = createHandle(network, BigInt(network.testnet.manifest.seed));
  const waits = {
    ...handle,
    save: (target: string) =>
      network.takeTurn(() => save(network, parseArgument(z.string().min(1), target, "save('./saved')"))),
  };

  const net = {
    ...handle,
    ...createWorld(network, handle),
    ...watchFailures(waits, handle.dir, () => {
      isKept = true;
    }),
    async close() {
      // It ends the waits in progress, as after a test's timeout, and their failure keeps the folder.
      await network.close();
      removeFolder();
    },
  };
  return { net, nodes: listNamedNodes(network.testnet) };
}
