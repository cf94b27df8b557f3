/** Gives the nodes of a full simulation their plug-ins and prices, and starts them. */
import { createSyntheticObservations } from '../../../daemon/roles/oracle/oracle.ts';
import type { StrategyTally } from '../../../home/agent/negotiation/guard.ts';
import type { LoadedCommunity } from '../../../inputs/community/file/plan.ts';
import type { PriceReplay } from '../../../inputs/community/prices.ts';
import type { WattmeshError } from '../../../platform/util/errors.ts';
import { deriveSeed } from '../../../platform/util/rng.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { createHouseholdRun } from '../../simulation/engine/household-run.ts';
import { createSimulatedMainMeter } from '../../simulation/engine/main-meter.ts';
import type { HouseholdNode } from '../../simulation/engine/members.ts';
import type { FindController } from '../controller.ts';
import type { Community } from './simulated-community.ts';
import type { MemberStrategy } from './strategy-effect.ts';

export function noMember(name: string | number): WattmeshError {
  return usageError(
    `${name} is not a member of this community`,
    'use a member ID such as p-0003; IDs start at p-0000',
  );
}

/** The strategy's calls are counted in `tally`. */
export function withStrategy(
  nodes: HouseholdNode[],
  strategy: MemberStrategy | null,
  tally: StrategyTally,
): HouseholdNode[] {
  if (strategy === null) return nodes;

  const { member, isDisabled } = strategy;
  const use = { ...strategy.use, tally, isDisabled };
  const uses = (node: HouseholdNode) => member === null || node.config.member === member;
  if (!nodes.some(uses)) throw noMember(member!);
  return nodes.map((node) => (uses(node) ? { ...node, strategy: use } : node));
}

/** Oracles report the file's prices and the seeded climate, and homes plan on the prices once they are published. */
export function withPrices(nodes: HouseholdNode[], prices: PriceReplay | null): HouseholdNode[] {
  if (prices === null) return nodes;
  return nodes.map((node) => {
    const synthetic = createSyntheticObservations(BigInt(node.config.feeds.seed));
    return {
      ...node,
      observations: {
        ...synthetic,
        wholesaleMicroEurPerKwhAt: prices.stepPriceAt,
        publishedPrices: prices.publishedPrices,
      },
    };
  });
}

export function startRun(
  given: { seed: string; community?: LoadedCommunity | null },
  network: Pick<Community, 'document' | 'nodes'> & { hashesPerSecond: number; signal: AbortSignal },
  steps: number,
  findController: FindController,
) {
  const mainMeter = given.community?.plan.file.mainMeter ? createSimulatedMainMeter() : undefined;
  const nodes = network.nodes.map((node) => ({
    ...node,
    steps,
    mainMeter,
    controller: findController(node.config.member),
  }));

  return createHouseholdRun({ ...network, nodes, seed: deriveSeed(BigInt(given.seed), 'simulation') });
}
