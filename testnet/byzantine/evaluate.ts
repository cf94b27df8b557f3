/** Evaluates an attack from RPC responses before and after it. */
import { setTimeout as delay } from 'node:timers/promises';
import {
  type Arena,
  type Attack,
  type AttackOutcome,
  type AttackReport,
  type AttackResult,
  MAX_RSS_GROWTH_MIB,
  OUT_WITHIN_MESSAGES,
} from './attack.ts';
import type { HostilePeer } from './peer.ts';
import { waitFor, waitUntilClear } from './view.ts';

/** Time to wait for an expected disconnection after the last message; the attack's own limit also applies. */
const END_WITHIN_MS = 4000;
const REDIAL_WATCH_MS = 1500;
/** How long to wait for the next block: many times the mean spacing. */
const TIP_WITHIN_MS = 40_000;
const LINKS_WITHIN_MS = 20_000;
const RSS_WITHIN_MS = 10_000;
const RSS_SAMPLES = 3;

export interface Baseline {
  life: string;
  height: number;
  links: Set<string>;
  /** Honest nodes in the target's mesh. */
  mesh: number;
  rssMiB: number;
  cpuMs: number;
}

export async function measureBaseline({ view }: Arena): Promise<Baseline> {
  const [life, height, links, mesh] = await Promise.all([
    view.life(),
    view.height(),
    view.honestLinks(),
    view.honestMesh(),
  ]);

  let rssMiB = 0;
  // Use the maximum of a few samples, so that uncollected garbage does not count as growth.
  for (let i = 0; i < RSS_SAMPLES; i++) {
    rssMiB = Math.max(rssMiB, await view.rssMiB());
    await delay(50);
  }

  return { life, height, links, mesh, rssMiB, cpuMs: await view.cpuMs() };
}

/** How the target treated the attack's sender, and when it was disconnected. */
async function observeOutcome(
  arena: Arena,
  result: AttackResult,
  attack: Attack,
): Promise<{ outcome: AttackOutcome; outMs: number | null }> {
  const { culprit } = result;
  const known = result.disconnectedAfterMs ?? null;
  if (result.outcome !== undefined) return { outcome: result.outcome, outMs: known };
  if (culprit === null) return { outcome: 'ignored', outMs: known };

  const mayStay = attack.allows.some((outcome) => outcome === 'ignored' || outcome === 'penalised');
  await waitFor(mayStay ? 500 : END_WITHIN_MS, () => !culprit.isOpen(), arena.signal);
  const closedAtMs = culprit.closedAtMs();
  if (closedAtMs !== null) {
    const outcome = (await canReconnect(arena, culprit)) ? 'disconnected' : 'banned';
    return { outcome, outMs: closedAtMs - result.sinceMs };
  }

  const peer = await arena.view.peer(culprit.peerId);
  return { outcome: peer !== null && peer.score < 0 ? 'penalised' : 'ignored', outMs: null };
}

async function canReconnect(arena: Arena, culprit: HostilePeer): Promise<boolean> {
  try {
    await culprit.connect();
  } catch {
    return false;
  }
  return !(await waitFor(REDIAL_WATCH_MS, () => !culprit.isOpen(), arena.signal));
}

/** Samples memory until growth is within the limit and uses the minimum: released memory is not growth. */
async function growthMiB({ view, signal }: Arena, before: number): Promise<number> {
  let least = Number.POSITIVE_INFINITY;
  await waitFor(
    RSS_WITHIN_MS,
    async () => {
      least = Math.min(least, await view.rssMiB());
      return least - before <= MAX_RSS_GROWTH_MIB;
    },
    signal,
  );
  return least - before;
}

/** Why the target does not advance with the honest nodes; null if it does. */
async function stallReason({ view, signal }: Arena, from: number): Promise<string | null> {
  const grown = await waitFor(TIP_WITHIN_MS, async () => (await view.height()) > from, signal);
  if (!grown) return `no block after height ${from}`;
  return waitUntilClear(TIP_WITHIN_MS, () => view.disagreement(), signal);
}

