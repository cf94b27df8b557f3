/** A contiguous range of TCP ports, held by real listeners until the nodes take them over. */
import { randomInt } from 'node:crypto';
import { createServer, type Server } from 'node:net';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { waitUntil } from './wait.ts';

const HOST = '127.0.0.1';
/** Below the ephemeral port range. */
const FIRST_PORT = 20_000;
const LAST_PORT = 31_999;
const ATTEMPTS = 64;
/** The nodes of a testnet whose folder was just deleted hold their ports for a moment longer. */
const RELEASE = { limitMs: 2500, pollMs: 100 };

/**
 * A node's ports are unbound while it starts or is down. So that no other launcher takes them then, free ranges are whole
 * blocks, and a launcher claims each block by listening on a guard port above `LAST_PORT`.
 */
const BLOCK_PORTS = 20;
const BLOCKS = (LAST_PORT + 1 - FIRST_PORT) / BLOCK_PORTS;
/** A process keeps its latest claims until it exits. */
const KEPT_CLAIMS = 24;
const claims: PortRange[] = [];

export interface PortRange {
  base: number;
  /** Releases some ports just before a node binds them. */
  release(ports: readonly number[]): Promise<void>;
  releaseAll(): Promise<void>;
}

function listen(port: number): Promise<Server | null> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.unref();
    server.once('error', () => resolve(null));
    server.listen({ host: HOST, port, exclusive: true }, () => resolve(server));
  });
}

function close(server: Server): Promise<void> {
  return new Promise((resolve) => server.close(() => resolve()));
}

/** Whether a loopback port is free. */
export async function isPortFree(port: number): Promise<boolean> {
  const server = await listen(port);
  if (server === null) return false;
  await close(server);
  return true;
}

/** Reserves all ports, or none and returns the busy one. */
async function tryHoldPorts(ports: readonly number[]): Promise<Map<number, Server> | number> {
  const held = new Map<number, Server>();
  for (const port of ports) {
    const server = await listen(port);
    if (server === null) {
      await Promise.all([...held.values()].map(close));
      return port;
    }
    held.set(port, server);
  }

  return held;
}

/** Holds the ports like `tryHoldPorts`, but waits a moment for a busy one. */
async function waitForPorts(ports: readonly number[]): ReturnType<typeof tryHoldPorts> {
  const hold = async () => {
    const held = await tryHoldPorts(ports);
    return { awaited: typeof held === 'number' ? `port ${held}` : null, held };
  };
  return (await waitUntil(hold, RELEASE)).held;
}

function createRange(base: number, held: Map<number, Server>): PortRange {
  const release = async (ports: readonly number[]): Promise<void> => {
    const servers = ports.flatMap((port) => held.get(port) ?? []);
    for (const port of ports) held.delete(port);
    await Promise.all(servers.map(close));
  };
  return { base, release, releaseAll: () => release([...held.keys()]) };
}

export function portBusyError(port: number, remedy: string): WattmeshError {
  return new WattmeshError({
    code: 'PORT_BUSY',
    message: `port ${port} on ${HOST} is in use by another program`,
    remedy,
    details: { port },
  });
}

/** Reserves exactly these ports, with the first as the base. Throws PORT_BUSY naming the port in use. */
export async function holdPorts(ports: readonly number[]): Promise<PortRange> {
  const held = await tryHoldPorts(ports);
  if (typeof held === 'number') {
    throw portBusyError(held, 'stop that program, or create a new testnet in another --dir');
  }
  return createRange(ports[0]!, held);
}

function listPorts(first: number, count: number): number[] {
  return Array.from({ length: count }, (_, i) => first + i);
}

const findBlock = (port: number): number => Math.floor((port - FIRST_PORT) / BLOCK_PORTS);

/** Claims and reserves a random range, or returns the busy port. */
async function claimRange(count: number): Promise<PortRange | number> {
  const blocks = Math.ceil(count / BLOCK_PORTS);
  const block = randomInt(BLOCKS - blocks + 1);
  const guards = await tryHoldPorts(listPorts(LAST_PORT + 1 + block, blocks));
  if (typeof guards === 'number') return guards;

  const first = FIRST_PORT + block * BLOCK_PORTS;
  const claim = createRange(first, guards);
  const held = await tryHoldPorts(listPorts(first, count));
  if (typeof held === 'number') {
    await claim.releaseAll();
    return held;
  }

  claims.push(claim);
  if (claims.length > KEPT_CLAIMS) await claims.shift()!.releaseAll();
  return createRange(first, held);
}

/** Reserves `count` contiguous ports, from `base` where it is given; throws PORT_BUSY, PORT_RANGE. */
export async function reservePorts(count: number, base?: number): Promise<PortRange> {
  if (base !== undefined) {
    if (!Number.isInteger(base) || base < 1 || base + count - 1 > 65_535) {
      throw new WattmeshError({
        code: 'PORT_RANGE',
        message: `invalid port range: ${count} ports from ${base} do not fit in 1-65535`,
        remedy: `use a --port-base between 1024 and ${65_536 - count}`,
        details: { base, count },
      });
    }

    const held = await waitForPorts(listPorts(base, count));
    if (typeof held !== 'number') return createRange(base, held);
    throw portBusyError(held, 'choose another --port-base, or omit it to select a free range');
  }

  let taken = 0;
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const range = await claimRange(count);
    if (typeof range !== 'number') return range;
    taken = range;
  }

  throw portBusyError(taken, `free some ports between ${FIRST_PORT} and ${LAST_PORT}, or set --port-base`);
}

/** Whether a launcher has claimed the block of one of these ports, and may be about to bind it. */
async function isAnyClaimed(ports: readonly number[]): Promise<boolean> {
  for (const port of ports.filter((each) => each >= FIRST_PORT && each <= LAST_PORT)) {
    if (!(await isPortFree(LAST_PORT + 1 + findBlock(port)))) return true;
  }
  return false;
}

/** Reserves the first `count` contiguous free ports after a testnet's `last` one; a random range if none are near. */
export async function reservePortsAfter(last: number, count: number): Promise<PortRange> {
  for (let base = last + 1; base <= last + ATTEMPTS && base + count - 1 <= 65_535; base++) {
    const ports = listPorts(base, count);

    // The claim on the block of `last` is that testnet's own.
    const foreign = ports.filter((port) => findBlock(port) !== findBlock(last));
    if (await isAnyClaimed(foreign)) continue;

    const held = await tryHoldPorts(ports);
    if (typeof held !== 'number') return createRange(base, held);
  }

  return reservePorts(count);
}
