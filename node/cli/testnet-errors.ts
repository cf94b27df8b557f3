/** Restates an error about an address, port or folder that belongs to one of the user's testnets. */
import { inspectTestnet, listTestnets } from '../../testnet/launcher/inventory.ts';
import { currentTestnet, listTestnetFolders, resolveLinks } from '../../testnet/launcher/locate.ts';
import { findTestnet, runningNodes } from '../../testnet/launcher/state.ts';
import { readProcessState } from '../daemon/testnet-support/listing.ts';
import { formatResume } from '../daemon/testnet-support/paced-file.ts';
import { nodeFolder } from '../inputs/community/folder.ts';
import { type ManifestNode, portsOf } from '../inputs/community/manifest.ts';
import { WattmeshError } from '../platform/util/errors.ts';
import { shellWord } from '../platform/util/shell-word.ts';
import { describeLastExit } from './last-exit.ts';

interface KnownNode {
  dir: string;
  node: ManifestNode;
  /** Undefined while the node is down. */
  pid: number | undefined;
  isTestnetUp: boolean;
}

type Wording = Pick<WattmeshError, 'message' | 'remedy'>;

function listNodes(dir: string): KnownNode[] {
  try {
    const { manifest } = findTestnet(dir);
    const running = runningNodes(dir, manifest);
    const isTestnetUp = running.size > 0;
    return manifest.nodes.map((node) => ({ dir, node, pid: running.get(node.name)?.pid, isTestnetUp }));
  } catch (error) {
    // A missing or damaged testnet must not hide the error that is being explained.
    if (error instanceof WattmeshError) return [];
    throw error;
  }
}

function explainBusyPort(port: number, nodes: readonly KnownNode[], isNewTestnet: boolean): Wording | null {
  const owner = nodes.find(({ node, pid }) => pid !== undefined && portsOf(node).includes(port));
  if (owner === undefined) return null;

  const other = isNewTestnet ? 'create a testnet with another --port-base' : 'choose another port';
  return {
    message: `port ${port} is in use by ${owner.node.name} of your testnet in ${owner.dir}`,
    remedy: `${other}, or stop that testnet: wattmesh testnet down --dir ${shellWord(owner.dir)}`,
  };
}

function explainSilentNode({ dir, node: { name }, pid, isTestnetUp }: KnownNode): Wording {
  const where = ` --dir ${shellWord(dir)}`;
  if (!isTestnetUp) {
    return {
      message: `the testnet of ${name} is stopped`,
      remedy: `resume it: ${formatResume(dir)}\nor only read its chain: wattmesh testnet open${where}`,
    };
  }

  const current = currentTestnet();
  const named = current !== null && resolveLinks(current) === dir ? name : name + where;
  if (pid === undefined)
    return { message: `${name} is down`, remedy: `start it: wattmesh testnet start ${named}` };

  return readProcessState(pid, nodeFolder(dir, name)) === 'paused'
    ? { message: `${name} is paused`, remedy: `resume it: wattmesh testnet resume ${named}` }
    : { message: `${name} is running`, remedy: `read its log: wattmesh testnet logs ${named}` };
}

function explain(
  { code, message, remedy, details }: WattmeshError,
  nodes: readonly KnownNode[],
): Wording | null {
  const { port, url, dataDir } = details;
  if (typeof port === 'number') return explainBusyPort(port, nodes, code === 'PORT_BUSY');

  const silent = nodes.find(({ dir, node }) =>
    typeof dataDir === 'string'
      ? resolveLinks(dataDir) === nodeFolder(dir, node.name)
      : ['127.0.0.1', 'localhost'].some((host) => url === `http://${host}:${node.rpcPort}`),
  );
  if (silent === undefined) return null;

  // A request that was sent may have taken effect, which the error's own remedy deals with.
  const wasSent = code !== 'NODE_NONE' && details.code !== 'ECONNREFUSED';
  const cause = explainSilentNode(silent);
  const lastExit = describeLastExit(nodeFolder(silent.dir, silent.node.name));
  const advice = lastExit === null ? cause.remedy : `${lastExit}\nthen ${cause.remedy}`;
  return {
    message: `${message}; ${cause.message}`,
    remedy: wasSent ? `${advice}\n${remedy}` : advice,
  };
}

/** If the most recent testnet is stopped or gone, an error that also names those that run; otherwise null. */
export function pointToRunning({ code, message, remedy, details }: WattmeshError): WattmeshError | null {
  const recent = currentTestnet();
  if (recent !== null && inspectTestnet(recent).state !== 'stopped') return null;

  const lines = listTestnets()
    .filter(({ state }) => state === 'running')
    .map(({ dir }) => `another testnet is running; to use it, add: --dir ${shellWord(dir)}`);
  return lines.length === 0
    ? null
    : new WattmeshError({ code, message, details, remedy: [...lines, remedy].join('\n') });
}

/** The error with the testnet command that helps; null if it concerns no testnet. `dir` is the value of `--dir`. */
export function restateForTestnet(error: WattmeshError, dir: string | undefined): WattmeshError | null {
  // Testnets may share ports, so the one that the command addressed comes first.
  const addressed = dir ?? currentTestnet();
  const folders = new Set([
    ...(addressed === null ? [] : [resolveLinks(addressed)]),
    ...listTestnetFolders(),
  ]);

  const wording = explain(error, [...folders].flatMap(listNodes));
  return wording && new WattmeshError({ code: error.code, details: error.details, ...wording });
}
