/** Simulated mining: block times are drawn from the hash rate and the target; the work port supplies the proof. */
import { earliestTimestampMs, latestTimestampMs, targetAfter } from '../../../chain/consensus/header.ts';
import { workOf } from '../../../chain/consensus/target.ts';
import { chooseTimestampMs } from '../../../chain/core/block-time.ts';
import { awaitsWaiver } from '../../../chain/core/mining.ts';
import { isWaiting, later, type Machine, wallMs } from './world.ts';

/** A longer wait for the author-spacing waiver is skipped at once. Shorter ones keep the released traces. */
const SKIPPED_WAIT_MS = 100_000;

/** So is a wait in which the miner would find more blocks than this, except in stored plans. */
const SKIPPED_ATTEMPTS = 200;

/** Redraws the time of this node's next block. Hashing is memoryless, so this is safe at any time. */
export function scheduleMining(machine: Machine, notBeforeMs = 0): void {
  const { world, core, options } = machine;
  if (world.eager || options.miner === null || core === null) return;
  world.scheduler.cancel(machine.miningId);
  // No hashing while paused or while the disk is full; the time is redrawn on resume.
  if (options.hashesPerSecond === 0 || machine.backlog !== null || isWaiting(machine)) return;
  const tip = core.chain.tip();
  const { spacingMs } = world.rules.genesis.params;
  const waitMs = waitUntil(
    machine,
    Math.max(notBeforeMs, findStartMs(machine, earliestTimestampMs(tip, spacingMs))),
  );
  const foundMs = drawMs(machine, targetAfter(tip, spacingMs));
  machine.miningId = later(machine, waitMs + foundMs, () => findBlock(machine));
}

/** Builds the template lazily: the block is the same, and no time is spent on blocks that are never found. */
function findBlock(machine: Machine): void {
  if (machine.backlog !== null) return;
  machine.deliver({ type: 'setMining', on: 'once' });
  const { job } = machine;
  const isDue = job !== null && wallMs(machine) >= findStartMs(machine, job.earliestMs);
  if (isDue) seal(machine);
  if (machine.core?.mining()) machine.deliver({ type: 'setMining', on: false });
  // A found block changes the tip once it is written, which reschedules mining.
  if (isDue) return;

  // This node may not build on this parent yet.
  scheduleMining(machine, job !== null && isLongWait(machine, job) ? job.earliestMs : 0);
}

/** A dominant miner would otherwise find block after block in vain while it awaits its turn. */
function isLongWait(machine: Machine, { earliestMs, body }: NonNullable<Machine['job']>): boolean {
  const waitMs = earliestMs - wallMs(machine);
  if (waitMs > SKIPPED_WAIT_MS) return true;

  const { hashesAtOnce } = machine.world;
  const attempts = waitMs / computeMeanMs(machine, body.target);
  return hashesAtOnce && awaitsWaiver(machine.core!.chain, earliestMs) && attempts > SKIPPED_ATTEMPTS;
}

/** Mines the current job, as the daemon's miner does. */
export function mine(machine: Machine): void {
  const { world, job } = machine;
  world.scheduler.cancel(machine.miningId);
  if (job === null || machine.options.hashesPerSecond === 0 || isWaiting(machine)) return;
  const foundMs = drawMs(machine, job.body.target);
  machine.miningId = later(machine, waitUntil(machine, findStartMs(machine, job.earliestMs)) + foundMs, () =>
    seal(machine),
  );
}

function seal(machine: Machine): void {
  const { world, job, rng, options } = machine;
  if (job === null) return;

  const honestMs = chooseTimestampMs(world.rules.genesis, {
    parentMs: machine.core!.chain.tip().timestampMs,
    earliestMs: job.earliestMs,
    nowMs: wallMs(machine),
  });
  const timestampMs = options.adversary?.timestampMs?.(machine, job.earliestMs) ?? honestMs;
  const body = { ...job.body, timestampMs };

  const nonce = world.work.find(body, rng);
  world.observer.onFound?.(machine, { body, nonce });
  machine.deliver({ type: 'mined', jobId: job.jobId, timestampMs, nonce });
}

/** When hashing may begin for a block dated `earliestMs`. No node accepts a block that is dated too far ahead. */
function findStartMs({ world, core }: Machine, earliestMs: number): number {
  if (!world.hashesAtOnce || awaitsWaiver(core!.chain, earliestMs)) return earliestMs;
  return earliestMs - latestTimestampMs(0, world.rules.genesis.params.spacingMs);
}

function computeMeanMs(machine: Machine, target: bigint): number {
  const { maxTarget = target } = machine.world.work;
  const work = workOf(target < maxTarget ? target : maxTarget);
  return (Number(work) / machine.options.hashesPerSecond) * 1000;
}

function drawMs(machine: Machine, target: bigint): number {
  return -Math.log(1 - machine.rng.next()) * computeMeanMs(machine, target);
}

function waitUntil(machine: Machine, wallTimeMs: number): number {
  return Math.max(0, machine.clock.virtualMs(wallTimeMs - wallMs(machine)));
}
