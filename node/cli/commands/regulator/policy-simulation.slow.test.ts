import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { makeChain, writeChainFolder } from '../../../../testnet/testing/chain-folder.ts';
import { METHODS } from '../../../daemon/rpc/schema/methods.ts';
import { main } from '../../main.ts';
import { policyChangeOf } from './policy-simulation.ts';

let folder: string;
let server: Server;
let url: string;
let asked: unknown[];
const answer = METHODS.regulator_simulatePolicy.example().result;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'wattmesh-policy-'));
  asked = [];
  server = createServer((request, response) => {
    let body = '';
    request.on('data', (part) => {
      body += part;
    });
    request.on('end', () => {
      const { id, method, params } = JSON.parse(body);
      asked.push({ method, params });
      response.end(JSON.stringify({ jsonrpc: '2.0', id, result: answer }));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});

afterEach(() => {
  server.close();
  server.closeAllConnections();
  rmSync(folder, { recursive: true, force: true });
  process.exitCode = undefined;
  vi.restoreAllMocks();
});

async function run(...argv: string[]): Promise<{ code: number; out: string; err: string }> {
  const texts = { out: '', err: '' };
  const into = (key: 'out' | 'err') =>
    ((text: string) => {
      texts[key] += text;
      return true;
    }) as typeof process.stdout.write;
  vi.spyOn(process.stdout, 'write').mockImplementation(into('out'));
  vi.spyOn(process.stderr, 'write').mockImplementation(into('err'));
  const where = argv.includes('--data-dir') ? [] : ['--rpc', url];
  await main(['regulator', 'simulate-policy', ...argv, ...where]);

  vi.restoreAllMocks();
  return { code: Number(process.exitCode ?? 0), ...texts };
}

it('asks the node for an objective over a range of steps', async () => {
  const { code, out } = await run('--policy', 'none', '--from', '1', '--to', '3', '--json');
  expect({ code, result: JSON.parse(out) }).toEqual({ code: 0, result: answer });
  expect(asked).toEqual([
    {
      method: 'regulator_simulatePolicy',
      params: { change: { objective: 'none' }, fromStep: 1, toStep: 3 },
    },
  ]);
});

it('shows the differences in EUR', async () => {
  const { out } = await run('--policy', 'none');
  expect(out).toMatch(/bonuses +0\.0150 EUR +0\.0000 EUR +-0\.0150 EUR/);
  expect(out).toMatch(/p-0003 +0\.1350 +0\.1500 +0\.0150 +1\/1 1\.02\/1\.00 +1\/1 1\.00\/1\.00/);
  expect(out).toContain('matches the state root of the chain');
});

it('reads a policy from a file, and reports an unreadable one', async () => {
  const file = join(folder, 'policy.json');
  writeFileSync(file, '{"tariff": {"vatBps": 1000}}');
  expect(policyChangeOf(file)).toEqual({ tariff: { vatBps: 1000 } });
  const { code, err } = await run('--policy', 'maximise-happiness');
  expect({ code, asked }).toEqual({ code: 2, asked: [] });
  expect(err).toContain('maximise-community-profit');
});

it('replays a data folder whose node is down, and leaves it as it is', async () => {
  const home = join(folder, 'node');
  await writeChainFolder(home, await makeChain(5, 60), { seeds: [], peerKey: 1 });
  const files = () => readdirSync(join(home, 'chain')).sort();
  const before = files();
  const { code, out } = await run('--policy', 'none', '--data-dir', home, '--json');
  expect({ code, asked }).toEqual({ code: 0, asked: [] });
  const replayed = JSON.parse(out);
  expect(replayed).toMatchObject({ exact: true, policy: { simulated: { objective: 'none' } } });
  expect(replayed.blocks).toBeGreaterThanOrEqual(60);
  expect(replayed.settledSteps).toBeGreaterThan(0);
  expect(files()).toEqual(before);
  const wrong = await run('--policy', 'none', '--data-dir', home, '--from', '3', '--to', '2');
  expect(wrong).toMatchObject({ code: 2, err: expect.stringContaining('fromStep must not exceed toStep') });
});
