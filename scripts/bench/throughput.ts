/** Measures the transactions per second that ten miner processes accept, agree on and execute. */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { genesisRoot } from '../../node/chain/consensus/genesis.ts';
import { openSteps } from '../../node/chain/market/windows.ts';
import { createBody, encode } from '../../node/chain/protocol/codec.ts';
import { type Signer, transactionMessage } from '../../node/chain/protocol/signing.ts';
import {
  type Genesis,
  MAX_TRANSACTIONS,
  PROTOCOL_VERSION,
  Transaction,
} from '../../node/chain/protocol/types.ts';
import type { RpcClient } from '../../node/daemon/rpc/client.ts';
import { clientOf } from '../../node/daemon/rpc/client-pool.ts';
import type { Result } from '../../node/daemon/rpc/schema/methods.ts';
import { genesisFileText } from '../../node/daemon/setup/node-folder.ts';
import { readRunningFile, readToken } from '../../node/inputs/config/running-file.ts';
import { createSimCommunity } from '../../node/lab/simulation/engine/community.ts';
import { signerFromSeed } from '../../node/platform/crypto/ed25519.ts';
import { writeFolder } from './ageing-node.ts';
import { type Benchmark, round } from './interface.ts';
import { cpuMsOf } from './process.ts';

const PROCESSES = 10;
const MEMBERS = 500;
const ORDER_QUOTA = 16;
/** Offered load. */
const PER_SECOND = 520;
const BATCH = 100;
const FIRST_BLOCKS = 3;
const START_LIMIT_MS = 300_000;

interface Community {
  genesis: Genesis;
  accounts: readonly Signer[];
  /** Seed of a key, by its public key in hex. */
  seeds: ReadonlyMap<string, Uint8Array>;
}

function createCommunity(): Community {
  const seeds = new Map<string, Uint8Array>();
  const keep = (seed: Uint8Array): Signer => {
    const signer = signerFromSeed(seed);
    seeds.set(signer.publicKey.toHex(), seed);
    return signer;
  };
  const { document, members } = createSimCommunity({
    version: PROTOCOL_VERSION,
    seed: 9n,
    members: MEMBERS,
    miners: PROCESSES,
    signerFromSeed: keep,
  });
  const limits = { orderQuota: ORDER_QUOTA, contractQuota: 0, maxBlockTransactions: MAX_TRANSACTIONS };
  const params = { ...document.genesis.params, ...limits };
  const genesis = { ...document.genesis, timeMs: Date.now(), params };
  return { genesis, accounts: members.map(({ account }) => account), seeds };
}

interface MinerNode {
  client: RpcClient;
  address: string;
  /** CPU time so far, ms. */
  cpuMs(): number;
  stop(): Promise<void>;
}

async function startMiner(
  script: string,
  root: string,
  given: { community: Community; genesis: string; member: number; seeds: readonly string[] },
): Promise<MinerNode> {
  const { community, genesis, member, seeds } = given;
  const settings = {
    name: `m${member}`,
    roles: ['miner'],
    member,
    p2p: { port: 0, seeds },
    log: { level: 'warn' },
  };
  const account = community.seeds.get(community.accounts[member]!.publicKey.toHex())!.toHex();
  writeFolder(root, genesis, settings, { account });
  const child = spawn(process.execPath, [script, 'start', '--data-dir', root], { stdio: 'ignore' });
  const ended = new Promise((resolve) => child.once('exit', resolve));
  const stop = async (): Promise<void> => {
    child.kill('SIGTERM');
    await ended;
  };
  const endMs = performance.now() + START_LIMIT_MS;
  for (;;) {
    const running = readRunningFile(root);
    if (running !== null) {
      const client = clientOf({ url: running.url, token: readToken(root), timeoutMs: 60_000 });
      return { client, address: running.p2p[0]!, cpuMs: () => cpuMsOf(child.pid!), stop };
    }
    if (child.exitCode !== null || performance.now() > endMs)
      throw new Error(`miner ${member} did not start`);
    await delay(50);
  }
}

