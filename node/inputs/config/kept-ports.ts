/** `ports.json`: the ports that a node has chosen for the listeners whose port is 0. */
import { randomInt } from 'node:crypto';
import { existsSync } from 'node:fs';
import { createServer } from 'node:net';
import * as z from 'zod';
import { writeFileAtomic } from '../../platform/files/atomic-write.ts';
import { hasCode } from '../../platform/util/errors.ts';
import { bindHost } from '../../platform/util/hosts.ts';
import { readJsonFile } from './json-file.ts';
import type { NodeConfig } from './node-config.ts';

/** Above 10080, which browsers refuse, and below the ports of testnets and of outgoing connections. */
const FIRST_PORT = 10_100;
const LAST_PORT = 19_999;
const DRAWS = 200;

/** By section of the settings: the first choice, and then the latest substitute for it. */
const KeptPorts = z.record(z.string(), z.array(z.int().min(1).max(65_535)).min(1));
type KeptPorts = z.infer<typeof KeptPorts>;

/** Who knows each listener's port. */
const USERS = {
  metering: 'the meters',
  p2p: 'the owners of the nodes that dial this one',
  rpc: 'the users of the dashboard and JSON-RPC',
  homePage: 'the users of "My home"',
};

export interface Listener {
  host: string;
  port: number;
}

export interface PortChoice {
  /** The content of the file after this choice; null if it stays as it is. */
  toKeep: KeptPorts | null;
  /** The listeners that do not get their first port. */
  changes: { cause: string; port: number; remedy: string }[];
}

function listListeners({ metering, p2p, rpc, homePage }: NodeConfig): [keyof typeof USERS, Listener][] {
  const listeners: [keyof typeof USERS, Listener | null | undefined][] = [
    ['metering', metering?.broker === 'embedded' ? metering : null],
    ['p2p', p2p.listen === false ? null : p2p],
    ['rpc', rpc],
    ['homePage', homePage],
  ];
  return listeners.flatMap(([name, listener]) => (listener ? [[name, listener]] : []));
}

/** Windows refuses its reserved ports with EACCES. Any other error concerns the host, and the listener reports it. */
function isFree({ host, port }: Listener): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', ({ code }: NodeJS.ErrnoException) =>
      resolve(code !== 'EADDRINUSE' && code !== 'EACCES'),
    );
    server.listen({ host: host === '*' ? '0.0.0.0' : bindHost(host), port, exclusive: true }, () =>
      server.close(() => resolve(true)),
    );
  });
}

/** If none is free, the result is 0, with which the system chooses. */
async function findFreePort(host: string, ports: readonly number[]): Promise<number> {
  for (const port of ports) if (await isFree({ host, port })) return port;
  return 0;
}

/** Null if the file is damaged. */
export function readKeptPorts(path: string): KeptPorts | null {
  try {
    return existsSync(path) ? readJsonFile(path, KeptPorts) : {};
  } catch (error) {
    if (hasCode(error, 'CONFIG_INVALID')) return null;
    throw error;
  }
}

/** Replaces each port 0 in `config` by the port kept in the file at `path`, or else by a free one. Writes nothing. */
export async function choosePorts(config: NodeConfig, path: string): Promise<PortChoice> {
  const listeners = listListeners(config);
  const unset = listeners.filter(([, { port }]) => port === 0);
  if (unset.length === 0) return { toKeep: null, changes: [] };

  const before = readKeptPorts(path);
  const kept = { ...before };
  const changes: PortChoice['changes'] = [];

  for (const [name, listener] of unset) {
    const known = kept[name] ?? [];
    const drawn = Array.from({ length: DRAWS }, () => randomInt(FIRST_PORT, LAST_PORT + 1));
    const candidates = [...known, ...drawn.filter((port) => !Object.values(kept).flat().includes(port))];

    // None of these listeners is open yet, so a port that another one will take still looks free.
    const unclaimed = candidates.filter((port) => listeners.every(([, other]) => other.port !== port));
    const port = await findFreePort(listener.host, unclaimed);
    listener.port = port;

    const [first = port] = known;
    if (port !== 0 && !known.includes(port)) kept[name] = [...new Set([first, port])];

    if (before === null) {
      const remedy = `tell ${USERS[name]} that ${name}.port is now ${port}`;
      changes.push({ cause: `${path} is damaged`, port, remedy });
    } else if (port !== first) {
      const remedy = `free port ${first} and restart the node; or set ${name}.port to ${port} in node.json, and tell ${USERS[name]}`;
      changes.push({ cause: `${name}.port ${first} is taken`, port, remedy });
    }
  }

  return { toKeep: JSON.stringify(kept) === JSON.stringify(before) ? null : kept, changes };
}

export function keepPorts(path: string, { toKeep }: PortChoice): void {
  if (toKeep !== null) writeFileAtomic(path, `${JSON.stringify(toKeep)}\n`);
}
