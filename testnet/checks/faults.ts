/** Summarises a run's faults from the nodes' journals, which also know those that another command injected. */
import { METERS } from '../../node/inputs/community/folder.ts';
import type { RunFaults } from '../../node/outputs/reports/chain/faults.ts';
import { listNames } from '../../node/platform/util/list-names.ts';
import { groupBy } from '../../node/platform/util/maps.ts';
import type { MarketEvidence, NodeDisturbance } from './causes.ts';
import type { FinalityEvidence } from './finality.ts';
import { listEstimateCauses } from './readings.ts';

function describeNodes(names: readonly string[], state: string): string[] {
  const unique = [...new Set(names)].sort();
  return unique.length === 0 ? [] : [`${listNames(unique)} ${unique.length === 1 ? 'was' : 'were'} ${state}`];
}

function listObserved(evidence: MarketEvidence, finality: FinalityEvidence | null): string[] {
  const { disturbances, stopped, manifest } = evidence;
  const listStruck = (isFault: (each: NodeDisturbance) => boolean): string[] =>
    disturbances.filter(isFault).map(({ node }) => node.name);

  const down = listStruck(({ cause }) => cause === 'down');
  // A short stall is the ordinary lag of a busy machine.
  const stalled = listStruck(({ cause, sizeMs }) => cause === 'stalled' && sizeMs === undefined);
  const skewed = listStruck(({ cause }) => cause === 'clock');
  const isCut = disturbances.some(({ cause, sizeMs }) => cause === 'links' && !sizeMs);
  const isSlowed = disturbances.some(({ cause, sizeMs }) => cause === 'links' && sizeMs);

  const miners = manifest.nodes.flatMap(({ name, roles }) => (roles.includes('miner') ? name : []));
  const idle = miners.filter((miner) =>
    finality?.nodes.some(({ name, state }) => name === miner && state?.isMining === false),
  );

  return [
    ...describeNodes(down, 'down'),
    ...describeNodes(stalled, 'paused, or the machine lagged'),
    ...(isCut ? ['links were cut'] : []),
    ...(isSlowed ? ['links were slowed'] : []),
    ...describeNodes(skewed, 'on a skewed clock'),
    ...describeNodes(idle, 'not mining at the end'),
    ...(stopped.includes(METERS) ? ['the meters were stopped'] : []),
  ];
}

export function summariseFaults(evidence: MarketEvidence, finality: FinalityEvidence | null): RunFaults {
  const byCause = groupBy(listEstimateCauses(evidence), (cause) => cause);

  return {
    observed: listObserved(evidence, finality),
    readings: evidence.data.settlements.length,
    estimated: [...byCause].map(([cause, { length }]) => ({ cause, readings: length })),
  };
}
