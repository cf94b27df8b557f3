import { readdirSync, readFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { MINER_SITUATIONS, SITUATIONS } from './coverage.ts';
import { drawPlan } from './draw-plan.ts';
import { FAULT_CLASSES, noFaults, plannedClasses } from './faults.ts';
import { minimise } from './minimise.ts';
import { ADVERSARIES, isFair, Plan, toleratedMiners } from './plan.ts';
import { runPlan } from './run-plan.ts';
import { overdueClasses, runSwarm } from './swarm.ts';

/** Seeds that every test run covers; `npm run swarm` continues from there. */
const SEEDS = { from: 2n, to: 16n };
const REGRESSIONS = new URL('./regressions/', import.meta.url);

const loadRegression = (name: string) =>
  Plan.parse(JSON.parse(readFileSync(new URL(name, REGRESSIONS), 'utf8')));

beforeAll(async () => void (await installHasher()));

/** Ways to build nodes: `everything` leaves them as usual. */
const BUILDS = ['tiny-limits', 'real-work', 'real-keys', 'eager-templates'];

describe('a plan', () => {
  it('is determined by its seed, is plain data, and tolerates its adversaries', () => {
    for (let seed = 1n; seed <= 300n; seed++) {
      const plan = drawPlan(seed);
      expect(drawPlan(seed)).toEqual(plan);
      expect(Plan.parse(JSON.parse(JSON.stringify(plan)))).toEqual(plan);
      expect(isFair(plan)).toBe(true);
      const bad = new Set(plan.adversaries.map(({ node }) => node));
      expect(plan.core.filter((node) => bad.has(node))).toEqual([]);
    }
  });

  it('is fair if finality tolerates its adversaries and its core can make progress', () => {
    const flip = { kind: 'flip', atMs: 1, node: 0, downMs: 1 } as const;
    const plan = { ...drawPlan(2n, { nodes: 6 }), miners: 6, core: [0, 1], faults: [flip] };
    const bad = (...nodes: number[]) => nodes.map((node) => ({ node, kind: 'spam' as const }));
    expect(isFair({ ...plan, adversaries: bad(3, 4, 5) })).toBe(true);
    expect(isFair({ ...plan, adversaries: bad(2, 3, 4, 5) })).toBe(false);
    expect(isFair({ ...plan, adversaries: [], core: [0] })).toBe(false);
    expect(isFair({ ...plan, adversaries: [], core: [0], faults: [] })).toBe(true);
    expect(isFair({ ...plan, adversaries: [], core: [], faults: [] })).toBe(false);
  });

  it('without protocol fields is a version 5 plan', () => {
    const plan = drawPlan(1n, { protocol: '5' });
    const { protocol: _, upgrade: __, ...stored } = plan;
    expect(Plan.parse(stored)).toEqual({ ...plan, protocol: 5, upgrade: null });
  });

  it('gives the upgrade file to some miners only', () => {
    for (let seed = 1n; seed <= 50n; seed++) {
      const { upgrade, miners } = drawPlan(seed, { protocol: 'upgrade' });
      expect(upgrade!.holders.length).toBeGreaterThan(0);
      expect(upgrade!.holders.length).toBeLessThan(miners);
    }
  });

  it('has fewer dishonest miners than the overlap of two quorums', () => {
    expect([1, 2, 3, 4, 6, 7, 9, 10, 40].map(toleratedMiners)).toEqual([0, 1, 2, 1, 3, 2, 4, 3, 13]);
  });

  it.each([3, 4, 10, 40])('of %i nodes with everything has every class of fault', (nodes) => {
    const drawn = (seed: bigint) => drawPlan(seed, { nodes, everything: true });
    const faults = FAULT_CLASSES.filter((name) => !name.startsWith('adversary') && !BUILDS.includes(name));
    for (let seed = 1n; seed <= 50n; seed++) {
      const plan = drawn(seed);
      expect(isFair(plan)).toBe(true);
      expect([...plannedClasses(plan)]).toEqual(expect.arrayContaining(faults));
      const next = Array.from(ADVERSARIES, (_, i) => drawn(seed + BigInt(i)).adversaries);
      expect(new Set(next.flat().map(({ kind }) => kind)).size).toBe(ADVERSARIES.length);
    }
  });

  it('has every class of fault in one of 300 seeds', () => {
    const plans = Array.from({ length: 300 }, (_, i) => drawPlan(BigInt(i)));
    const planned = new Set(plans.flatMap((plan) => [...plannedClasses(plan)]));
    expect(FAULT_CLASSES.filter((name) => !planned.has(name))).toEqual([]);
  });
});

describe('the swarm', () => {
  it('breaks no invariant under random faults', async () => {
    const report = await runSwarm({ ...SEEDS, cpuMs: () => 0 });
    expect(report.violations).toEqual([]);
    expect(report.overdue).toEqual([]);
    expect(report.seeds).toBe(15);
    expect(report.blocks).toBeGreaterThan(500);
    expect(report.nodeHours).toBeGreaterThan(10);
    expect(FAULT_CLASSES.filter((name) => report.faults[name] > 0).length).toBeGreaterThan(18);
    // In this seed a reorganisation returns to version 5.
    const { violations, coverage } = await runPlan(drawPlan(31n));
    expect(violations).toEqual([]);
    expect(SITUATIONS.filter((name) => report.coverage[name] + coverage[name] === 0)).toEqual([
      'restarts-from-archive',
      'deep-forks',
      ...MINER_SITUATIONS,
    ]);
  });

  it('breaks no invariant while nodes archive headers', async () => {
    const { violations, coverage } = await runPlan(
      drawPlan(1n, { nodes: 4, pace: 'pilot', everything: true }),
    );
    expect(violations).toEqual([]);
    expect(coverage['restarts-from-archive']).toBeGreaterThan(0);
  });

  it('breaks no invariant, and finalises again, after outages that outlast a shortened reorganisation depth', async () => {
    const { violations, coverage } = await runPlan(drawPlan(2n, { pace: 'founded' }));
    expect(violations).toEqual([]);
    expect(coverage['deep-forks']).toBeGreaterThan(0);
  });

  it('breaks no invariant while miners change or recover', async () => {
    const report = await runSwarm({ from: 2n, to: 3n, protocol: 'miner-changes', cpuMs: () => 0 });
    expect(report.violations).toEqual([]);
    expect(MINER_SITUATIONS.filter((name) => report.coverage[name] === 0)).toEqual([]);
  });

  it('gives the same trace for the same plan, and a different one for another plan', async () => {
    const plan = { ...drawPlan(2n), safetyMs: 60_000 };
    const first = await runPlan(plan);
    expect(await runPlan(plan)).toEqual(first);
    expect((await runPlan({ ...plan, seed: '3' })).traceHash).not.toBe(first.traceHash);
  });

  it('names the seed when code outside a node throws', async () => {
    const fault = { kind: 'full', atMs: 5000, node: 200, forMs: 1 } as const;
    const plan = { ...drawPlan(2n), safetyMs: 10_000, faults: [fault] };
    const { violations, traceHash } = await runPlan(plan);
    expect(violations).toEqual([
      { checker: 'throws', atMs: 5000, node: null, detail: expect.stringContaining('TypeError') },
    ]);
    expect(traceHash).toMatch(/^[0-9a-f]{16}$/);
    const smallest = await minimise(plan, 'throws', { maxRuns: 3 });
    expect(smallest.plan.faults).toEqual([fault]);
  });

  it('requires every planned fault class to occur, even for a single seed', () => {
    const planned = { ...noFaults(), sleep: 1, pause: 1 };
    expect(overdueClasses(planned, { ...noFaults(), pause: 1 })).toEqual(['sleep']);
    expect(overdueClasses(planned, { ...noFaults(), pause: 1, sleep: 1 })).toEqual([]);
  });

  it.each(['dead-branch-pruned-1.json', 'dead-branch-deep-fork-1.json'])(
    'finalises in %s only because a miner omits its dead blocks',
    async (name) => {
      const { violations, coverage } = await runPlan(loadRegression(name));
      expect(violations).toEqual([]);
      expect(coverage['dead-blocks-omitted']).toBeGreaterThan(0);
      expect(coverage['deep-forks']).toBe(name.includes('deep-fork') ? 1 : 0);
    },
  );

  const kept = readdirSync(REGRESSIONS).filter((name) => name.endsWith('.json') && !name.startsWith('dead-'));
  it.each(kept)('passes the regression plan %s', async (name) => {
    expect((await runPlan(loadRegression(name))).violations).toEqual([]);
  });
});

describe('a partitioned community', () => {
  const plan = loadRegression('long-branch-1.json');

  it('converges after more blocks than an in-memory reorganisation covers', async () => {
    const [cut] = plan.faults as [Extract<Plan['faults'][number], { kind: 'cut' }>];
    const forMs = 950 * plan.spacingMs;
    const { violations, coverage } = await runPlan({
      ...plan,
      safetyMs: forMs + 2 * cut.atMs,
      faults: [{ ...cut, forMs }],
    });
    expect(violations).toEqual([]);
    expect(coverage['deep-forks']).toBeGreaterThan(0);
  });
});

describe('minimising', () => {
  const plan = drawPlan(25n);
  const guilty = plan.faults[40]!;
  const violation = { checker: 'liveness', atMs: 1, node: 0, detail: '' };

  it('keeps only the fault that matters', async () => {
    const run = async ({ faults }: Plan) => ({
      violations: faults.some(({ atMs }) => atMs === guilty.atMs) ? [violation] : [],
    });
    const smallest = await minimise(plan, 'liveness', { run });
    expect(smallest.plan.faults.map(({ atMs }) => atMs)).toEqual([guilty.atMs]);
    expect(smallest.plan.nodes).toBeLessThanOrEqual(plan.nodes);
    expect(smallest.runs).toBeLessThanOrEqual(120);
    expect(Plan.parse(smallest.plan)).toEqual(smallest.plan);
  });

  it.each([
    { why: 'finality tolerates two of five', needs: 3, nodes: 6, core: [4, 5] },
    { why: 'somebody must be left to agree', needs: 1, nodes: 5, core: [4] },
  ])('never tries an unfair plan: $why', async ({ needs, nodes, core }) => {
    const adversaries = [0, 1, 2].map((node) => ({ node, kind: 'twin' as const }));
    const crowded = { ...drawPlan(2n, { nodes: 6 }), miners: 6, core: [4, 5], adversaries };
    const run = async (candidate: Plan) => {
      expect(isFair(candidate)).toBe(true);
      return { violations: candidate.adversaries.length >= needs ? [violation] : [] };
    };
    expect((await minimise(crowded, 'liveness', { run })).plan).toMatchObject({ nodes, core });
  });

  it('stays within its run budget, and keeps the same violated invariant', async () => {
    let runs = 0;
    const run = async () => {
      runs++;
      return { violations: [{ ...violation, checker: 'another' }] };
    };
    expect((await minimise(plan, 'liveness', { run, maxRuns: 7 })).plan).toEqual(plan);
    expect(runs).toBe(7);
  });
});
