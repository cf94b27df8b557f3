import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { judgeVerification, verifyNodes } from './verify.ts';

const EXECUTED = 'every block executed again on every node';
const VERIFIED = { ok: true, from: 0, checked: 11, hash: 'aa', stateRoot: 'bb', firstFailure: null };
const DAMAGED = { ok: false, firstFailure: { height: 4, rule: 'STATE_ROOT', message: 'wrong state root' } };

/** Serves a fake node, whose answers differ from a sound one's by `change`. */
async function serve(name, change) {
  const { finalHeight = 10, firstHeight = 0, residualNanoEur = '0', intercept, ...verified } = change;

  const server = createServer(async (request, response) => {
    if (intercept) return intercept(response);

    const { id, method, params } = await json(request);
    const results = {
      node_info: { peerId: `peer-${name}`, roles: ['miner'] },
      chain_getInfo: { finalHeight, firstHeight },
      chain_verify: { ...VERIFIED, to: params?.to, ...verified },
      community_getKpis: { residualWh: 0, balances: { residualNanoEur } },
    };
    response.end(JSON.stringify({ jsonrpc: '2.0', id, result: results[method] }));
  });
  onTestFinished(() => server.close().closeAllConnections());

  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { name, url: `http://127.0.0.1:${server.address().port}` };
}

async function verify(changes, { signal } = new AbortController()) {
  const addresses = await Promise.all(changes.map((change, i) => serve(`n0${i + 1}`, change)));
  const verification = await verifyNodes(addresses, { signal, restartLimitMs: 1 });
  const checks = judgeVerification(verification, []);
  return { ...verification, checks, failed: checks.filter(({ ok }) => !ok) };
}

it('passes if all nodes verify the same chain at their common final height', async () => {
  const { nodes, failed } = await verify([{}, { finalHeight: 12 }]);
  expect(failed).toEqual([]);
  expect(nodes[1]).toMatchObject({ name: 'n02', peerId: 'peer-n02', isLight: false, problem: null });
  expect(nodes[1]).toMatchObject({ height: 10, hash: 'aa', stateRoot: 'bb', failedHeight: null });
});

it('accepts a shorter verification from a node that has pruned blocks, and says so', async () => {
  const { checks } = await verify([{ from: 6, checked: 5, firstHeight: 6 }]);
  expect(checks[2]).toMatchObject({ ok: true, detail: '11 blocks on 1 nodes; pruned: n01 from block 6' });
});

it.each([
  [EXECUTED, 'checked 5 blocks', [{ from: 6, checked: 5 }], ['n01'], 10],
  [EXECUTED, 'checked 10 blocks', [{}, { checked: 10 }], ['n02'], 10],
  [EXECUTED, 'n02: block 4: wrong state root (STATE_ROOT)', [{}, DAMAGED], ['n02'], 4],
  ['same state root', 'n02: cc', [{}, { stateRoot: 'cc' }, {}], ['n02'], 10],
  ['same final block', 'n02: ab', [{}, { hash: 'ab' }], ['n01', 'n02'], 10],
  ['energy and money balance', ' 1 nanoEUR', [{ residualNanoEur: '1' }], ['n01'], 10],
  ['energy and money balance', '-1 nanoEUR', [{ residualNanoEur: '-1' }], ['n01'], 10],
])('fails only "%s", with "%s" and its place', async (name, text, changes, nodes, height) => {
  const { failed } = await verify(changes);
  expect(failed).toMatchObject([{ name, detail: expect.stringContaining(text), nodes, heights: [height] }]);
});

it('compares the state of a node that has a damaged block too', async () => {
  const { failed } = await verify([{}, { ...DAMAGED, stateRoot: 'cc' }, {}]);
  expect(failed).toMatchObject([{ name: EXECUTED }, { name: 'same state root', nodes: ['n02'] }]);
});

it('reports an unresponsive node, and a chain without a final block', async () => {
  const gone = { intercept: (response) => response.destroy() };
  const { failed } = await verify([{ finalHeight: 0, checked: 1 }, gone]);
  expect(failed[0]).toMatchObject({ name: 'every node answers', detail: 'no response from n02' });
  expect(failed[1].name).toBe('some block is final');
  expect(failed.map(({ name }) => name)).toContain('same final block');
});

it('is interrupted without waiting for a busy node', async () => {
  const controller = new AbortController();
  const busy = { intercept: () => controller.abort(new Error('interrupted')) };
  await expect(verify([busy], controller)).rejects.toThrow('interrupted');
});
