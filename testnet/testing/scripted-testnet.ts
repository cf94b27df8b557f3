/** For tests only: a testnet without processes or sockets, whose nodes answer from values that a test sets. */
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { revealSecret } from '../../node/daemon/rpc/client-guard.ts';
import * as clientPool from '../../node/daemon/rpc/client-pool.ts';
import { METERS, manifestPath } from '../../node/inputs/community/folder.ts';
import { createManifest, type Manifest } from '../../node/inputs/community/manifest.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { ownRecord } from '../launcher/processes.ts';
import { type Testnet, writeNodeProcess } from '../launcher/state.ts';
import { listAddresses } from '../network/parts.ts';

type Answers = Record<string, (params: never, token?: string | null) => unknown>;

interface ScriptedNode {
  height: number;
  finalHeight: number;
  /** Block 7 of branch `a` has the hash `a7`. */
  branch: string;
  isMining: boolean;
  isSilent: boolean;
  /** Further or other answers, by method. */
  answers: Answers;
}

export interface ScriptedTestnet {
  testnet: Testnet;
  addresses: NodeAddress[];
  nodes: Record<string, ScriptedNode>;
  setAll(values: Partial<ScriptedNode>): void;
  /** Lets a node's process count as exited. */
  exit(name: string): void;
}

const MANIFEST = createManifest({
  preset: 'demo',
  seed: '7',
  timeMs: 0,
  portBase: 21_000,
  miners: 3,
  light: { prosumers: 1, nodesPerProcess: 1 },
});

function listAnswers({ height: tip, finalHeight, branch, isMining }: ScriptedNode): Answers {
  const describeBlock = (height: number) => ({
    height,
    hash: `${branch}${height}`,
    parent: `${branch}${height - 1}`,
    marketClockMs: 2000 * height,
    step: Math.floor(height / 6) - 2,
    receipts: {
      settlements: height >= 24 && height % 6 === 0 ? [{ step: height / 6 - 4 }] : [],
      emptyRanges: [],
    },
    transactions: [],
  });
  const listBlocks = ({ from = tip, limit }: { from?: number; limit: number }) => ({
    items: Array.from({ length: Math.min(limit, from + 1) }, (_, i) => describeBlock(from - i)),
  });

  return {
    node_info: () => ({}),
    chain_getInfo: () => ({
      ...describeBlock(tip),
      finalHeight,
      finalHash: `${branch}${finalHeight}`,
      firstHeight: 0,
      finality: { quorum: 2 },
    }),
    chain_getBlock: ({ height, hash }: { height?: number | 'final'; hash?: string }) =>
      describeBlock(height === 'final' ? finalHeight : (height ?? Number(hash!.slice(1)))),
    chain_getBlocks: listBlocks,
    chain_getHeaders: listBlocks,
    lab_getActivity: () => ({ disturbances: [] }),
    lab_getNodes: () => ({ groups: [] }),
    lab_getStatus: () => ({ sync: { cause: null } }),
    market_getStep: ({ step }: { step: number }) => ({ settled: tip >= 24 + 6 * step }),
    mining_getInfo: () => ({ enabled: isMining }),
    net_bans: () => [],
    node_health: () => ({ sync: { state: 'in-sync', cause: null } }),
    prosumer_list: () => ({ items: [] }),
    tx_getOutbox: () => ({ items: [], nextAfter: null, asOf: { height: tip } }),
    tx_getPending: () => ({ items: [] }),
  };
}

function answerCalls({ addresses, nodes }: Pick<ScriptedTestnet, 'addresses' | 'nodes'>): void {
  const spy = vi
    .spyOn(clientPool, 'callOf')
    .mockImplementation(({ url, token }) => async (method, ...[params]) => {
      const node = nodes[addresses.find((address) => address.url === url)!.name]!;
      if (node.isSilent) throw new WattmeshError({ code: 'NODE_UNREACHABLE', message: 'silent', remedy: '' });

      const answer = node.answers[method] ?? listAnswers(node)[method]!;
      return answer(params as never, token && revealSecret(token)) as never;
    });
  onTestFinished(() => spy.mockRestore());
}

/**
 * Creates a scripted testnet that lasts for the current test.
 *
 * n01 to n03 mine, n03 regulates, and n04 is a light node. Blocks are 2 s apart from time 0,
 * so step `s` begins at height 12 + 6s, and is settled at 24 + 6s. All nodes are at height 40, with 30 final.
 */
export function scriptTestnet(changes: Partial<Manifest> = {}): ScriptedTestnet {
  const dir = realpathSync(mkdtempSync(join(tmpdir(), 'wattmesh-scripted-')));
  onTestFinished(() => rmSync(dir, { recursive: true }));

  const testnet = { dir, manifest: { ...MANIFEST, ...changes } };
  writeFileSync(manifestPath(dir), JSON.stringify(testnet.manifest));

  const addresses = listAddresses(testnet);
  const nodes: ScriptedTestnet['nodes'] = {};
  for (const { name, isLight } of addresses) {
    nodes[name] = {
      height: 40,
      finalHeight: 30,
      branch: 'a',
      isMining: !isLight,
      isSilent: false,
      answers: {},
    };
  }
  answerCalls({ addresses, nodes });

  // Each takes a slot of this process, so that no signal is ever sent.
  const locateSlot = (name: string): string => join(dir, `slot-${name}`);
  const own = ownRecord(dir);
  for (const name of [...Object.keys(nodes), METERS]) {
    writeFileSync(locateSlot(name), '');
    writeNodeProcess(dir, name, { ...own, slot: locateSlot(name), startedMs: 0 });
  }

  return {
    testnet,
    addresses,
    nodes,
    setAll(values) {
      for (const node of Object.values(nodes)) Object.assign(node, values);
    },
    exit: (name) => rmSync(locateSlot(name)),
  };
}