/** Checks the target's honest links, mesh and readiness, and that no innocent peer was penalised. */
async function networkProblems(arena: Arena, before: Baseline): Promise<string[]> {
  const { view, signal } = arena;
  const checks = [
    async () => {
      const now = await view.honestLinks();
      const missing = [...before.links].filter((link) => !now.has(link));
      return missing.length === 0 ? null : `honest links lost: ${missing.join(', ')}`;
    },
    async () => ((await view.honestMesh()) >= Math.min(1, before.mesh) ? null : 'no honest node in the mesh'),
    async () => {
      const why = await view.unready();
      return why === null ? null : `not ready: ${why}`;
    },
    arena.blameOfInnocent,
  ];

  const found = await Promise.all(checks.map((check) => waitUntilClear(LINKS_WITHIN_MS, check, signal)));
  return found.filter((why) => why !== null);
}

function listFaults(
  attack: Attack,
  result: AttackResult,
  seen: { outcome: AttackOutcome; outMs: number | null },
): string[] {
  const { outcome, outMs } = seen;
  const faults: string[] = [];
  if (!attack.allows.includes(outcome)) {
    faults.push(`outcome ${outcome}, expected ${attack.allows.join(' or ')}`);
  }

  const limitMs = attack.outWithinMs;
  if (limitMs !== undefined && (outMs === null || (outMs > limitMs && result.sent > OUT_WITHIN_MESSAGES))) {
    faults.push(`not disconnected within ${limitMs} ms or ${OUT_WITHIN_MESSAGES} messages`);
  }

  if (result.fault !== undefined && result.fault !== null) faults.push(result.fault);
  return faults;
}

/** Whether the same target process still responds; an honest node's failure is not a crash of the target. */
async function isTargetAlive({ view }: Arena, before: Baseline): Promise<boolean> {
  try {
    return (await view.life()) === before.life;
  } catch {
    return false;
  }
}

/** Checks the sender, the target and the honest nodes until all checks pass or time out. */
export async function evaluateAttack(
  arena: Arena,
  given: { attack: Attack; before: Baseline; result: AttackResult },
): Promise<AttackReport> {
  const { attack, before, result } = given;
  const report = { attack: attack.name, sent: result.sent };
  const seen = {
    outcome: 'ignored' as AttackOutcome,
    outMs: null as number | null,
    rssGrowthMiB: 0,
    cpuMs: 0,
    still: null as string | null,
  };
  const faults: string[] = [];

  try {
    const [fate, still, wrong] = await Promise.all([
      observeOutcome(arena, result, attack),
      stallReason(arena, before.height),
      networkProblems(arena, before),
    ]);
    Object.assign(seen, fate, { still });
    faults.push(...wrong);

    seen.rssGrowthMiB = await growthMiB(arena, before.rssMiB);
    seen.cpuMs = (await arena.view.cpuMs()) - before.cpuMs;
    if ((await arena.view.life()) !== before.life) throw new Error('the target restarted');
  } catch (error) {
    arena.signal.throwIfAborted();
    const crashed = !(await isTargetAlive(arena, before));
    const detail = `${crashed ? 'the target is unreachable' : 'no verdict'}: ${(error as Error).message}`;
    const { outcome, outMs, rssGrowthMiB } = seen;
    const figures = { outcome, disconnectedAfterMs: outMs, crashed, rssGrowthMiB, honestTipAdvanced: false };
    return { ...report, ...figures, ok: false, detail };
  }

  faults.push(...listFaults(attack, result, seen));
  if (seen.still !== null) faults.push(seen.still);
  if (seen.rssGrowthMiB > MAX_RSS_GROWTH_MIB)
    faults.push(`memory grew by ${Math.round(seen.rssGrowthMiB)} MiB`);

  const facts = [
    ...(result.detail === undefined ? [] : [result.detail]),
    `slowest response ${arena.view.slowestMs()} ms`,
    `CPU ${Math.round(seen.cpuMs)} ms`,
  ];
  return {
    ...report,
    outcome: seen.outcome,
    disconnectedAfterMs: seen.outMs,
    crashed: false,
    rssGrowthMiB: seen.rssGrowthMiB,
    honestTipAdvanced: seen.still === null,
    ok: faults.length === 0,
    detail: [...faults, ...facts].join('; '),
    skip: result.skip,
  };
}
