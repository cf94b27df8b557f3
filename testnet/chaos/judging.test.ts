/** The pure parts of the verdict: tips, transaction accounting, targets, quantiles and owners. */
import { describe, expect, it } from 'vitest';
import { createManifest } from '../../node/inputs/community/manifest.ts';
import { checkThat } from '../../node/outputs/reports/chain/check.ts';
import { createRng } from '../../node/platform/util/rng.ts';
import { findOwner } from '../checks/causes.ts';
import { joined } from '../network/conditions.ts';
import { judgeObservation } from '../network/invariants.ts';
import type { Accounts } from '../network/ledger.ts';
import { quantile } from './calibrate.ts';
import { evaluateTiming, makeReport } from './report.ts';
import { draw } from './scenario.ts';
import { loadScenario, SCENARIOS } from './scenarios/scenarios.ts';
import { formatSummary } from './summary.ts';

const MANIFEST = createManifest({ preset: 'demo', seed: '42', timeMs: 1, portBase: 20_000 });
const ACCOUNTS: Accounts = {
  finalLost: [],
  confirmedLost: [],
  reincluded: [],
  outside: [],
  transactions: 9,
  final: 3,
  confirmed: 5,
  staleBlocks: 1,
  blocks: 50,
};

const CALM = { running: ['n01'], conflicts: [], exits: [], splits: [], finality: null };
const ownerOf = (account, nodes) => findOwner(account, nodes)?.name ?? null;

describe('tip agreement', () => {
  const chain = [5, 4, 3, 2, 1].map((height) => ({ height, hash: `a${height}` }));
  const at = (...blocks: [number, string][]) => [
    { name: 'n', blocks: blocks.map(([height, hash]) => ({ height, hash })) },
  ];

  it('holds at the tip, just below it, and for a sibling block', () => {
    for (const view of [at([5, 'a5'], [4, 'a4']), at([3, 'a3'], [2, 'a2']), at([5, 'b5'], [4, 'a4'])]) {
      expect([...joined(view, chain)]).toEqual(['n']);
    }
  });

  it('fails for a node that is behind, on another branch, or unresponsive', () => {
    for (const view of [at([2, 'a2'], [1, 'a1']), at([5, 'b5'], [4, 'b4']), at()]) {
      expect([...joined(view, chain)]).toEqual([]);
    }
    expect([...joined(at(), [])]).toEqual([]);
  });
});

describe('transaction checks', () => {
  const held = { nodes: ['n09'], heights: [7] };
  const outside = { id: 'u', kind: 'order', account: 'p-0003', wasIncluded: true, ...held };
  const lost = [{ id: 't', ...held }];
  const judge = (
    given: Partial<Accounts>,
    scenario: { partitions: boolean; asked: 'owner' | 'anybody' },
    outcome: 'pending' | 'expired' | 'silent' = 'expired',
    transaction = outside,
  ) =>
    judgeObservation(
      {
        ...CALM,
        forkedHeights: scenario.partitions ? [7] : [6, 8],
        hadRestarts: scenario.asked === 'anybody',
        accounts: { ...ACCOUNTS, ...given },
        questions: [{ transaction, outcome }],
      },
      MANIFEST.nodes,
    ).violations.map(({ invariant, nodes, heights }) => [invariant.split(' ')[1], ...nodes, ...heights]);

  it('never tolerate a lost final transaction', () => {
    for (const partitions of [true, false]) {
      expect(judge({ finalLost: lost }, { partitions, asked: 'owner' })).toEqual([['final', 'n09', 7]]);
    }
  });

  it('tolerate a lost confirmed transaction only after a partition', () => {
    const confirmed = { confirmedLost: lost };
    expect(judge(confirmed, { partitions: false, asked: 'owner' })).toEqual([['confirmed', 'n09', 7]]);
    expect(judge(confirmed, { partitions: true, asked: 'owner' })).toEqual([]);
  });

  it('require that the owner learns the outcome of its transaction', () => {
    const asked = { partitions: true, asked: 'owner' } as const;
    expect(judge({}, asked, 'expired')).toEqual([]);
    expect(judge({}, asked, 'silent')).toEqual([['transaction', 'n04', 7]]);
    expect(judge({}, asked, 'pending')).toEqual([['transaction', 'n04', 7]]);
    const waited = { ...outside, wasIncluded: false, nodes: [], heights: [] };
    expect(judge({}, asked, 'pending', waited)).toEqual([]);
    expect(judge({}, asked, 'silent', waited)).toEqual([['transaction', 'n04']]);
  });

  it('require, when nodes die, that some node knows the outcome of an included transaction', () => {
    const asked = { partitions: true, asked: 'anybody' } as const;
    expect(judge({}, asked, 'expired')).toEqual([]);
    expect(judge({}, asked, 'silent')).toEqual([['transaction', 'n04', 7]]);
    expect(judge({}, asked, 'pending')).toEqual([['transaction', 'n04', 7]]);
    expect(judge({}, asked, 'silent', { ...outside, wasIncluded: false })).toEqual([]);
  });

  it('find the owner of a transaction', () => {
    expect(ownerOf('p-0011', MANIFEST.nodes)).toBe('n12');
    const oracle = MANIFEST.nodes.find((node) => node.oracle === 1)!;
    expect(ownerOf('oracle-1', MANIFEST.nodes)).toBe(oracle.name);
    expect([ownerOf('regulator', MANIFEST.nodes), ownerOf('p-0099', MANIFEST.nodes)]).toEqual([null, null]);
  });
});

