/** What the modules of a testnet's owner share. */
import { formatResume } from '../../node/daemon/testnet-support/paced-file.ts';
import { listStopped } from '../../node/daemon/testnet-support/stop-marks.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { type FolderSecret, readGuardedToken } from '../../node/inputs/config/folder-secrets.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import type { StartOptions } from '../launcher/launcher.ts';
import { runningNodes, type Testnet } from '../launcher/state.ts';
import type { TestnetClock } from './clock/clock.ts';

export interface NetworkParts {
  readonly testnet: Testnet;
  /** Its signal also aborts when the network is closed. */
  readonly start: StartOptions;
  readonly clock: TestnetClock;
}

export function listAddresses({ manifest }: Testnet): NodeAddress[] {
  return manifest.nodes.map(({ name, rpcPort, roles }) => ({
    name,
    url: `http://127.0.0.1:${rpcPort}`,
    isLight: roles.includes('light'),
  }));
}

export function readNodeToken({ dir }: Testnet, name: string): FolderSecret | null {
  return readGuardedToken(nodeFolder(dir, name));
}

/** The nodes whose process runs and is not paused. */
export function listRunning(testnet: Testnet): NodeAddress[] {
  const running = runningNodes(testnet.dir, testnet.manifest);
  const stopped = listStopped(testnet.dir, testnet.manifest.nodes);
  return listAddresses(testnet).filter(({ name }) => running.has(name) && !stopped.includes(name));
}

export function hasFullNode(testnet: Testnet): boolean {
  return listRunning(testnet).some(({ isLight }) => !isLight);
}

/** Describes a testnet of which no full node runs. */
export function nameOutage(testnet: Testnet): string {
  return `no ${listRunning(testnet).length === 0 ? '' : 'full '}node is running`;
}

/** Describes an outage like `nameOutage`, and adds the command that ends it. */
export function describeOutage(testnet: Testnet): { message: string; remedy: string } {
  const { dir, manifest } = testnet;
  const processes = runningNodes(dir, manifest);
  const paused = listAddresses(testnet).flatMap(({ name, isLight }) =>
    processes.has(name) && !isLight ? name : [],
  );

  return {
    message: `${nameOutage(testnet)} in ${dir}`,
    remedy:
      paused.length > 0
        ? `resume them: wattmesh testnet resume ${paused.join(' ')}`
        : `start them: ${formatResume(dir)}`,
  };
}
