/** Summarises a run's faults from the nodes' journals, which also know those that another command injected. */
import { readingWindow } from '../../node/chain/market/windows.ts';
import { METERS } from '../../node/inputs/community/folder.ts';
import type { RunFaults } from '../../node/outputs/reports/chain/faults.ts';
import { listNames } from '../../node/platform/util/list-names.ts';
import type { MarketEvidence, NodeDisturbance } from './causes.ts';
import type { FinalityEvidence } from './finality.ts';
import { listEstimateCauses } from './readings.ts';
import { listActivities } from './records.ts';

function describeNodes(names: readonly string[], state: string): string[] {
  const unique = [...new Set(names)].sort();
  return unique.length === 0 ? [] : [`${listNames(unique)} ${unique.length === 1 ? 'was' : 'were'} ${state}`];
}

/** Lists the miners that paused their mining before `untilMs`, or do not mine at the end. */
function listIdle(evidence: MarketEvidence, finality: FinalityEvidence | null, untilMs: number): string[] {
  const isIdle = (miner: string): boolean =>
    finality?.nodes.some(({ name, state }) => name === miner && state?.isMining === false) ?? false;

  return listActivities(evidence).flatMap(({ node: { name, roles }, activity: { history } }) =>
    (roles.includes('miner') && isIdle(name)) || history?.miningStopsMs?.some((ms) => ms < untilMs)
      ? name
      : [],
  );
}

function listObserved(evidence: MarketEvidence, finality: FinalityEvidence | null): string[] {
  const { genesis, steps, isPartial, stopped } = evidence;
  const endMs = isPartial ? readingWindow(genesis, steps - 1).untilMs : Infinity;
  const listStruck = (isFault: (each: NodeDisturbance) => boolean): string[] =>
    evidence.disturbances.filter((each) => each.fromMs < endMs && isFault(each)).map(({ node }) => node.name);

  const down = listStruck(({ cause, isSave }) => cause === 'down' && !isSave);
  const cut = listStruck(({ cause, sizeMs }) => cause === 'links' && !sizeMs);
  const slowed = listStruck(({ cause, sizeMs = 0 }) => cause === 'links' && sizeMs > 0);
  const skewed = listStruck(({ cause }) => cause === 'clock');

  // A short stall, or a meter that is late for less than a step, is the ordinary lag of a busy machine.
  const stalled = listStruck(({ cause, sizeMs }) => cause === 'stalled' && sizeMs === undefined);
  const unmetered = listStruck(
    ({ cause, fromMs, untilMs }) =>
      cause === 'meter' && (untilMs ?? Infinity) - fromMs >= genesis.params.stepMs,
  );

  // A node that was away also gets its readings late.
  const silent = unmetered.filter((name) => !down.includes(name) && !stalled.includes(name));

  return [
    ...describeNodes(down, 'down'),
    ...describeNodes(stalled, 'paused, or the machine lagged'),
    ...(cut.length > 0 ? ['links were cut'] : []),
    ...(slowed.length > 0 ? ['links were slowed'] : []),
    ...describeNodes(skewed, 'on a skewed clock'),
    ...describeNodes(listIdle(evidence, finality, endMs), 'not mining'),
    ...(stopped.includes(METERS)
      ? ['the meters were stopped']
      : describeNodes(silent, 'without meter readings')),
  ];
}

export function summariseFaults(evidence: MarketEvidence, finality: FinalityEvidence | null): RunFaults {
  const byCause = Map.groupBy(listEstimateCauses(evidence), (cause) => cause);

  return {
    observed: listObserved(evidence, finality),
    readings: evidence.data.settlements.length,
    estimated: [...byCause].map(([cause, { length }]) => ({ cause, readings: length })),
  };
}
