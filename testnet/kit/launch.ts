/** Starts, saves and closes the network of `startTestnet`. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as z from 'zod';
import { checkFolder } from '../../node/platform/files/folder-watch.ts';
import { keepFolder, TEMPORARY_PREFIX } from '../launcher/kept-folders.ts';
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

export interface LaunchedKit {
  net: Omit<Testnet, symbol>;
  nodes: NamedNode[];
  /** Stops the processes, and leaves the folder to `close`. */
  halt(): Promise<void>;
  /** Has `close` keep the folder. */
  keep(): void;
}

/** Launches the kit's testnet. `signal` stands in for the caller's, which cannot enter this thread. */
export async function launchKit(options: TestnetOptions, signal: AbortSignal): Promise<LaunchedKit> {
  checkTestnetOptions(options);

  const dir = options.dir ?? mkdtempSync(join(tmpdir(), TEMPORARY_PREFIX));
  let isKept = process.env.WATTMESH_KEEP === '1';
  const keep = (): void => {
    isKept = true;
  };
  const releaseFolder = (): void => {
    if (options.dir !== undefined) return;

    if (isKept) keepFolder(dir);
    else rmSync(dir, { recursive: true, force: true });
  };

  const { network, opened } = await openNetwork(options, dir, signal).catch((error: unknown) => {
    releaseFolder();
    throw error;
  });

  let isLost: boolean | undefined;
  const halt = async (): Promise<void> => {
    // Whatever stands at the path of a lost folder is not ours.
    isLost ??= checkFolder(dir) !== null;

    // It ends the waits in progress, as after a test's timeout, and their failure keeps the folder.
    await network.close();
  };
  const close = async (): Promise<void> => {
    await halt();
    if (!isLost) releaseFolder();
  };

  try {
    await network.launch(opened);
    await advance(network, { blocks: 0 });
  } catch (error) {
    // The folder stays, because the error points to its logs.
    keep();
    await close();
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
    ...watchFailures(waits, handle.dir, keep),
    close,
  };
  return { net, nodes: listNamedNodes(network.testnet), halt, keep };
}
