/** The dashboard's link that `wattmesh status` prints. */
import { mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { replaceReadKey } from '../../../daemon/rpc/read-key.ts';
import { rpc, startTestServer } from '../../../daemon/rpc/testing/server.ts';
import { enterSandbox, runTyped, writeFiles } from '../../testing/sandbox.ts';

beforeEach(enterSandbox);

async function runStatus(isTerminal, options = '') {
  mkdirSync('home');
  const { url, readKeyPath } = await startTestServer({
    tokenPath: resolve('home/token'),
    privateReads: 'all',
  });
  const key = replaceReadKey(readKeyPath);
  writeFiles({
    'home/running.json': { url, p2p: [], pid: process.pid, startedMs: 0, peerId: 'peer', provesToken: true },
    'other-key': 'f'.repeat(32),
  });

  const { isTTY } = process.stdout;
  onTestFinished(() => void Object.assign(process.stdout, { isTTY }));
  Object.assign(process.stdout, { isTTY: isTerminal });
  return { url, key, ...(await runTyped(`status --data-dir home ${options}`)) };
}

it('holds a code that yields the key, and not the key itself', async () => {
  const { url, key, out } = await runStatus(true);
  const [, address, code] = /dashboard +(\S+)#code=(\S+)/.exec(out);

  expect([address, out.includes(key)]).toEqual([`${url}/`, false]);
  expect(await rpc(`${url}/link/key`, JSON.stringify(code))).toEqual({ key });
});

it('is not printed into a file or a pipe', async () => {
  const { code, out } = await runStatus(false);
  expect([code, out.includes('dashboard')]).toEqual([0, false]);
});

it('gives way to a note if the node refuses the key', async () => {
  const { code, lines } = await runStatus(true, '--read-key-file other-key');
  expect(code).toBe(0);
  expect(lines).toContain('dashboard no link (HTTP status 403); check the read key');
});
