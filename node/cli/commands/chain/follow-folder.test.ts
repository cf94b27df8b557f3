/** `chain blocks --follow` follows the node's folder: its address, and its read key. */
import { once } from 'node:events';
import { copyFileSync, mkdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { resolve } from 'node:path';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { replaceReadKey } from '../../../daemon/rpc/read-key.ts';
import { SAMPLE_SUMMARY } from '../../../daemon/rpc/schema/samples.ts';
import { exampleHandlers, startTestServer } from '../../../daemon/rpc/testing/server.ts';
import { until } from '../../../platform/util/testing/until.ts';
import { interrupt } from '../../interrupt.ts';
import { enterSandbox, runTyped, writeFiles } from '../../testing/sandbox.ts';

let blocks = [];
let starts = 0;

beforeEach(() => {
  enterSandbox();
  mkdirSync('home');
  replaceReadKey('home/read-key');
  blocks = [{ ...SAMPLE_SUMMARY, height: 0, hash: 'b0' }];
});

async function startNode({ dir = 'home', ...options } = {}) {
  const identity = { peerId: 'peer', startedMs: ++starts };
  const handlers = exampleHandlers({
    node_info: () => ({ ...identity, genesisHash: 'b0' }),
    chain_getInfo: () => ({ height: blocks.length - 1, finalHeight: 0 }),
    chain_getBlocks: ({ from, order }) => ({
      items: order === 'asc' ? blocks.slice(from) : blocks.toReversed(),
      nextFrom: null,
    }),
  });

  const tokenPath = resolve(dir, 'token');
  const node = await startTestServer({
    handlers,
    tokenPath,
    privateReads: 'all',
    checkResults: false,
    ...options,
  });
  writeFiles({
    [`${dir}/running.json`]: { ...identity, url: node.url, p2p: [], pid: process.pid, provesToken: true },
  });
  return node;
}

function mine({ server }) {
  const height = blocks.length;
  blocks.push({ ...SAMPLE_SUMMARY, height, hash: `b${height}`, parent: `b${height - 1}` });
  server.emit('newBlock', blocks[height]);
}

const hasPrinted = (stream, text) =>
  until(`"${text}" is printed`, () => stream.write.mock.calls.some(([line]) => line.includes(text)));

it('goes on with a new key and on a new port, and never calls the old one', async () => {
  const first = await startNode();
  const command = runTyped('chain blocks --follow --json --data-dir home');
  await hasPrinted(process.stderr, 'following');

  replaceReadKey('home/read-key');
  mine(first);
  await hasPrinted(process.stdout, '"hash":"b1"');

  const second = await startNode();
  await first.server.stop();
  let calls = 0;
  const successor = createServer().on('connection', (socket) => socket.destroy(void calls++));
  onTestFinished(() => void successor.close());
  await once(successor.listen(first.port, '127.0.0.1'), 'listening');

  mine(second);
  await hasPrinted(process.stdout, '"hash":"b2"');
  interrupt('the test');

  const { code, lines } = await command;
  expect([code, lines.map((line) => JSON.parse(line).height), calls]).toEqual([0, [1, 2], 0]);
});

it('stays with the address of --rpc when the node of another folder takes it', async () => {
  vi.stubEnv('WATTMESH_DATA_DIR', 'home');
  const first = await startNode();
  const command = runTyped(`chain blocks --follow --json --rpc ${first.url}`);
  await hasPrinted(process.stderr, 'following');

  await first.server.stop();
  mkdirSync('saved');
  mine(await startNode({ dir: 'saved', port: first.port, privateReads: 'none' }));
  await hasPrinted(process.stdout, '"hash":"b1"');
  interrupt('the test');

  expect(await command).toMatchObject({ code: 0 });
});

it("ends with the node's error when the key that it was given is replaced", async () => {
  const node = await startNode();
  copyFileSync('home/read-key', 'copy');
  const command = runTyped('chain blocks --follow --data-dir home --read-key-file copy');
  await hasPrinted(process.stderr, 'following');

  replaceReadKey('home/read-key');
  mine(node);

  const { code, out, err } = await command;
  expect([code, out]).toEqual([5, '']);
  expect(err).toMatch(/read key/);
});
