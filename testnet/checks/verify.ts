/** Verifies a testnet over RPC: every node verifies its whole chain, and all must agree. */
import { once } from 'node:events';
import type { RpcCall } from '../../node/daemon/rpc/client-pool.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import type { Check, NodeVerdict, Verdict } from '../../node/outputs/reports/chain/verdict.ts';
import { getOrInsert } from '../../node/platform/util/maps.ts';
import { createPatientCalls, listSome, mapNodes, type Patience } from './patient-call.ts';

/** Re-executing a long chain is slow. */
const VERIFY_LIMIT_MS = 600_000;
const PROBE_LIMIT_MS = 60_000;

async function askFinalHeight(call: RpcCall): Promise<number | null> {
  try {
    return (await call('chain_getInfo', {})).finalHeight;
  } catch {
    return null;
  }
}

/** `call` is null for a node that did not answer before. */
async function verifyNode(address: NodeAddress, height: number, call: RpcCall | null): Promise<NodeVerdict> {
  const unknown = {
    peerId: null,
    isLight: false,
    hash: null,
    stateRoot: null,
    verified: false,
    failedHeight: null,
  };
  const verdict = { ...unknown, name: address.name, height };
  if (call === null) return { ...verdict, problem: `no response at ${address.url}` };
  try {
    const { peerId, roles } = await call('node_info', {});
    const result = await call('chain_verify', { from: 0, to: height });
    const failure = result.firstFailure;
    const whole = result.ok && result.from === 0 && result.to === height && result.checked === height + 1;
    const why =
      failure === null
        ? `checked ${result.checked} blocks from ${result.from} to ${result.to} instead of all up to ${height}`
        : `block ${failure.height}: ${failure.message} (${failure.rule})`;
    return {
      ...verdict,
      peerId,
      isLight: roles.includes('light'),
      hash: result.hash,
      stateRoot: result.stateRoot,
      verified: whole,
      problem: whole ? null : why,
      failedHeight: failure?.height ?? null,
    };
  } catch (error) {
    return { ...verdict, problem: (error as Error).message };
  }
}

function agreement(name: string, nodes: readonly NodeVerdict[], key: 'hash' | 'stateRoot'): Check {
  const values = new Map<string, string[]>();
  for (const node of nodes) {
    const value = node[key] ?? 'unknown';
    getOrInsert(values, value, () => []).push(node.name);
  }
  const [first] = values.keys();
  const ok = values.size === 1 && first !== 'unknown';
  const groups = [...values].map(([value, names]) => `${listSome(names, ' ')}: ${value.slice(0, 16)}`);
  if (ok) return { name, ok, detail: `${first}` };
  const sides = [...values.values()].sort((a, b) => b.length - a.length);
  // Without a single largest group, any group may be wrong.
  const wrong = sides.slice((sides[0]?.length ?? 0) > (sides[1]?.length ?? Number.POSITIVE_INFINITY) ? 1 : 0);
  return { name, ok, detail: groups.join('; '), ...placed(wrong.flat(), [nodes[0]?.height ?? 0]) };
}

/** The nodes and heights at which a check failed; empty if no node is affected. */
function placed(nodes: readonly string[], heights: readonly number[]): Pick<Check, 'nodes' | 'heights'> {
  return nodes.length === 0 ? {} : { nodes, heights: [...new Set(heights)] };
}

/** The ledger's own residuals, as a node states them. */
async function ledgerCheck(address: NodeAddress, height: number, call: RpcCall): Promise<Check> {
  const name = 'energy and money balance';
  const place = placed([address.name], [height]);
  try {
    const kpis = await call('community_getKpis', {});
    const { residualNanoEur } = kpis.balances;
    const ok = kpis.residualWh === 0 && residualNanoEur === '0';
    return {
      name,
      ok,
      detail: `residual ${kpis.residualWh} Wh, ${residualNanoEur} nanoEUR`,
      ...(ok ? {} : place),
    };
  } catch (error) {
    return { name, ok: false, detail: (error as Error).message, ...place };
  }
}

/** Verifies every node at the highest block that is final on all of them. An abort throws at once, without a verdict. */
export async function verifyTestnet(
  addresses: readonly NodeAddress[],
  signal: AbortSignal,
  restartLimitMs = 0,
): Promise<Verdict> {
  signal.throwIfAborted();
  const aborted = once(signal, 'abort').then(() => Promise.reject(signal.reason));
  return Promise.race([verifyAll(addresses, { signal, restartLimitMs }), aborted]);
}

async function verifyAll(addresses: readonly NodeAddress[], patience: Patience): Promise<Verdict> {
  const probeAt = createPatientCalls(patience, PROBE_LIMIT_MS);
  const finals = await mapNodes(addresses, ({ url }) => askFinalHeight(probeAt(url)));
  const silent = addresses.filter((_, i) => finals[i] === null).map(({ name }) => name);
  const known = finals.filter((height) => height !== null);
  const height = known.length === 0 ? 0 : Math.min(...known);

  const callAt = createPatientCalls(patience, VERIFY_LIMIT_MS);
  const nodes = await mapNodes(addresses, (address, i) =>
    verifyNode(address, height, finals[i] === null ? null : callAt(address.url)),
  );

  const broken = nodes.filter((node) => !node.verified && !silent.includes(node.name));
  const problems = broken.map((node) => `${node.name}: ${node.problem}`);
  const light = nodes.filter((node) => node.isLight).length;
  const counts =
    light === 0 ? `${known.length} nodes` : `${known.length - light} full and ${light} light nodes`;
  const answering = nodes.find(({ name, isLight }) => !isLight && !silent.includes(name));
  const checks: Check[] = [
    {
      name: 'every node answers',
      ok: silent.length === 0,
      detail: silent.length === 0 ? `${nodes.length} nodes` : `no response from ${listSome(silent)}`,
      ...placed(silent, [height]),
    },
    {
      name: 'some block is final',
      ok: height > 0,
      detail: `final on every node: block ${height}`,
      ...placed(
        addresses.filter((_, i) => finals[i] === 0).map(({ name }) => name),
        [0],
      ),
    },
    {
      name:
        light === 0
          ? 'every block executed again on every node'
          : 'every block executed again on every full node, proofs checked on every light one',
      ok: broken.length === 0 && known.length > 0,
      detail: problems.length === 0 ? `${height + 1} blocks on ${counts}` : listSome(problems, '; '),
      ...placed(
        broken.map(({ name }) => name),
        broken.map(({ failedHeight }) => failedHeight ?? height),
      ),
    },
    agreement('same final block', nodes, 'hash'),
    agreement('same state root', nodes, 'stateRoot'),
  ];
  const ledger = addresses.find(({ name }) => name === answering?.name);
  if (ledger !== undefined) checks.push(await ledgerCheck(ledger, height, callAt(ledger.url)));
  return { nodes, checks };
}