/** Yields distinct orders of all members, for steps whose window will stay open for a while. */
function* orders({ genesis, accounts }: Community): Generator<string> {
  const root = genesisRoot(genesis);
  const firstOpen = () => openSteps(genesis, Date.now()).first;
  for (let step = firstOpen() + 1; ; step = Math.max(step, firstOpen()) + 1) {
    for (let sequence = 0; sequence < ORDER_QUOTA && step > firstOpen(); sequence++) {
      for (const [account, signer] of accounts.entries()) {
        const payload = { side: account % 2, energyWh: 1 + sequence, limitMicroEurPerKwh: 100_000 + account };
        const body = createBody({ kind: 'order', step, account, sequence, payload });
        const signatures = [signer.sign(transactionMessage(root, body))];
        yield encode(Transaction, { body, signatures }).toHex();
      }
    }
  }
}

/** Submits at a steady rate through one client per node, in turn. Returns the accepted transactions. */
async function submitAll(
  nodes: readonly MinerNode[],
  community: Community,
  durationMs: number,
): Promise<number> {
  const source = orders(community);
  const fromMs = performance.now();
  const batchMs = (BATCH * 1000) / PER_SECOND;
  const submit = async ({ client }: MinerNode, turn: number): Promise<number> => {
    let taken = 0;
    for (let batch = turn; batch * batchMs < durationMs; batch += nodes.length) {
      const dueMs = fromMs + batch * batchMs;
      if (dueMs > performance.now()) await delay(dueMs - performance.now());
      const calls = Array.from({ length: BATCH }, () => ({
        method: 'tx_submit' as const,
        params: { transaction: source.next().value as string },
      }));
      const outcomes = await client.batch(calls);
      taken += outcomes.filter(({ ok }) => ok).length;
    }
    return taken;
  };
  const taken = await Promise.all(nodes.map(submit));
  return taken.reduce((sum, count) => sum + count, 0);
}

/** Transactions in the blocks after a height. */
async function includedAfter({ client }: MinerNode, height: number): Promise<number> {
  let count = 0;
  for (let from: number | null = height + 1; from !== null;) {
    const page: Result<'chain_getBlocks'> = await client.call('chain_getBlocks', {
      from,
      limit: 100,
      order: 'asc',
    });
    for (const { transactionCount } of page.items) count += transactionCount;
    from = page.nextFrom;
  }
  return count;
}

export async function benchThroughput(script: string, minutes: number): Promise<Benchmark> {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-bench-throughput-'));
  const community = createCommunity();
  const genesis = genesisFileText(community.genesis, { development: false });
  const nodes: MinerNode[] = [];
  try {
    for (let member = 0; member < PROCESSES; member++) {
      const seeds = nodes.slice(0, 3).map(({ address }) => address);
      nodes.push(await startMiner(script, join(dir, `m${member}`), { community, genesis, member, seeds }));
    }
    const [first] = nodes;
    const heightOf = async () => (await first!.client.call('chain_getInfo')).height;
    while ((await heightOf()) < FIRST_BLOCKS) await delay(200);
    const cpuMs = () => nodes.reduce((sum, node) => sum + node.cpuMs(), 0);
    const from = { height: await heightOf(), ms: performance.now(), cpuMs: cpuMs() };
    const taken = await submitAll(nodes, community, minutes * 60_000);
    const seconds = (performance.now() - from.ms) / 1000;
    const cpuOfEach = (cpuMs() - from.cpuMs) / taken / PROCESSES;
    const value = (await includedAfter(first!, from.height)) / seconds;
    const most = (1000 * MAX_TRANSACTIONS) / community.genesis.params.spacingMs;
    return {
      name: 'transactions',
      value: round(value),
      unit: `included per second by ${PROCESSES} miner processes, ${round(taken / seconds)} accepted, ${round(seconds)} s; ${round(cpuOfEach)} CPU ms per transaction per node`,
      yardstick: { name: 'full blocks', value: most, unit: 'transactions per second' },
      ratio: round(value / most),
    };
  } finally {
    for (const node of nodes) await node.stop();
    rmSync(dir, { recursive: true, force: true });
  }
}
