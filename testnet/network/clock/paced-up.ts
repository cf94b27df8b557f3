/** `testnet up` for a paced testnet: starts its supervisor, or asks the one that runs for the stopped nodes. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import { mapPool } from '../../../node/daemon/rpc/concurrency.ts';
import { METERS } from '../../../node/inputs/community/folder.ts';
import { WattmeshError } from '../../../node/platform/util/errors.ts';
import { listAwaited } from '../../launcher/awaited.ts';
import { stopTestnet } from '../../launcher/control.ts';
import { type StartOptions, waitForPeers } from '../../launcher/launcher.ts';
import { rememberTestnet } from '../../launcher/locate.ts';
import { hasMeters, runningMeters } from '../../launcher/meters.ts';
import { supervisorLogPath } from '../../launcher/paced-mark.ts';
import { livingSupervisor, runningNodes, type Testnet } from '../../launcher/state.ts';
import { listUpNodes, type Opened, STOP_GRACE_MS, type UpNode } from '../../launcher/up.ts';
import { raceSignal } from '../../setup/wait.ts';
import { ownNetwork } from '../network.ts';
import type { StartMessage } from '../supervisor.ts';

/** Starts the supervisor in a session of its own, and relays its progress until the testnet is ready. */
async function startSupervisor(dir: string, options: StartOptions): Promise<UpNode[]> {
  const log = supervisorLogPath(dir);
  const output = openSync(log, 'a');
  const words = [join(dirname(options.nodeScript), 'cli.mjs'), 'testnet', 'up', '--supervise', '--dir', dir];
  const child = spawn(process.execPath, words, {
    detached: true,
    stdio: ['ignore', output, output, 'ipc'],
    windowsHide: true,
  });
  closeSync(output);

  const ready = new Promise<UpNode[]>((resolve, reject) => {
    child.on('message', (message: StartMessage) => {
      if ('progress' in message) options.onProgress(...message.progress);
      else if ('note' in message) options.onNote?.(message.note);
      else if ('nodes' in message) resolve(message.nodes);
      else reject(new WattmeshError(message.error));
    });

    const message = "the testnet's supervisor exited during startup";
    child.once('error', reject);
    child.once('disconnect', () =>
      reject(new WattmeshError({ code: 'TESTNET_NOT_READY', message, remedy: `read its log: ${log}` })),
    );
  });

  try {
    const nodes = await raceSignal(ready, options.signal);
    child.disconnect();
    child.unref();
    return nodes;
  } catch (error) {
    // It stops the nodes that it has started.
    if (child.kill('SIGTERM')) await once(child, 'exit');
    throw error;
  }
}

async function restartStopped(testnet: Testnet, start: StartOptions): Promise<UpNode[]> {
  const { dir, manifest } = testnet;
  const { faults } = ownNetwork(testnet, { start });
  const running = runningNodes(dir, manifest);
  const down = manifest.nodes.filter(({ name }) => !running.has(name));

  // A node that fails does not keep the others down.
  let started = 0;
  const errors: unknown[] = [];
  await mapPool(down, availableParallelism(), async ({ name }, i) => {
    start.signal.throwIfAborted();
    await faults.start(name).then(
      () => start.onProgress(++started, down.length, 'nodes started'),
      (error: unknown) => {
        errors[i] = error;
      },
    );
  });
  if (errors.length > 0) throw errors.find((error) => error !== undefined);

  if (hasMeters(manifest) && runningMeters(dir) === null) await faults.start(METERS);

  await waitForPeers(listAwaited(testnet), start);
  return listUpNodes(testnet);
}

/** Starts a paced testnet, or its stopped nodes, as `bringUp` does in real time. */
export async function bringUpPaced({ testnet, ports }: Opened, start: StartOptions): Promise<UpNode[]> {
  await ports.releaseAll();
  if (!start.isPrivate) rememberTestnet(testnet.dir);
  if (livingSupervisor(testnet.dir) !== null) return restartStopped(testnet, start);

  // The nodes of a supervisor that has just died may still be shutting down.
  await stopTestnet(testnet, STOP_GRACE_MS);
  return startSupervisor(testnet.dir, start);
}
