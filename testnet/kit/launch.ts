/** Starts, saves and closes the network of `startTestnet`. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as z from 'zod';
import { checkFolder } from '../../node/platform/files/folder-watch.ts';
import { startBase } from '../launcher/start-base.ts';
import { type Opened, openTestnet } from '../launcher/up.ts';
import { advance } from '../network/clock/advance.ts';
import { BACKDATE_MS } from '../network/clock/clock.ts';
import { type Network, ownNetwork } from '../network/network.ts';
import { copySaved, saveNetwork } from '../network/save.ts';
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
  const start = {
    ...startBase(signal),
    bound: true,
    isPrivate: true,
    outlivesTestnet: true,
    onProgress: () => {},
  };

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

  const startMs = await copySaved(from, dir);
  const opened = await applySettings(await reopen(dir, singleProcess), options);
  return {
    opened,
    network: ownNetwork(opened.testnet, { start, pacing: { speed, startMs, singleProcess } }),
  };
}

/** Launches the kit's testnet. `signal` stands in for the caller's, which cannot enter this thread. */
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
      network.takeTurn(async () => {
        await saveNetwork(network, parseArgument(z.string().min(1), target, "save('./saved')"));
      }),
  };

  const net = {
    ...handle,
    ...createWorld(network, handle),
    ...watchFailures(waits, handle.dir, () => {
      isKept = true;
    }),
    async close() {
      // Whatever stands at the path of a lost folder is not ours.
      isKept ||= checkFolder(dir) !== null;

      // It ends the waits in progress, as after a test's timeout, and their failure keeps the folder.
      await network.close();
      removeFolder();
    },
  };
  return { net, nodes: listNamedNodes(network.testnet) };
}
