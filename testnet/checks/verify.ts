/** Verifies a testnet over RPC: every node verifies its whole chain, and all must agree. */
import type { RpcCall } from '../../node/daemon/rpc/client-pool.ts';
import { type Check, concludeCheck } from '../../node/outputs/reports/chain/check.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import { checkAgreement, type NodeVerdict } from '../../node/outputs/reports/chain/verdict.ts';
import { listNames } from '../../node/platform/util/list-names.ts';
import type { NodeFailures } from './bugs.ts';
import { createPatientCalls, mapNodes, type Patience } from './patient-call.ts';

/** Re-executing a long chain is slow. */
const VERIFY_LIMIT_MS = 600_000;
const PROBE_LIMIT_MS = 60_000;

/** What the nodes answered. */
export interface Verification {
  /** The highest block that is final on all that answered. */
  height: number;
  nodes: (NodeVerdict & { isRead: boolean; finalHeight: number | null })[];
  /** The ledger's residuals as one full node states them, or why they are unknown. */
  ledger: { node: string; residualWh: number; residualNanoEur: string } | string;
}

/** Has one node verify its chain. `call` is null if it did not answer before. */
async function verifyNode(
  address: NodeAddress,
  height: number,
  call: RpcCall | null,
): Promise<NodeVerdict & { isRead: boolean }> {
  const unknown = {
    peerId: null,
    isLight: false,
    hash: null,
    stateRoot: null,
    isRead: false,
    verified: false,
    failedHeight: null,
  };
  const verdict = { ...unknown, name: address.name, height };
  if (call === null) return { ...verdict, problem: `no response at ${address.url}` };

  try {
    const { peerId, roles } = await call('node_info', {});
    const result = await call('chain_verify', { from: 0, to: height });
    const failure = result.firstFailure;

    // A node that prunes, or has returned from a checkpoint, verifies the blocks that it keeps.
    const isPruned = result.from > 0 && (await call('chain_getInfo', {})).firstHeight > 0;
    const from = isPruned ? result.from : 0;
    const whole =
      result.ok && result.from === from && result.to === height && result.checked === height + 1 - from;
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
      isRead: true,
      verified: whole,
      ...(isPruned && { fromHeight: from }),
      problem: whole ? null : why,
      failedHeight: failure?.height ?? null,
    };
  } catch (error) {
    return { ...verdict, problem: (error as Error).message };
  }
}

async function askLedger(node: string, call: RpcCall): Promise<Verification['ledger']> {
  try {
    const { residualWh, balances } = await call('community_getKpis', {});
    return { node, residualWh, residualNanoEur: balances.residualNanoEur };
  } catch (error) {
    return `${node}: ${(error as Error).message}`;
  }
}

/** Has every node verify its chain, up to the highest block that is final on all of them. */
export async function verifyNodes(
  addresses: readonly NodeAddress[],
  patience: Patience,
): Promise<Verification> {
  const probeAt = createPatientCalls(patience, PROBE_LIMIT_MS);
  const infos = await mapNodes(addresses, ({ url }) => probeAt(url)('chain_getInfo', {}).catch(() => null));
  const known = infos.flatMap((info) => info?.finalHeight ?? []);
  const height = known.length === 0 ? 0 : Math.min(...known);

  const callAt = createPatientCalls(patience, VERIFY_LIMIT_MS);
  const nodes = await mapNodes(addresses, async (address, i) => ({
    ...(await verifyNode(address, height, infos[i] === null ? null : callAt(address.url))),
    finalHeight: infos[i]?.finalHeight ?? null,
  }));

  const full = addresses.find((_, i) => nodes[i]!.isRead && !nodes[i]!.isLight);
  const ledger = full === undefined ? 'no full node answered' : await askLedger(full.name, callAt(full.url));

  // An interruption is not the nodes' silence.
  patience.signal.throwIfAborted();
  return { height, nodes, ledger };
}

const listNodes = (nodes: readonly NodeVerdict[]): string[] => nodes.map(({ name }) => name);

const listProblems = (nodes: readonly NodeVerdict[]): string =>
  listNames(nodes.map(({ name, problem }) => `${name}: ${problem}`));

function checkExecution({ nodes, height }: Verification): Check {
  const broken = nodes.filter(({ isRead, verified }) => isRead && !verified);
  const light = nodes.filter(({ isLight }) => isLight).length;
  const counts =
    light === 0 ? `${nodes.length} nodes` : `${nodes.length - light} full and ${light} light nodes`;
  const pruned = nodes.flatMap(({ name, fromHeight }) =>
    fromHeight ? `${name} from block ${fromHeight}` : [],
  );
  const name =
    light === 0
      ? 'every block executed again on every node'
      : 'every block executed again on every full node, proofs checked on every light one';

  return concludeCheck(name, {
    observed: nodes.length,
    evidence: `${height + 1} blocks on ${counts}${pruned.length > 0 ? `; pruned: ${listNames(pruned)}` : ''}`,
    failure: listProblems(broken),
    unread: listProblems(nodes.filter(({ isRead }) => !isRead)),
    nodes: listNodes(broken),
    heights: broken.map(({ failedHeight }) => failedHeight ?? height),
  });
}

function checkLedger({ ledger, height }: Verification): Check {
  const name = 'energy and money balance';
  if (typeof ledger === 'string') return concludeCheck(name, { unread: ledger });

  const evidence = `residual ${ledger.residualWh} Wh, ${ledger.residualNanoEur} nanoEUR`;
  const failure = (ledger.residualWh !== 0 || ledger.residualNanoEur !== '0') && evidence;
  return concludeCheck(name, { observed: 1, evidence, failure, nodes: [ledger.node], heights: [height] });
}

/**
 * Turns the nodes' verification of the chain into checks. `stopped` names the processes that are down, and were not
 * asked. One of them that has exited by itself fails the first check.
 */
export function judgeVerification(
  verification: Verification,
  stopped: readonly string[],
  failures: readonly NodeFailures[] = [],
): Check[] {
  const { nodes, height } = verification;
  const silent = listNodes(nodes.filter(({ finalHeight }) => finalHeight === null));
  const unfinalised = listNodes(nodes.filter(({ finalHeight }) => finalHeight === 0));
  const exited = failures.filter(
    ({ name, exit }) => exit !== undefined && (silent.includes(name) || stopped.includes(name)),
  );
  const missing = [...new Set([...silent, ...exited.map(({ name }) => name)])];
  const cause = exited[0] === undefined ? '' : `; ${exited[0].name} ${exited[0].exit}`;

  return [
    concludeCheck('every node answers', {
      observed: nodes.length,
      evidence: `${nodes.length} nodes${stopped.length > 0 ? `; down: ${listNames(stopped)}` : ''}`,
      failure: missing.length > 0 && `no response from ${listNames(missing)}${cause}`,
      nodes: missing,
      heights: [height],
    }),
    concludeCheck('some block is final', {
      observed: height,
      evidence: `final on every node: block ${height}`,
      failure: unfinalised.length > 0 && `no block is final on ${listNames(unfinalised)}`,
      nodes: unfinalised,
      heights: [0],
    }),
    checkExecution(verification),
    ...checkAgreement(nodes),
    checkLedger(verification),
  ];
}
