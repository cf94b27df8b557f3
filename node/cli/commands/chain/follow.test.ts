/** What `chain blocks --follow` prints while a node's chain grows, reorganises and is out of reach. */
import { beforeEach, expect, it, vi } from 'vitest';
import * as pool from '../../../daemon/rpc/client-pool.ts';
import { until } from '../../../platform/util/testing/until.ts';
import { interrupt } from '../../interrupt.ts';
import { failWith, NODE_URL } from '../../testing/fake-node.ts';
import { enterSandbox, runTyped } from '../../testing/sandbox.ts';

beforeEach(enterSandbox);

const BLOCK = { author: 'p-0003', timestampMs: 0, transactionCount: 2, tradeCount: 0, tradedWh: 0 };

/** A node whose chain is a list of hashes. */
function fakeNode() {
  const node = { chain: ['g', 'a1', 'a2'], finalHeight: 0, isUp: true, ring() {} };
  const answers = {
    node_info: () => ({ genesisHash: 'g' }),
    prosumer_listNames: () => ({ items: [{ node: 'n04', member: 'p-0003', peerId: null }] }),
    chain_getInfo: ({ chain, finalHeight } = node) => ({
      height: chain.length - 1,
      finalHeight,
      finalHash: chain[finalHeight],
    }),
    chain_getBlocks({ from, order }) {
      const all = node.chain.map((hash, height) => ({
        ...BLOCK,
        height,
        hash,
        parent: node.chain[height - 1],
      }));
      return { items: order === 'asc' ? all.slice(from) : all.reverse(), nextFrom: null };
    },
  };

  vi.spyOn(pool, 'clientOf').mockReturnValue({
    async call(method, params) {
      if (!node.isUp) throw failWith('NODE_UNREACHABLE');
      if (method === 'chain_getInfo') node.beforeInfo?.();
      return answers[method](params);
    },
    async subscribe(_, onEvent) {
      node.ring = onEvent;
      return { closed: new Promise(() => {}), async unsubscribe() {} };
    },
    close() {},
  });
  return node;
}

const hasPrinted = (stream, text) =>
  until(`"${text}" is printed`, () => stream.write.mock.calls.some(([line]) => line.includes(text)));

it('prints each block, reorganisation and final block once, also across an outage', async () => {
  const node = fakeNode();
  const command = runTyped(`chain blocks --follow --rpc ${NODE_URL}`);
  const change = (changed, stream, awaited) => {
    Object.assign(node, changed).ring();
    return hasPrinted(stream, awaited);
  };
  await hasPrinted(process.stderr, 'following');

  await change({ chain: ['g', 'a1', 'a2', 'a3'], finalHeight: 1 }, process.stdout, 'final');
  await change({ isUp: false }, process.stderr, 'does not answer');
  await change(
    { isUp: true, chain: ['g', 'a1', 'b2', 'b3', 'b4'], finalHeight: 2 },
    process.stdout,
    'final  2',
  );
  interrupt('the test');

  const { code, lines, err } = await command;
  const rest = '1970-01-01 00:00:00 UTC n04 (p-0003) 2 tx';
  expect(lines).toEqual([
    `block 3 a3 ${rest}`,
    'final 1 a1',
    'reorg after block 1: 2 blocks dropped, up to 3 a3',
    `block 2 b2 ${rest}`,
    `block 3 b3 ${rest}`,
    `block 4 b4 ${rest}`,
    'final 2 b2',
  ]);
  expect([code, err.trimEnd().split('\n').at(-1)]).toEqual([0, 'the node answers again']);
});

it('goes back with a saved testnet, whose final blocks follow from the last common one', async () => {
  const node = fakeNode();
  const command = runTyped(`chain blocks --follow --json --rpc ${NODE_URL}`);
  const change = (changed, stream, awaited) => {
    Object.assign(node, changed).ring();
    return hasPrinted(stream, awaited);
  };
  await hasPrinted(process.stderr, 'following');

  await change({ chain: ['g', 'a1', 'a2', 'a3', 'a4', 'a5'], finalHeight: 4 }, process.stdout, 'final');
  await change({ isUp: false }, process.stderr, 'does not answer');
  await change(
    { isUp: true, chain: ['g', 'a1', 'a2'], finalHeight: 1 },
    process.stderr,
    'answers again, at block 2; output continues when it passes or replaces block 5',
  );
  await change(
    { chain: ['g', 'a1', 'a2', 'b3', 'b4'], finalHeight: 3 },
    process.stdout,
    '"final","height":3',
  );
  interrupt('the test');

  expect((await command).lines.slice(3).map((line) => JSON.parse(line))).toMatchObject([
    { event: 'final', height: 4, hash: 'a4' },
    { event: 'reorg', forkHeight: 2, forkHash: 'a2', depth: 3, oldHeight: 5, oldHash: 'a5' },
    { event: 'block', hash: 'b3' },
    { event: 'block', hash: 'b4' },
    { event: 'final', height: 3, hash: 'b3' },
  ]);
});

it('shows a block before it calls it final, although the node was faster', async () => {
  const node = fakeNode();
  const command = runTyped(`chain blocks --follow --json --rpc ${NODE_URL}`);
  await hasPrinted(process.stderr, 'following');

  // Block 4 arrives and becomes final just after the follower has read block 3.
  node.chain = ['g', 'a1', 'a2', 'a3'];
  process.stdout.write.mockImplementationOnce(() => {
    node.beforeInfo = () => {
      Object.assign(node, { chain: [...node.chain, 'a4'], finalHeight: 4, beforeInfo: undefined });
      setImmediate(node.ring);
    };
    return true;
  });
  node.ring();
  await hasPrinted(process.stdout, '"final"');
  const events = process.stdout.write.mock.calls.map(([line]) => JSON.parse(line));
  interrupt('the test');
  await command;

  expect(events.map(({ event, height }) => `${event} ${height}`)).toEqual(['block 3', 'block 4', 'final 4']);
});

it('starts at --from, and prints JSON lines', async () => {
  fakeNode();
  const command = runTyped(`chain blocks -f --from 1 --json --rpc ${NODE_URL}`);
  await hasPrinted(process.stdout, 'a2');
  interrupt('the test');

  const named = { event: 'block', ...BLOCK, authorName: 'n04' };
  expect((await command).lines.map((line) => JSON.parse(line))).toEqual([
    { ...named, height: 1, hash: 'a1', parent: 'g' },
    { ...named, height: 2, hash: 'a2', parent: 'a1' },
  ]);
});