describe('measurements', () => {
  it('use nearest-rank quantiles', () => {
    const values = Array.from({ length: 100 }, (_, i) => 100 - i);
    expect([0.5, 0.95, 0.99, 1].map((q) => quantile(values, q))).toEqual([50, 95, 99, 100]);
    expect([quantile([7], 0.5), quantile([], 0.5)]).toEqual([7, 0]);
  });

  it('mark a missed target as inconclusive on an overloaded machine', () => {
    const bar = { name: 'b', valueMs: 11, limitMs: 10 };
    expect(evaluateTiming(bar, { sane: true }).verdict).toBe('failed');
    expect(evaluateTiming(bar, { sane: false }).verdict).toBe('inconclusive');
    expect(evaluateTiming({ ...bar, valueMs: 10 }, { sane: false }).verdict).toBe('ok');
  });

  const outside = (wasIncluded: boolean, i: number) => ({
    id: `t${i}`,
    kind: 'order',
    account: 'p-0001',
    wasIncluded,
    nodes: [],
    heights: [],
  });

  it('fail a report only on a violation or missed target', () => {
    const make = (violated: boolean, valueMs: number, sane = true, wereIncluded: boolean[] = []) =>
      makeReport({
        scenario: 's',
        seed: 1n,
        dir: '/net',
        clock: 'real-time',
        durationMs: 1,
        violations: violated ? [{ invariant: 'i', nodes: ['n01'], heights: [7], detail: 'd' }] : [],
        bars: [{ name: 'b', valueMs, limitMs: 10 }],
        figures: { notBack: ['n02'], faults: { kill: 3 }, backAtTipMs: [], oneTipMs: [] },
        observation: { accounts: { ...ACCOUNTS, outside: wereIncluded.map(outside) }, questions: [] },
        outcomes: { mined: 28, refused: 2, displaced: 0, noChance: 1, open: 0, lost: 0 },
        stillOpen: { notDue: 0, notFinal: 0, laterStep: 0 },
        checks: [checkThat('i', !violated, 'd')],
        calibration: { diskSyncP99Ms: 1, timerLagP99Ms: 1, loadPerCore: 1, sane },
      });
    expect(
      [make(false, 10), make(true, 10), make(false, 11), make(false, 11, false)].map(({ ok }) => ok),
    ).toEqual([true, false, false, true]);
    expect(make(false, 1).figures).toMatchObject({ killsSurvived: 2, staleRate: 0.02, oneTipMs: null });
    expect(formatSummary(make(false, 1))).toContainEqual(
      expect.stringMatching(/killed nodes +2 of 3 came back/),
    );
    expect(formatSummary(make(false, 1)).join('').replace(/ +/g, ' ')).toContain(
      'transactions 31 sent: 28 in blocks, 2 refused, 1 could not reach a block in time, 0 lost',
    );
    const { figures } = make(false, 1, true, [true, false]);
    expect(figures).toMatchObject({ finalLost: 0, confirmedLost: 0, leftForGood: 1 });
    expect(formatSummary(make(true, 11)).join('\n')).toMatch(/FAILED[\s\S]*Checks: 1 failed\n +FAILED i: d/);
  });
});

describe('scenarios', () => {
  it('have unique names and can be looked up by name', async () => {
    expect(new Set(SCENARIOS.map(({ name }) => name)).size).toBe(SCENARIOS.length);
    for (const scenario of SCENARIOS) expect(await loadScenario(scenario.name)).toBe(scenario);
    await expect(loadScenario('none')).rejects.toThrow(
      expect.objectContaining({ code: 'SCENARIO_NOT_FOUND' }),
    );
  });

  it('draw deterministically from a seed, without repeats', () => {
    const items = Array.from({ length: 12 }, (_, i) => i);
    const first = draw(createRng(5n), items, 12);
    expect(draw(createRng(5n), items, 12)).toEqual(first);
    expect([...first].sort((a, b) => a - b)).toEqual(items);
    expect(draw(createRng(5n), items, 99)).toHaveLength(12);
    expect(draw(createRng(5n), items, 0)).toEqual([]);
  });
});
