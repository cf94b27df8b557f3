/** A simulated community as the evidence and the nodes of a testnet. Its answers come from the real RPC handlers. */
import type { RpcCall } from '../../../../node/daemon/rpc/client-pool.ts';
import { createHouseholdRun } from '../../../../node/lab/simulation/engine/household-run.ts';
import { runRegulated } from '../../../../node/lab/studies/community/regulated-run.ts';
import { floorHashesPerSecond } from '../../../../node/lab/studies/community/run.ts';
import { communityOf } from '../../../../node/lab/studies/community/simulated-community.ts';
import { collectFrom } from '../../../../node/outputs/reports/chain/collect.ts';
import type { Evidence } from '../../evidence.ts';

type Options = { seed: string; steps: number; members: number; miners: number };

async function askActivity(call: RpcCall) {
  const { steps, negotiations } = await call('prosumer_getDecisions', { limit: 500 });
  const ordered = steps.filter(({ energyWh, contractedWh }) => energyWh > contractedWh);

  return {
    decided: ordered.map(({ step, energyWh }) => ({ kind: 'order', step, energyWh })),
    talks: negotiations.map(({ step, kind, partner }) => ({ step, kind, ...(partner && { partner }) })),
    refused: [],
    disturbances: [],
    isFull: false,
  };
}

export async function simulateTestnet({ seed, ...options }: Options) {
  const { steps } = options;
  const community = communityOf('demo', seed, null, options);
  const { manifest, document, nodes } = community;
  const hashesPerSecond = floorHashesPerSecond(community.preset);
  const run = await createHouseholdRun({ seed: BigInt(seed), document, nodes, hashesPerSecond });
  await runRegulated(run, community, { steps, signal: new AbortController().signal });

  const calls = new Map(run.nodes.map(({ name, call }) => [name, call as RpcCall]));
  const infos = await Promise.all(run.nodes.map(({ call }) => call('chain_getInfo')));
  const height = Math.min(...infos.map(({ finalHeight }) => finalHeight));
  const verdict = { isRead: true, isLight: false, verified: true, hash: 'final' };

  const records = manifest.nodes.map(async (node, i) => {
    const { config } = nodes[i]!;
    return {
      node,
      config,
      expired: [],
      startsMs: [manifest.timeMs],
      activity: config.household && (await askActivity(calls.get(node.name)!)),
    };
  });

  const evidence = {
    manifest,
    fromStep: 0,
    steps,
    stopped: [],
    nodes: await Promise.all(records),
    absent: [],
    lines: [],
    problems: [],
    inclusions: { mined: [], slots: {}, full: [] },
    verification: { height, nodes: manifest.nodes.map(({ name }) => ({ name, ...verdict })) },
    data: await collectFrom({ url: 'n01', call: calls.get('n01')! }, { height, steps }),
  };
  return { evidence: evidence as unknown as Evidence, calls };
}
