import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { choosePorts, keepPorts } from './kept-ports.ts';

let path: string;
beforeEach(() => {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-ports-'));
  path = join(dir, 'ports.json');
  return () => rmSync(dir, { recursive: true });
});

/** Chooses and keeps the ports as a start does. */
async function start(settings = {}) {
  const unset = () => ({ host: '127.0.0.1', port: 0 });
  const metering = { ...unset(), broker: 'embedded' };
  const config = { metering, p2p: unset(), rpc: unset(), homePage: unset(), ...settings };

  const choice = await choosePorts(config, path);
  keepPorts(path, choice);
  const ports = Object.fromEntries(Object.entries(config).map(([name, section]) => [name, section?.port]));
  return { ports, changes: choice.changes };
}

async function occupy(port) {
  const server = createServer().listen(port, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return () => once(server.close(), 'close');
}

it('gives each listener its own port from 10100 to 19999, and the same one at the next start', async () => {
  const first = await start();
  const ports = Object.values(first.ports);

  expect(new Set(ports).size).toBe(4);
  expect(ports.filter((port) => port < 10_100 || port > 19_999)).toEqual([]);
  expect(await start()).toEqual({ ports: first.ports, changes: [] });
});

it('keeps one substitute while the port is taken, and returns to the first', async () => {
  const { ports } = await start();
  const free = await occupy(ports.p2p);

  const moved = await start();
  expect(moved.ports).toEqual({ ...ports, p2p: moved.changes[0].port });
  expect(moved.ports.p2p).not.toBe(ports.p2p);
  expect(moved.changes).toMatchObject([
    { cause: `p2p.port ${ports.p2p} is taken`, remedy: expect.stringContaining('nodes that dial this one') },
  ]);
  expect(await start()).toEqual(moved);

  await free();
  expect(await start()).toEqual({ ports, changes: [] });
});

it('gives way to a port that the settings name for another listener', async () => {
  const { ports } = await start();
  const later = await start({ rpc: { host: '127.0.0.1', port: ports.p2p } });

  expect(later.ports.rpc).toBe(ports.p2p);
  expect(later.changes).toMatchObject([{ cause: `p2p.port ${ports.p2p} is taken` }]);
});

it('leaves fixed ports and closed listeners alone, and then writes no file', async () => {
  const { ports } = await start({
    metering: { broker: 'mqtt://broker.invalid', port: 0 },
    p2p: { listen: false, port: 0 },
    rpc: { port: 8645 },
    homePage: undefined,
  });

  expect(ports).toEqual({ metering: 0, p2p: 0, rpc: 8645 });
  expect(existsSync(path)).toBe(false);
});

it.each(['', '{"rpc": [', '{"rpc": [70000]}', '{"rpc": []}', 'null'])(
  'reports the damaged file %j once, and replaces it',
  async (text) => {
    writeFileSync(path, text);
    const { ports, changes } = await start({ metering: null, homePage: undefined });

    expect(changes.map(({ cause, port }) => [cause, port])).toEqual([
      [`${path} is damaged`, ports.p2p],
      [`${path} is damaged`, ports.rpc],
    ]);
    expect(await start({ metering: null, homePage: undefined })).toEqual({ ports, changes: [] });
  },
);
