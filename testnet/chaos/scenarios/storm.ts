/** Random, overlapping faults, one every few seconds. */

import { between } from '../../../node/platform/util/rng.ts';
import type { ScenarioNet } from '../../kit/interface.ts';
import { halves } from '../../network/faults.ts';
import { type ChaosContext, draw, type Scenario } from '../scenario.ts';
import { healToOneTip } from './links.ts';

const GAP_MS = [2000, 6000] as const;
/** Nodes that are dead, paused or damaged at one time. */
const MAX_DOWN = 4;

/** An active fault and its scheduled end. */
interface ActiveFault {
  node: string | null;
  untilMs: number;
  end(): Promise<void>;
}

interface Storm {
  net: ScenarioNet;
  context: ChaosContext;
  active: ActiveFault[];
}

function scheduleEnd(
  { context, active }: Storm,
  node: string | null,
  rangeMs: readonly [number, number],
  end: () => Promise<void>,
): void {
  active.push({ node, untilMs: performance.now() + between(context.rng, ...rangeMs), end });
}

const killOne = async (storm: Storm, name: string): Promise<void> => {
  await storm.net.kill(name);
  scheduleEnd(storm, name, [0, 8000], () => storm.net.start(name));
};

const pauseOne = async (storm: Storm, name: string): Promise<void> => {
  await storm.net.pause(name);
  scheduleEnd(storm, name, [2000, 15_000], () => storm.net.resume(name));
};

const slowOne = async ({ net, context }: Storm, name: string): Promise<void> => {
  const { rng } = context;
  const narrow = rng.below(3) === 0 && { kbitPerSecond: between(rng, 256, 2048) };
  await net.slow(name, {
    delayMs: between(rng, 20, 800),
    jitterMs: between(rng, 0, 200),
    ...narrow,
  });
};

const skewOne = async (storm: Storm, name: string): Promise<void> => {
  const { net, context } = storm;
  await net.skew(name, between(context.rng, -9000, 9000));
  scheduleEnd(storm, name, [5000, 20_000], () => net.skew(name, 0));
};

const corruptOne = async (storm: Storm, name: string): Promise<void> => {
  await storm.net.corrupt(name, { bytes: 2 });
  scheduleEnd(storm, name, [0, 3000], () => storm.net.start(name));
};

const cutLinks = async (storm: Storm): Promise<void> => {
  const { net, context } = storm;
  const { rng } = context;
  const set =
    rng.below(2) === 0 ? halves(context.testnet.manifest)[0]! : draw(rng, context.names, between(rng, 1, 4));

  await net.partition([set], { oneWay: rng.below(3) === 0 });
  scheduleEnd(storm, null, [5000, 20_000], () => net.heal());
};

const ON_NODES = [killOne, killOne, killOne, pauseOne, slowOne, skewOne, corruptOne] as const;

async function injectFault(storm: Storm): Promise<void> {
  const { context, active } = storm;
  const { rng } = context;
  const touched = new Set(active.flatMap(({ node }) => node ?? []));
  const isCut = active.some(({ node }) => node === null);

  const fault = rng.below(ON_NODES.length + 1);
  if (fault === ON_NODES.length) return isCut ? undefined : cutLinks(storm);
  if (touched.size >= MAX_DOWN) return;

  const [name] = draw(
    rng,
    context.names.filter((candidate) => !touched.has(candidate)),
    1,
  );
  await ON_NODES[fault]!(storm, name!);
}

/** Ends the faults that are due; all of them if `nowMs` is infinite. */
async function endDue({ active }: Storm, nowMs: number): Promise<void> {
  const due = active.filter(({ untilMs }) => untilMs <= nowMs);
  for (const entry of due) {
    active.splice(active.indexOf(entry), 1);
    await entry.end();
  }
}

/** Random faults of every kind every few seconds, for --minutes N (default 5). */
export const storm: Scenario = {
  name: 'storm',
  async run(net, context) {
    const state: Storm = { net, context, active: [] };
    const endMs = performance.now() + context.minutes * 60_000;
    while (performance.now() < endMs) {
      await injectFault(state);
      await net.advance({ seconds: between(context.rng, ...GAP_MS) / 1000 });
      await endDue(state, performance.now());
    }

    await endDue(state, Number.POSITIVE_INFINITY);
    await healToOneTip(context, () => net.heal());
  },
};
