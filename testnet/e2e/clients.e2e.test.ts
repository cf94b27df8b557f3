/** Third-party clients against a real node: curl, and those that `npm run test:clients` installs. */
import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findProgram } from '../../node/cli/commands/doctor/checks.ts';
import { METHOD_NAMES } from '../../node/daemon/rpc/schema/methods.ts';
import { initNode } from '../../node/daemon/setup/init.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
// @ts-expect-error A script without types.
import { CLIENTS, openRpcErrors } from '../../scripts/clients/clients.mjs';
import { build, type Daemon, startDaemon } from '../testing/daemon.ts';

const LIMIT_MS = 300_000;
const INSTALLED = existsSync(fileURLToPath(new URL('../../scripts/clients/node_modules', import.meta.url)));
const CURL = findProgram(['curl'], process.env);
const dataDir = join(mkdtempSync(join(tmpdir(), 'wattmesh-clients-')), 'node');
let node: Daemon;

beforeAll(async () => {
  await build();
  await initNode({ preset: 'demo', dataDir, rpcPort: 0, p2pPort: 0, p2pHost: '127.0.0.1' });
  node = await startDaemon(dataDir);
}, LIMIT_MS);
afterAll(async () => {
  await node?.stop();
  rmSync(join(dataDir, '..'), { recursive: true, force: true });
});

describe.skipIf(CURL === null)('curl (skipped: it is not installed)', () => {
  const curl = async (...argv: string[]) => {
    const { stdout } = await promisify(execFile)(CURL!, ['-sS', node.url, ...argv]);
    return stdout === '' ? null : JSON.parse(stdout);
  };
  const json = ['-H', 'content-type: application/json'];

  it('sends single and batch requests, and gets its ids back', async () => {
    const one = { jsonrpc: '2.0', id: 'mine', method: 'chain_getInfo' };
    expect(await curl(...json, '-d', JSON.stringify(one))).toMatchObject({
      jsonrpc: '2.0',
      id: 'mine',
      result: { height: expect.any(Number) },
    });
    const batch = [
      { ...one, id: 7 },
      { jsonrpc: '2.0', method: 'chain_getInfo' },
      { ...one, id: 8, method: 'none' },
    ];
    expect(await curl(...json, '-d', JSON.stringify(batch))).toMatchObject([
      { id: 7, result: {} },
      { id: 8, error: { code: -32601, data: { reason: 'RPC_METHOD_NOT_FOUND' } } },
    ]);
  });

  it('needs the token, from a header file, to write', async () => {
    const stop = ['-d', JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'mining_stop' })];
    expect(await curl(...json, ...stop)).toMatchObject({ error: { code: -32002 } });
    const script = `printf 'authorization: Bearer %s' "$(cat '${dataFolder(dataDir).token}')" | curl -sS '${node.url}' -H @- -H 'content-type: application/json' -d '${stop[1]}'`;
    const { stdout } = await promisify(execFile)('sh', ['-c', script]);
    expect(JSON.parse(stdout)).toMatchObject({ result: { enabled: false } });
  });
});

describe.skipIf(!INSTALLED)('third-party clients (skipped: install them with npm run test:clients)', () => {
  it.each(Object.keys(CLIENTS))(
    '%s calls by name and by position, and hears what is refused',
    async (name) => {
      const seen = await CLIENTS[name](node.url);
      const genesis = await node.call('chain_getBlock', { height: 0 });
      const settled = { hash: genesis.hash, height: 0 };
      expect(seen).toMatchObject({
        version: expect.stringMatching(/^wattmesh\/\d/),
        genesis: settled,
        positional: settled,
        refusal: { code: -32601, message: expect.stringContaining('unknown method') },
      });
    },
    LIMIT_MS,
  );

  it('the result of rpc.discover matches the OpenRPC 1.2.6 schema', async () => {
    const document = await node.call('rpc.discover' as 'rpc_methods');
    expect(document).toMatchObject({ openrpc: '1.2.6' });
    expect(await openRpcErrors(document)).toEqual([]);
    expect(await openRpcErrors({ ...document, methods: [{ name: 'nothing' }] })).not.toEqual([]);
  });

  it(
    "OpenRPC's own parser loads every method of the published document",
    async () => {
      const path = fileURLToPath(new URL('../../docs/reference/openrpc.json', import.meta.url));
      const script = `require('@open-rpc/schema-utils-js').parseOpenRPCDocument(process.argv[1])
      .then(({ methods }) => console.log(methods.length))`;
      // A recursive schema makes the parser exhaust its memory, so it runs in a small process of its own.
      const { stdout } = await promisify(execFile)(
        process.execPath,
        ['--max-old-space-size=256', '--input-type=commonjs', '-e', script, path],
        { cwd: fileURLToPath(new URL('../../scripts/clients', import.meta.url)) },
      );
      expect(Number(stdout)).toBe(METHOD_NAMES.filter((name) => name !== 'rpc.discover').length);
    },
    LIMIT_MS,
  );
});
