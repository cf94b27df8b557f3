/** Turns the observer's samples into what a report draws. All times are chain ms from the scenario's start. Pure. */
import type { MinerCount } from '../../node/daemon/testnet-support/quorum.ts';
import { MAX_LAG } from '../network/conditions.ts';
import type { Observer, Sample, SeenTip } from '../network/observer.ts';
import type { FaultEvent } from '../network/recorder.ts';

export type NodeState = 'tip' | 'behind' | 'forked' | 'down' | 'silent';

export interface Period {
  fromMs: number;
  untilMs: number;
}

export interface MinerSample extends MinerCount {
  chainMs: number;
}

export interface Timeline {
  endMs: number;
  lanes: { name: string; periods: (Period & { state: NodeState })[] }[];
  /** The highest tip of any node that answered, and the highest final block so far. */
  heights: { atMs: number; top: number; final: number }[];
  /** The long times without a new final block. */
  stalls: (Period & { hasEnded: boolean })[];
  /** The running miners and the quorum, which are the same throughout each period. */
  miners: (Period & MinerCount)[];
  faults: (FaultEvent & { atMs: number })[];
}

type Observed = Pick<Observer, 'samples' | 'parents'>;

function listTips({ nodes }: Sample): SeenTip[] {
  return Object.values(nodes).filter((node) => typeof node !== 'string');
}

/** The hashes of the branch that was ahead in the end. During a split, the lead may change sides. */
function traceWinner({ samples, parents }: Observed): Set<string> {
  const listRead = (sample: Sample): SeenTip[] => listTips(sample).filter(({ hash }) => parents.has(hash));
  const last = samples.findLast((sample) => listRead(sample).length > 0);
  const tips = last
    ? listRead(last).sort((a, b) => b.finalHeight - a.finalHeight || b.height - a.height)
    : [];

  const winner = new Set<string>();
  for (let hash = tips[0]?.hash; hash !== undefined && !winner.has(hash); hash = parents.get(hash))
    winner.add(hash);
  return winner;
}

function createClassifier(observed: Observed): (node: Sample['nodes'][string]) => NodeState {
  const winner = traceWinner(observed);

  // A node is compared with what was known when it was asked, because its answer may be several rounds old.
  const knownHeights = [0];
  for (const sample of observed.samples) {
    const heights = listTips(sample).flatMap(({ hash, height }) => (winner.has(hash) ? height : []));
    knownHeights.push(Math.max(knownHeights.at(-1)!, ...heights));
  }

  return (node) => {
    if (typeof node === 'string') return node;

    // Miners often tie for one block, so the parent decides.
    const parent = observed.parents.get(node.hash);
    if (parent !== undefined && !winner.has(parent)) return 'forked';
    return knownHeights[node.askedAfter]! - node.height > MAX_LAG ? 'behind' : 'tip';
  };
}

function listLanes(observed: Observed): Timeline['lanes'] {
  const { samples } = observed;
  const classify = createClassifier(observed);

  return Object.keys(samples[0]?.nodes ?? {}).map((name) => {
    const periods: Timeline['lanes'][number]['periods'] = [];
    for (const { chainMs, nodes } of samples) {
      const state = classify(nodes[name]!);
      const last = periods.at(-1);
      if (last) last.untilMs = chainMs;
      if (last?.state !== state) periods.push({ state, fromMs: chainMs, untilMs: chainMs });
    }

    // A lane begins once the node has been asked.
    return {
      name,
      periods: periods.length > 1 && periods[0]!.state === 'silent' ? periods.slice(1) : periods,
    };
  });
}

function listHeights(samples: readonly Sample[]): Timeline['heights'] {
  let final = 0;

  return samples.flatMap((sample) => {
    const tips = listTips(sample);
    if (tips.length === 0) return [];

    final = Math.max(final, ...tips.map(({ finalHeight }) => finalHeight));
    return { atMs: sample.chainMs, top: Math.max(...tips.map(({ height }) => height)), final };
  });
}

function listStalls(
  { heights, faults, endMs }: Pick<Timeline, 'heights' | 'faults' | 'endMs'>,
  leastMs: number,
): Timeline['stalls'] {
  // A new chain's wait for its first final block is no stall.
  const rises = heights.filter(({ final }, i) => final > (heights[i - 1]?.final ?? 0));

  // Finality also waits for unlucky miners, so away from the faults only a long pause without an end counts.
  const isAmidFaults = ({ fromMs, untilMs }: Period): boolean =>
    faults.length > 0 && untilMs > faults[0]!.atMs && fromMs < faults.at(-1)!.atMs;

  return rises
    .map(({ atMs }, i) => ({
      fromMs: atMs,
      untilMs: rises[i + 1]?.atMs ?? endMs,
      hasEnded: i + 1 < rises.length,
    }))
    .filter((pause) => isAmidFaults(pause) || !pause.hasEnded)
    .filter((pause) => pause.untilMs - pause.fromMs > (isAmidFaults(pause) ? 1 : 2) * leastMs);
}

function listMinerPeriods(
  samples: readonly MinerSample[],
  startMs: number,
  endMs: number,
): Timeline['miners'] {
  const changes = samples.filter(
    ({ miners, quorum }, i) => miners !== samples[i - 1]?.miners || quorum !== samples[i - 1]?.quorum,
  );
  const toMs = (sample: MinerSample | undefined): number =>
    Math.min(endMs, (sample?.chainMs ?? Infinity) - startMs);

  return changes.map((change, i) => ({
    fromMs: toMs(change),
    untilMs: toMs(changes[i + 1]),
    miners: change.miners,
    quorum: change.quorum,
  }));
}

/**
 * Builds the report's timeline from the observer's samples. During the faults, finality has stalled if no block became
 * final for more than `stallMs`.
 */
export function buildTimeline(
  observed: Observed,
  { startMs, stallMs, miners }: { startMs: number; stallMs: number; miners: readonly MinerSample[] },
): Timeline {
  const samples = observed.samples.map((sample) => ({ ...sample, chainMs: sample.chainMs - startMs }));
  const endMs = samples.at(-1)?.chainMs ?? 0;
  const heights = listHeights(samples);
  const faults = samples.flatMap(({ chainMs, fault }) =>
    fault === undefined ? [] : { ...fault, atMs: chainMs },
  );

  return {
    endMs,
    lanes: listLanes({ samples, parents: observed.parents }),
    heights,
    stalls: listStalls({ heights, faults, endMs }, stallMs),
    miners: listMinerPeriods(miners, startMs, endMs),
    faults,
  };
}
