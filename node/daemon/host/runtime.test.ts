/** The boundary for the core's errors: what stops a node, and what does not. */
import { pino } from 'pino';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { signTransaction } from '../../chain/consensus/testing/helpers.ts';
import { createVictim, rules, trunk } from '../../chain/core/testing/victim.ts';
import { bid } from '../../chain/market/testing/helpers.ts';
import { announce, BlockAnnouncement } from '../../chain/protocol/announcement.ts';
import { encode, transactionIdHex } from '../../chain/protocol/codec.ts';
import { BlocksRequest, TransactionBatch } from '../../chain/protocol/wire.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { attachOutbox } from '../store/outbox/attach.ts';
import { createRuntime } from './runtime.ts';

const PLANTED = new TypeError('planted');
const DAMAGED = new WattmeshError({ code: 'STORE_DAMAGED', message: 'planted', remedy: '' });

const order = () => signTransaction(rules, bid({ step: 0, account: 1, energyWh: 1, limit: 1 }));

function plant(owner, method: string, error: Error = PLANTED): void {
  vi.spyOn(owner, method).mockImplementationOnce(() => {
    throw error;
  });
}

function startRuntime(level = 'info') {
  const { core } = createVictim();
  const lines = [];
  const outbox = { stored: { entries: [], nextNumber: 1, requests: [] }, save: async () => {} };
  const parts = {
    core: attachOutbox(core, outbox),
    outbox,
    store: { onWaiting() {}, waiting: () => null, giveUp() {}, persist: vi.fn(async () => {}) },
    network: { report: vi.fn(), penalise: vi.fn(), publish: async () => ({ recipients: 1 }) },
    miner: null,
    log: pino({ level }, { write: (line) => lines.push(JSON.parse(line)) }),
    wallMs: () => trunk[2].node.timestampMs,
    onNotice: vi.fn(),
    onFatal: vi.fn(),
  };
  const runtime = createRuntime(parts);
  onTestFinished(runtime.stop);

  const gossip = (topic, bytes) =>
    runtime.dispatch({ type: 'gossip', topic, messageId: 'm', from: 'bob', bytes });
  return {
    core,
    parts,
    runtime,
    lines,
    hearBlock: (height) => gossip('block', encode(BlockAnnouncement, announce(trunk[height - 1].block))),
    hearOrder: () => gossip('tx', encode(TransactionBatch, [order()])),
    askBlock: () =>
      runtime.answer({ from: 'bob', protocol: 'blocks', bytes: encode(BlocksRequest, [trunk[0].node.id]) }),
    listWritten: () => parts.store.persist.mock.calls.map(([batch]) => batch.commit.tipHeight),
  };
}

afterEach(() => void vi.restoreAllMocks());

describe('a core that may be inconsistent', () => {
  it.each([PLANTED, DAMAGED])(
    'takes no event after a $name between a new tip and its write',
    async (error) => {
      const node = startRuntime();
      plant(node.core.mempool, 'expire', error);
      node.hearBlock(1);
      node.hearBlock(2);

      expect(node.parts.onFatal.mock.calls).toEqual([[error]]);
      expect([node.core.chain.tip().height, node.listWritten()]).toEqual([1, []]);
      expect(await node.askBlock()).toBeNull();
      await expect(node.runtime.submit(order())).rejects.toMatchObject({ code: 'RPC_INTERNAL' });
    },
  );

  it.each([
    ['a timer', ({ runtime }) => runtime.dispatch({ type: 'wake' })],
    ['a request', ({ askBlock }) => void askBlock()],
    ['a client', ({ runtime }) => expect(runtime.submit(order())).rejects.toThrow('may or may not')],
  ])('stops for the event of %s too', async (_source, send) => {
    const node = startRuntime();
    plant(node.parts.core, 'step');
    await send(node);
    node.hearBlock(1);

    expect([node.parts.onFatal.mock.calls, node.core.chain.tip().height]).toEqual([[[PLANTED]], 0]);
  });

  it('takes no event after a failed write', async () => {
    const node = startRuntime();
    node.parts.store.persist.mockRejectedValueOnce(DAMAGED);
    node.hearBlock(1);
    await expect.poll(() => node.parts.onFatal.mock.calls).toEqual([[DAMAGED]]);

    node.hearBlock(2);
    expect(node.core.chain.tip().height).toBe(1);
  });
});

describe('a node goes on, and logs the bug,', () => {
  function expectSurvival(node): void {
    node.hearBlock(1);
    node.hearBlock(2);

    expect(node.listWritten()).toEqual([1, 2]);
    expect([node.parts.onFatal.mock.calls, node.parts.network.penalise.mock.calls]).toEqual([[], []]);
    expect(node.lines).toMatchObject([{ bug: true, err: { message: 'planted', stack: PLANTED.stack } }]);
  }

  it.each([
    ['the listener of notices', ({ parts }) => plant(parts, 'onNotice')],
    ['the relay, which precedes the write', ({ parts }) => plant(parts.network, 'report')],
  ])('after an error in %s', (_place, prepare) => {
    const node = startRuntime();
    prepare(node);
    expectSurvival(node);
  });

  it.each(['hearBlock', 'hearOrder'])('after an error in the check of %s', (hear) => {
    const node = startRuntime();
    plant(rules.verifier, 'verify');
    node[hear](1);

    expect(node.parts.network.report.mock.calls).toMatchObject([
      ['m', 'bob', 'ignore', { reason: 'check-failed' }],
    ]);
    expectSurvival(node);
  });

  it.each(['submit', 'relay'])('after an error in the check of %s', async (method) => {
    const node = startRuntime();
    plant(rules.verifier, 'verify');

    expect((await node.runtime[method](order())).violation.code).toBe('RPC_INTERNAL');
    expect((await node.runtime[method](order())).violation).toBeNull();
    expectSurvival(node);
  });

  it('after an error in a read for a peer', async () => {
    const node = startRuntime();
    plant(node.core.chain, 'node');

    expect(await node.askBlock()).toBeNull();
    expectSurvival(node);
  });
});

it('logs what it receives at the level debug', () => {
  const node = startRuntime('debug');
  node.hearOrder();
  node.hearBlock(2);

  expect(node.lines).toMatchObject([
    {
      msg: 'transaction received',
      id: transactionIdHex(order()),
      peer: 'bob',
      verdict: 'accept',
      reason: 'new',
    },
    { msg: 'block received', id: trunk[1].node.idHex, peer: 'bob', verdict: 'ignore', reason: 'orphan' },
  ]);
});
