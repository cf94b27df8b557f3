/** Scenarios that kill and restart processes. */
import { quantile } from '../calibrate.ts';
import { type ChaosContext, draw, type Scenario } from '../scenario.ts';

/** Limits of the time from SIGKILL until back at the tip: 95th percentile and maximum. */
const BACK_P95_MS = 15_000;
const BACK_MAX_MS = 60_000;
/** Maximum nodes down at once: with three of ten miners down, a quorum remains. */
const MINORITY = 3;

/** Kills nodes together, starts them at once, and waits for each at the tip; the time counts from the kill. */
async function killAndReturn(context: ChaosContext, names: readonly string[]): Promise<void> {
  const { actions, figures } = context;
  const startMs = performance.now();
  for (const name of names) await actions.kill(name);
  await Promise.all(names.map((name) => actions.start(name)));
  const deadMs = performance.now() - startMs;
  const times = await context.waitOneTip({ names, limitMs: 2 * BACK_MAX_MS });
  for (const ms of times.values()) figures.backAtTipMs.push(deadMs + ms);
}

function killTargets({ bar, figures }: ChaosContext): void {
  const { backAtTipMs: times } = figures;
  bar({ name: 'back at the tip, p95', valueMs: quantile(times, 0.95), limitMs: BACK_P95_MS });
  bar({ name: 'back at the tip, worst', valueMs: quantile(times, 1), limitMs: BACK_MAX_MS });
}

export const killMinority: Scenario = {
  name: 'kill-minority',
  describe: 'repeated SIGKILL of one to three nodes; --kills sets the total (default 12)',
  partitions: false,
  asked: 'anybody',
  async run(context) {
    await context.waitConfirmed();
    const total = context.kills;
    while (context.figures.kills < total) {
      const most = Math.min(MINORITY, total - context.figures.kills);
      await killAndReturn(context, draw(context.rng, context.names(), 1 + context.rng.below(most)));
      if (!context.quick) await context.sleep(context.rng.below(2000));
    }
    killTargets(context);
  },
};

export const killNineOfTen: Scenario = {
  name: 'kill-9-of-10',
  describe: 'SIGKILL of all miners but one for 30 seconds',
  partitions: false,
  asked: 'anybody',
  async run(context) {
    await context.waitConfirmed();
    const victims = draw(context.rng, context.miners(), context.miners().length - 1);
    const before = await context.topHeight();
    for (const name of victims) await context.actions.kill(name);
    await context.sleep(30_000);
    context.log(`the last miner mined ${(await context.topHeight()) - before} blocks alone`);
    const startMs = performance.now();
    // Start two at a time, as an operator would; all at once they would compete for the CPU.
    for (let i = 0; i < victims.length; i += 2) {
      await Promise.all(victims.slice(i, i + 2).map((name) => context.actions.start(name)));
    }
    const startedMs = performance.now() - startMs;
    const times = await context.waitOneTip({ names: victims, limitMs: 2 * BACK_MAX_MS });
    for (const ms of times.values()) context.figures.backAtTipMs.push(startedMs + ms);
    context.bar({
      name: 'one tip after the last start',
      valueMs: quantile([...times.values()], 1),
      limitMs: BACK_MAX_MS,
    });
  },
};

export const rollingRestart: Scenario = {
  name: 'rolling-restart',
  describe: 'graceful restart of each node in turn, as in an upgrade',
  partitions: false,
  asked: 'anybody',
  async run(context) {
    await context.waitConfirmed();
    for (const name of context.names()) {
      const startMs = performance.now();
      await context.actions.stop(name);
      await context.actions.start(name);
      const downMs = performance.now() - startMs;
      const times = await context.waitOneTip({ names: [name], limitMs: BACK_MAX_MS });
      for (const ms of times.values()) context.figures.backAtTipMs.push(downMs + ms);
    }
    killTargets(context);
  },
};

export const corruptAndHeal: Scenario = {
  name: 'corrupt-and-heal',
  describe: 'database corruption on three nodes, which detect it and repair from peers',
  partitions: false,
  asked: 'anybody',
  async run(context) {
    await context.waitConfirmed();
    for (const name of draw(context.rng, context.names(), 3)) {
      await context.actions.corrupt(name, 4);
      const refused = await context.actions.startDamaged(name);
      const times = await context.waitOneTip({ names: [name], limitMs: 60_000 });
      const ms = times.get(name);
      if (ms !== undefined)
        context.log(`${name} recovered after ${Math.round(ms)} ms${refused ? ', with a full resync' : ''}`);
    }
  },
};
