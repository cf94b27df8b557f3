/** A real node with all its listeners open on loopback: JSON-RPC, "My home", the embedded broker and the peer port. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '../../node/platform/util/testing/port.ts';
import { type Daemon, startDaemon, wattmesh } from './daemon.ts';

export const METER_ID = 'p-0000';

export interface OpenNode extends Daemon {
  dir: string;
  homePort: number;
  brokerPort: number;
  /** The meter's password at the broker. */
  password: string;
}

async function run(...argv: string[]): Promise<string> {
  const { code, out, err } = await wattmesh(...argv);
  if (code !== 0) throw new Error(`${argv.join(' ')} failed: ${err}`);
  return out.trim();
}

export async function startOpenNode(): Promise<OpenNode> {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-open-'));
  await run('init', '--data-dir', dir, '--rpc-port', '0', '--p2p-port', '0');

  const homePort = await freePort();
  const brokerPort = await freePort();
  const path = join(dir, 'node.json');
  const settings = {
    ...JSON.parse(readFileSync(path, 'utf8')),
    homePage: { host: '127.0.0.1', port: homePort },
    metering: { port: brokerPort, meters: [{ id: METER_ID }] },
  };
  writeFileSync(path, JSON.stringify(settings));

  const node = await startDaemon(dir);
  const password = await run('meters', 'password', METER_ID, '--data-dir', dir);
  return { ...node, dir, homePort, brokerPort, password };
}
