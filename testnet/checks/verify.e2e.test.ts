import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import { judgeVerification, verifyNodes } from './verify.ts';

async function verifyTestnet(addresses: NodeAddress[], signal: AbortSignal) {
  const verification = await verifyNodes(addresses, { signal, restartLimitMs: 1 });
  return { nodes: verification.nodes, checks: judgeVerification(verification, []) };
}

const { signal } = new AbortController();
const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) {
    server.close();
    server.closeAllConnections();
  }
});

interface Answers {
  finalHeight: number;
  hash: string;
  stateRoot: string;
  checked: number;
  from: number;
  firstHeight: number;
  failure: { height: number; hash: null; rule: string; message: string } | null;
  residualNanoEur: string;
}

const SOUND: Answers = {
  finalHeight: 10,
  hash: 'aa',
  stateRoot: 'bb',
  checked: 11,
  from: 0,
  firstHeight: 0,
  failure: null,
  residualNanoEur: '0',
};

/** A fake node with configurable responses. */
async function serve(name: string, change: Partial<Answers> = {}): Promise<NodeAddress> {
  const answers = { ...SOUND, ...change };
  const server = createServer((request, response) => {
    let body = '';
    request.on('data', (part) => {
      body += part;
    });
    request.on('end', () => {
      const { id, method, params } = JSON.parse(body);
      const results: Record<string, unknown> = {
        node_info: { peerId: `peer-${name}`, roles: ['miner'] },
        chain_getInfo: { finalHeight: answers.finalHeight, firstHeight: answers.firstHeight },
        chain_verify: {
          ok: answers.failure === null,
          from: answers.from,
          to: params?.to,
          checked: answers.checked,
          hash: answers.hash,
          stateRoot: answers.stateRoot,
          firstFailure: answers.failure,
        },
        community_getKpis: { residualWh: 0, balances: { residualNanoEur: answers.residualNanoEur } },
      };
      response.end(JSON.stringify({ jsonrpc: '2.0', id, result: results[method] }));
    });
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { name, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

/** Nodes and heights of the failed checks, by name. */
async function places(addresses: NodeAddress[]) {
  const { checks } = await verifyTestnet(addresses, signal);
  return Object.fromEntries(
    checks.flatMap(({ name, ok, nodes, heights }) => (ok ? [] : [[name, [nodes, heights]]])),
  );
}

async function failedChecks(addresses: NodeAddress[]): Promise<Record<string, string>> {
  const { checks } = await verifyTestnet(addresses, signal);
  return Object.fromEntries(checks.filter((check) => !check.ok).map(({ name, detail }) => [name, detail]));
}

describe('testnet verification', () => {
  it('accepts a shorter verification only from a node that has pruned blocks, and says so', async () => {
    const pruned = await serve('n01', { from: 6, checked: 5, firstHeight: 6 });
    const { checks } = await verifyTestnet([pruned], signal);
    expect(checks[2]).toMatchObject({ ok: true, detail: '11 blocks on 1 nodes; pruned: n01 from block 6' });

    const lazy = await serve('n02', { from: 6, checked: 5 });
    expect(Object.values(await failedChecks([lazy]))).toEqual([expect.stringContaining('checked 5 blocks')]);
  });

  it('is interrupted without waiting for a busy node', async () => {
    const controller = new AbortController();
    const node = await serve('n01');
    servers[0]!.removeAllListeners('request').on('request', () => controller.abort(new Error('interrupted')));
    await expect(verifyTestnet([node], controller.signal)).rejects.toThrow('interrupted');
  });

  it('passes if all nodes verify the same chain at their common final height', async () => {
    const nodes = [await serve('n01'), await serve('n02', { finalHeight: 12 })];
    const { nodes: verdicts, checks } = await verifyTestnet(nodes, signal);
    expect(checks.filter((check) => !check.ok)).toEqual([]);
    expect(verdicts).toMatchObject(
      ['n01', 'n02'].map((name) => ({
        name,
        peerId: `peer-${name}`,
        isLight: false,
        height: 10,
        hash: 'aa',
        stateRoot: 'bb',
        verified: true,
        problem: null,
        failedHeight: null,
      })),
    );
  });

  it('reports the node whose block or state differs', async () => {
    const nodes = [await serve('n01'), await serve('n02', { stateRoot: 'cc' }), await serve('n03')];
    const failed = await failedChecks(nodes);
    expect(Object.keys(failed)).toEqual(['same state root']);
    expect(failed['same state root']).toContain('n02: cc');
    const other = await failedChecks([await serve('n01'), await serve('n02', { hash: 'ab' })]);
    expect(Object.keys(other)).toEqual(['same final block']);
  });

  it('reports a damaged block on a node', async () => {
    const failure = { height: 4, hash: null, rule: 'STATE_ROOT', message: 'wrong state root' };
    const failed = await failedChecks([await serve('n01'), await serve('n02', { failure })]);
    expect(failed).toEqual({
      'every block executed again on every node': 'n02: block 4: wrong state root (STATE_ROOT)',
    });
  });

  it('reports the nodes and heights at which a check failed', async () => {
    const failure = { height: 4, hash: null, rule: 'STATE_ROOT', message: 'wrong state root' };
    const nodes = [await serve('n01'), await serve('n02', { failure, stateRoot: 'cc' }), await serve('n03')];
    expect(await places(nodes)).toEqual({
      'every block executed again on every node': [['n02'], [4]],
      'same state root': [['n02'], [10]],
    });
    const even = [await serve('n01', { residualNanoEur: '1' }), await serve('n02', { hash: 'ab' })];
    expect(await places(even)).toEqual({
      'same final block': [['n01', 'n02'], [10]],
      'energy and money balance': [['n01'], [10]],
    });
  });

  it('does not accept a partial chain as complete', async () => {
    const failed = await failedChecks([await serve('n01'), await serve('n02', { checked: 10 })]);
    expect(Object.keys(failed)).toEqual(['every block executed again on every node']);
  });

  it('reports an unresponsive node, and a chain without a final block', async () => {
    const gone = { name: 'n02', url: 'http://127.0.0.1:9' };
    const failed = await failedChecks([await serve('n01', { finalHeight: 0, checked: 1 }), gone]);
    expect(failed['every node answers']).toContain('n02');
    expect(failed).toHaveProperty('some block is final');
    expect(failed).toHaveProperty('same final block');
  });

  it('reports money that was created or lost', async () => {
    const failed = await failedChecks([await serve('n01', { residualNanoEur: '-1' })]);
    expect(failed['energy and money balance']).toContain('-1 nanoEUR');
  });
});
