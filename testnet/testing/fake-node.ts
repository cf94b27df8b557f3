/** For tests only: a program that starts, answers and ends like a node, without a chain. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Both programs list their starts and calls in files beside them, and exit once a test has deleted them. */
const PRELUDE = `
import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

const args = process.argv.slice(2);
const record = (file, entry) => appendFileSync(new URL(file, import.meta.url), JSON.stringify(entry) + '\\n');
const recordStart = (name) =>
  record('starts.jsonl', { name, pid: process.pid, args, isPaced: !!process.send, rpcPort: process.env.WATTMESH_RPC_PORT });

if (args.includes('--die-with-parent')) process.stdin.on('end', () => process.exit(0)).resume();
setInterval(() => existsSync(process.argv[1]) || process.exit(0), 1000);
`;

/**
 * Runs under plain Node.js. Files in a data folder change its behaviour: `crash` (error text), `stubborn` (ignore
 * SIGTERM), `answers.json` (results by method).
 */
const PROGRAM = `${PRELUDE}
import { createHmac } from 'node:crypto';
import { createServer } from 'node:http';

const NEEDS_TOKEN = /^(dev_|mining_start|mining_stop|node_shutdown)/;
const roots = new Set(args.filter((_, i) => args[i - 1] === '--data-dir'));

function shutDown(root) {
  rmSync(join(root, 'running.json'), { force: true });
  roots.delete(root);
  if (roots.size === 0) process.exit(0);
}

function serve(root) {
  const path = (name) => join(root, name);
  const readJson = (name) => JSON.parse(readFileSync(path(name), 'utf8'));
  const log = (level, msg) => appendFileSync(path('node.log'), JSON.stringify({ level, time: Date.now(), msg }) + '\\n');
  const config = readJson('node.json');
  const peerId = 'peer-' + config.name;
  const token = 'token-' + config.name;

  if (existsSync(path('crash'))) {
    for (let i = 1; i <= 30; i++) log(30, 'line ' + i);
    process.stderr.write(readFileSync(path('crash'), 'utf8') + '\\n');
    process.exit(9);
  }

  const usual = {
    node_info: { name: config.name, peerId, roles: ['miner'], version: '1.0.0', build: 'fake' },
    net_bans: [],
    chain_getRefusedBlocks: [],
    mining_start: { enabled: true },
    net_peers: Array(3).fill({ peerId: 'peer-n01', meshTopics: [] }),
    chain_getInfo: { height: 9, hash: 'ab', finalHeight: 1, step: -1, phase: 'waiting', reorgs: 0, finality: { reached: true }, marketClockMs: 0 },
    mining_getInfo: { member: config.roles.includes('miner') ? 'p-000' + config.member : null, enabled: true, hashesPerSecond: 1000, blocksMined: 1, blocksStale: 0 },
    regulator_getAuthorities: { miners: [{ member: 'p-9999' }], asOf: { height: 9 } },
    meters_list: { broker: 'fake-broker' },
  };

  const server = createServer((request, response) => {
    const answer = ({ id, method, params }) => {
      if (method === 'rpc_proveToken') {
        const proof = createHmac('sha256', token).update('wattmesh-token-proof:' + params.nonce).digest('hex');
        return { jsonrpc: '2.0', id, result: { proof } };
      }
      if (NEEDS_TOKEN.test(method) && request.headers.authorization !== 'Bearer ' + token) {
        return { jsonrpc: '2.0', id, error: { message: 'wrong token', data: { reason: 'RPC_UNAUTHORISED' } } };
      }

      record('calls.jsonl', { name: config.name, method, params });
      if (method === 'mining_start') log(30, 'mining');
      if (method === 'node_shutdown') response.on('finish', () => { shutDown(root); server.close().closeAllConnections(); });

      const answers = { ...usual, ...(existsSync(path('answers.json')) && readJson('answers.json')) };
      return { jsonrpc: '2.0', id, result: answers[method] ?? null };
    };

    let body = '';
    request.on('data', (part) => { body += part; });
    request.on('end', () => {
      const call = JSON.parse(body);
      response.setHeader('content-type', 'application/json');
      response.end(JSON.stringify(Array.isArray(call) ? call.map(answer) : answer(call)));
    });
  });

  server.on('error', (error) => { process.stderr.write(error.message + '\\n'); process.exit(1); });
  server.listen(config.rpc.port, '127.0.0.1', () => {
    const url = 'http://127.0.0.1:' + server.address().port;
    const p2p = ['/ip4/127.0.0.1/tcp/' + config.p2p.port + '/p2p/' + peerId];
    log(30, 'up');
    if (config.roles.includes('miner') && !args.includes('mining.enabled=false')) log(30, 'mining');

    writeFileSync(path('token'), token);
    writeFileSync(path('running.json'), JSON.stringify({ url, p2p, pid: process.pid, startedMs: Date.now(), peerId, provesToken: true }));
  });
}

process.on('SIGTERM', () => {
  for (const root of roots) if (!existsSync(join(root, 'stubborn'))) shutDown(root);
});
recordStart([...roots].map((root) => basename(root)).join('+'));
for (const root of roots) serve(root);
`;

/** Source text with which a stub of the meter simulator reports that it is connected. */
export const REPORT_CONNECTED = `(await import('node:fs')).writeFileSync(
  process.argv[process.argv.indexOf('--state') + 1] + '/connected', '');`;

/** Stub of the meter simulator: runs until SIGTERM. */
const METERS = `${PRELUDE}
process.on('SIGTERM', () => process.exit(0));
recordStart('meters');
if (args.includes('--state')) ${REPORT_CONNECTED}
`;

/** Writes the programs into a folder and gives the node's path. */
export function writeFakeNode(folder: string): string {
  const path = join(folder, 'fake-node.mjs');
  writeFileSync(path, PROGRAM);
  writeFileSync(join(folder, 'cli.mjs'), METERS);
  return path;
}
