/** Counts the calls that a warm, idle node answers per CPU second, beside a bare server with the same answers. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { loadReadKey } from '../../node/daemon/rpc/read-key.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { loadFoundedChain } from './ageing-chain.ts';
import { BLOCKS_PER_DAY, STEPS_PER_DAY } from './ageing-community.ts';
import { withNode } from './ageing-node.ts';
import { type Benchmark, compare } from './interface.ts';
import { sendLoad } from './load.ts';
import { cpuMsOf } from './process.ts';

const CHAIN = { members: 100, blocks: 600 };
/** Far enough below the tip for the node to read its blocks from disk. */
const OLD_HEIGHT = 200;
const BATCH_CALLS = 20;
const CONNECTIONS = 16;
const WARM_UP_ROUNDS = 3;
const ROUNDS = 5;

interface Server {
  url: string;
  pid: number;
}

interface Node extends Server {
  readKey: string;
}

interface Workload {
  name: string;
  description: string;
  callsPerRequest: number;
  /** In one round. It must take many of the 10 ms ticks in which Linux counts CPU time. */
  requestsPerConnection: number;
  buildRequest(node: Node): string | Promise<string>;
}

const formatCall = (method: string, params = {}, id = 1): string =>
  JSON.stringify({ jsonrpc: '2.0', id, method, params });

const WORKLOADS: readonly Workload[] = [
  {
    name: 'rpc-requests',
    description: 'chain_getInfo',
    callsPerRequest: 1,
    requestsPerConnection: 300,
    buildRequest: () => formatCall('chain_getInfo'),
  },
  {
    name: 'rpc-requests-batch',
    description: `chain_getInfo in batches of ${BATCH_CALLS}`,
    callsPerRequest: BATCH_CALLS,
    requestsPerConnection: 50,
    buildRequest: () =>
      `[${Array.from({ length: BATCH_CALLS }, (_, id) => formatCall('chain_getInfo', {}, id))}]`,
  },
  {
    name: 'rpc-requests-block',
    description: `chain_getBlock with the transactions and receipts of ${CHAIN.members} homes`,
    callsPerRequest: 1,
    requestsPerConnection: 8,
    buildRequest: findLargestBlockRequest,
  },
];

/** Does what every server must: it parses each request, and serialises the answer, which it reads from stdin. */
const BARE_SERVER = `
  require('node:stream/consumers').json(process.stdin).then((answer) => {
    const server = require('node:http').createServer((request, response) => {
      let body = '';
      request.on('data', (chunk) => (body += chunk));
      request.on('end', () => {
        JSON.parse(body);
        response.setHeader('Content-Type', 'application/json');
        response.end(JSON.stringify(answer));
      });
    });
    server.listen(0, '127.0.0.1', () => console.log('http://127.0.0.1:' + server.address().port));
  });`;

async function withBareServer<T>(answer: string, use: (server: Server) => Promise<T>): Promise<T> {
  const child = spawn(process.execPath, ['-e', BARE_SERVER], { stdio: ['pipe', 'pipe', 'inherit'] });
  const ended = once(child, 'exit');
  child.stdin.end(answer);

  try {
    for await (const line of child.stdout) return await use({ url: String(line).trim(), pid: child.pid! });
    throw new Error('the bare server did not start');
  } finally {
    child.kill();
    await ended;
  }
}

/** Fetches the text of an answer. Throws if any of its calls failed. */
async function fetchAnswer({ url, readKey }: Node, body: string): Promise<string> {
  const response = await fetch(url, {
    method: 'POST',
    headers: { Authorization: `Bearer ${readKey}`, 'Content-Type': 'application/json' },
    body,
  });
  const text = await response.text();

  if ([JSON.parse(text)].flat().every((answer) => 'result' in answer)) return text;
  throw new Error(`${body} failed: ${text}`);
}

/** Finds the request with the longest answer among the blocks of one step, most of which are empty. */
async function findLargestBlockRequest(node: Node): Promise<string> {
  let largest = { request: '', length: 0 };
  for (let height = OLD_HEIGHT; height < OLD_HEIGHT + BLOCKS_PER_DAY / STEPS_PER_DAY; height++) {
    const request = formatCall('chain_getBlock', { height, transactions: 'full' });
    const { length } = await fetchAnswer(node, request);
    if (length > largest.length) largest = { request, length };
  }
  return largest.request;
}

/** Measures each server's calls per CPU second. They take turns, so that a change in load affects all. */
async function measureRates(
  servers: readonly Server[],
  { callsPerRequest, requestsPerConnection }: Workload,
  texts: { readKey: string; request: string; answer: string },
): Promise<number[]> {
  const runRounds = async (count: number): Promise<void> => {
    for (let done = 0; done < count; done++) {
      for (const { url } of servers)
        await sendLoad({ url, ...texts, connections: CONNECTIONS, requestsPerConnection });
    }
  };

  await runRounds(WARM_UP_ROUNDS);
  const startsMs = servers.map(({ pid }) => cpuMsOf(pid));
  await runRounds(ROUNDS);

  const calls = ROUNDS * CONNECTIONS * requestsPerConnection * callsPerRequest;
  return servers.map(({ pid }, i) => (1000 * calls) / (cpuMsOf(pid) - startsMs[i]!));
}

async function measureWorkload(node: Node, workload: Workload): Promise<Benchmark> {
  const request = await workload.buildRequest(node);
  const answer = await fetchAnswer(node, request);

  const [rate, bareRate] = await withBareServer(answer, (bare) =>
    measureRates([node, bare], workload, { readKey: node.readKey, request, answer }),
  );

  const unit = 'calls per CPU second';
  return compare({
    name: workload.name,
    value: rate!,
    unit: `${unit}: ${workload.description}; responses of ${Buffer.byteLength(answer)} bytes`,
    yardstick: { name: 'a bare Node.js HTTP server with the same answer', value: bareRate!, unit },
  });
}

export async function benchRpc(
  { node, dist }: { node: string; dist: string },
  wanted: (...names: string[]) => boolean,
): Promise<Benchmark[]> {
  const workloads = WORKLOADS.filter(({ name }) => wanted(name));
  if (workloads.length === 0) return [];

  const { root } = await loadFoundedChain(dist, CHAIN);
  return withNode({ node, root, height: CHAIN.blocks }, async (running) => {
    // A node sums its receipts after its first start. This call returns when it has done so, and is idle.
    await running.client.call('community_getKpis', {});

    const server = { ...running, readKey: loadReadKey(dataFolder(root).readKey)! };
    const benchmarks: Benchmark[] = [];
    for (const workload of workloads) benchmarks.push(await measureWorkload(server, workload));
    return benchmarks;
  });
}
