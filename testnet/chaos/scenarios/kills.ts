/** Scenarios that kill and restart processes. */
import { dirname } from 'node:path';
import { findBuild } from '../../../node/platform/files/node-script.ts';
import { listNames } from '../../../node/platform/util/list-names.ts';
import { formatBuild } from '../../../node/platform/util/version.ts';
import type { ScenarioNet } from '../../kit/interface.ts';
import { quantile } from '../calibrate.ts';
import { type ChaosContext, draw, type Scenario } from '../scenario.ts';
import { countMiners, countSpareMiners, TWO_FULL_NODES, TWO_MINERS } from '../sizes.ts';

/** Limits of the time from SIGKILL until back at the tip: 95th percentile and maximum. */
const BACK_P95_MS = 15_000;
const BACK_MAX_MS = 60_000;
const MAX_DOWN = 3;
/** Blocks that an upgrade waits for after each node. */
const MIXED_BLOCKS = 4;

/** Waits for restarted nodes at the tip, and records their times since `startMs`. Returns the times of the wait alone. */
async function timeReturn(
  context: ChaosContext,
  names: readonly string[],
  startMs: number,
  limitMs = 2 * BACK_MAX_MS,
): Promise<number[]> {
  const downMs = performance.now() - startMs;
  const times = [...(await context.waitOneTip({ names, limitMs })).values()];
  context.figures.backAtTipMs.push(...times.map((ms) => downMs + ms));
  return times;
}

function killTargets({ bar, figures }: ChaosContext): void {
  const { backAtTipMs: times } = figures;
  bar({ name: 'resync time, 95th percentile', valueMs: quantile(times, 0.95), limitMs: BACK_P95_MS });
  bar({ name: 'resync time, slowest', valueMs: quantile(times, 1), limitMs: BACK_MAX_MS });
}

/** Repeated SIGKILL of one to three nodes; --kills sets the total (default 12). */
export const killMinority: Scenario = {
  name: 'kill-minority',
  estimate: ({ kills }) => ({ chainSeconds: kills / 2, realSeconds: 2 * kills }),
  async run(net, context) {
    const { rng, names } = context;

    // A quorum remains, unless the testnet is too small to spare any miner.
    const minority = Math.min(MAX_DOWN, Math.max(1, countSpareMiners(context.miners.length)));
    for (let left = context.kills; left > 0;) {
      const victims = draw(rng, names, 1 + rng.below(Math.min(minority, left)));
      const startMs = performance.now();
      for (const name of victims) await net.kill(name);
      await Promise.all(victims.map((name) => net.start(name)));
      await timeReturn(context, victims, startMs);

      left -= victims.length;
      if (!context.quick) await net.advance({ seconds: rng.below(2000) / 1000 });
    }

    killTargets(context);
  },
};

/** SIGKILL of all miners but one for 30 seconds. */
export const killNineOfTen: Scenario = {
  name: 'kill-9-of-10',
  needs: TWO_MINERS,
  estimate: ({ quick, nodes }) => ({ chainSeconds: quick ? 10 : 30, realSeconds: 2 * countMiners(nodes) }),
  async run(net, context) {
    const victims = draw(context.rng, context.miners, context.miners.length - 1);
    const before = await context.topHeight();
    for (const name of victims) await net.kill(name);
    await net.advance({ seconds: context.quick ? 10 : 30 });
    context.log(`blocks that the last miner mined alone: ${(await context.topHeight()) - before}`);

    const startMs = performance.now();
    // Start two at a time, as an operator would; all at once they would compete for the CPU.
    for (let i = 0; i < victims.length; i += 2) {
      await Promise.all(victims.slice(i, i + 2).map((name) => net.start(name)));
    }
    const times = await timeReturn(context, victims, startMs);
    context.bar({
      name: 'convergence after the restarts',
      valueMs: quantile(times, 1),
      limitMs: BACK_MAX_MS,
    });
  },
};

/** Restarts a node on this build. Returns the builds that it reports before and after. */
async function upgradeNode(net: ScenarioNet, name: string): Promise<{ from: string; to: string }> {
  const askBuild = async (): Promise<string> => formatBuild(await net.node(name).call('node_info'));

  const from = await askBuild();
  await net.stop(name);
  await net.start(name, { build: dirname(findBuild()) });
  return { from, to: await askBuild() };
}

async function upgradeEach(net: ScenarioNet, context: ChaosContext): Promise<void> {
  const { names } = context;
  const unchanged: string[] = [];
  let change = '';

  for (const name of names) {
    const startMs = performance.now();
    const { from, to } = await upgradeNode(net, name);
    change = `from ${from} to ${to}`;
    context.log(`${name} went ${change}`);
    if (from === to) unchanged.push(name);
    await timeReturn(context, [name], startMs, BACK_MAX_MS);

    // A restart alone is too short to show that the two builds accept each other's blocks and messages.
    await net.advance({ blocks: MIXED_BLOCKS });
  }

  context.conclude('every node changed its build', {
    observed: names.length,
    evidence: `${names.length} nodes went ${change}`,
    failure: unchanged.length > 0 && `${listNames(unchanged)} ran the same build before and after`,
  });
}

async function restartEach(net: ScenarioNet, context: ChaosContext): Promise<void> {
  for (const name of context.names) {
    const startMs = performance.now();
    await net.stop(name);
    await net.start(name);
    await timeReturn(context, [name], startMs, BACK_MAX_MS);
  }
}

/** Graceful restart of each node in turn. With --from-build it is an upgrade to this build. */
export const rollingRestart: Scenario = {
  name: 'rolling-restart',
  estimate: ({ nodes, fromBuild }) => ({
    chainSeconds: fromBuild ? 2 * MIXED_BLOCKS * nodes.length : 0,
    realSeconds: 2 * nodes.length,
  }),
  async run(net, context) {
    await (context.fromBuild ? upgradeEach : restartEach)(net, context);
    killTargets(context);
  },
};

/** Database corruption on three nodes, which detect it and repair from peers. */
export const corruptAndHeal: Scenario = {
  name: 'corrupt-and-heal',
  needs: TWO_FULL_NODES,
  estimate: () => ({ chainSeconds: 0, realSeconds: 10 }),
  async run(net, context) {
    for (const name of draw(context.rng, context.names, 3)) {
      await net.corrupt(name, { bytes: 4 });
      await net.start(name);

      const times = await context.waitOneTip({ names: [name], limitMs: 60_000 });
      const ms = times.get(name);
      if (ms !== undefined) context.log(`${name} recovered after ${Math.round(ms)} ms`);
    }
  },
};
