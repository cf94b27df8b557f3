/** Ten simulated miners with the block timing of a founded community. */
import type { CoreLimits } from '../../../../chain/core/limits.ts';
import { createSimCommunity } from '../community.ts';
import { simulatedSigner, simulatedVerifier } from '../keys.ts';
import { GOOD_LINKS } from '../network.ts';
import { createSimulation } from '../simulation.ts';
import { claimedWork } from '../work.ts';

export const HOUR_MS = 3_600_000;
export const ALL = Array.from({ length: 10 }, (_, node) => node);

interface Options {
  seed?: bigint;
  /** Every home is linked to node 0 only. */
  hasHub?: boolean;
  /** The nodes that archive headers. */
  archiving?: readonly number[];
  limits?: Partial<CoreLimits>;
}

/** Returns the network after an hour without faults. */
export async function foundedNetwork({
  seed = 1n,
  hasHub = false,
  archiving = [9],
  limits = {},
}: Options = {}) {
  const timing = { stepMs: 900_000, orderWindowMs: 1_800_000, readingWindowMs: 900_000 };
  const params = { spacingMs: 30_000, authorSpacing: 1, finalityDepth: 12, ...timing };
  const signerFromSeed = simulatedSigner;
  const community = createSimCommunity({ seed, members: 10, miners: 10, version: 6, params, signerFromSeed });
  /** Peak of each size over all nodes. */
  const peaks: Record<string, number> = {};
  const penalties: string[] = [];
  const simulation = await createSimulation({
    seed,
    document: community.document,
    verifier: simulatedVerifier,
    nodes: ALL.map((member) => ({
      miner: { member, signer: community.members[member]!.account },
      hashesPerSecond: 1500,
      archives: archiving.includes(member),
    })),
    links: ALL.map((node) => ALL.filter((other) => other !== node && (!hasHub || node * other === 0))),
    conditions: GOOD_LINKS,
    work: claimedWork,
    repeatOneIn: 1000,
    limits,
    observer: {
      onPenalty: (_, __, reason) => void penalties.push(reason),
      onPersisted({ core }) {
        for (const [name, size] of Object.entries(core!.sizes()))
          peaks[name] = Math.max(peaks[name] ?? 0, size);
      },
    },
  });
  const chain = (node: number) => simulation.machines[node]!.core!.chain;
  /** Cuts each group off from all others. */
  function cut(groups: readonly number[][]): void {
    for (const group of groups) {
      const others = ALL.filter((node) => !group.includes(node));
      simulation.network.cut(group, others);
      simulation.network.cut(others, group);
    }
  }
  await simulation.run(HOUR_MS);
  return { simulation, chain, cut, peaks, penalties };
}
