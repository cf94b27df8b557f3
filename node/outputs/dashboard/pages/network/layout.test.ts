import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { traceSpread } from './edges.ts';
import { layOutGraph } from './graph-layout.ts';
import { layOutTree } from './tree-layout.ts';

describe('the peer graph', () => {
  const names = Array.from({ length: 110 }, (_, i) => `n${i}`);
  const half = (side) => names.slice(4).filter((_, i) => i % 2 === side);

  it.each([
    ['one group', [names], []],
    ['two groups and four dead nodes', [half(0), half(1)], names.slice(0, 4)],
    ['a node that is alone', [names.slice(0, 1), names.slice(1)], []],
  ])('keeps 110 nodes apart and inside the picture: %s', (_, groups, apart) => {
    const miners = new Set(names.slice(0, 10));
    const places = [
      ...layOutGraph({ groups, apart, miners }, { width: 490, height: 384, em: 16 }).places.values(),
    ];
    expect(places).toHaveLength(110);

    const overlaps = (a) =>
      places.some((b) => a !== b && Math.hypot(a.x - b.x, a.y - b.y) < a.radius + b.radius);
    expect(places.filter(overlaps)).toEqual([]);
    expect(
      places.filter(({ x, y, radius }) => Math.min(x, y, 490 - x, 384 - y) < radius || radius < 2),
    ).toEqual([]);
  });

  it('spreads a block only through the nodes that have it', () => {
    const edges = ['ab', 'bc', 'ad', 'de'].map(([a, b]) => ({ a, b }));
    expect([...traceSpread(edges, 'a', new Set('abce'))].slice(1)).toEqual([
      ['b', { from: 'a', hops: 1 }],
      ['c', { from: 'b', hops: 2 }],
    ]);
  });
});

describe('the block tree', () => {
  const blocks = (name, high, low) =>
    Array.from({ length: high - low + 1 }, (_, i) => ({ height: high - i, hash: `${name}${high - i}` }));

  it('keeps the tips, the fork and the final block in fifteen rows, long after a branch was dropped', () => {
    const lost = {
      dropped: true,
      race: false,
      fork: { height: 100, hash: 'a100' },
      blocks: blocks('b', 130, 101),
    };
    const race = {
      dropped: true,
      race: true,
      fork: { height: 498, hash: 'a498' },
      blocks: blocks('r', 499, 499),
    };
    const { rows, lanes } = layOutTree(
      [{ dropped: false, fork: null, blocks: blocks('a', 500, 90) }, race, lost],
      480,
    );

    expect(rows.map(({ high, low }) => (high === low ? high : `${high}-${low}`)).join(' ')).toBe(
      '500 499 498 497 496 495 494 493 492-481 480 479-131 130 129-102 101 100',
    );
    expect(lanes.map(({ tipHeight, lane }) => [tipHeight, lane])).toEqual([
      [500, 0],
      [130, 1],
      [499, 1],
    ]);
  });

  it('keeps a long dropped branch in view beside later ones of two blocks', () => {
    const drop = (high, low) => ({
      dropped: true,
      fork: { height: low - 1 },
      blocks: blocks('b', high, low),
    });
    const trunk = { dropped: false, fork: null, blocks: blocks('a', 500, 90) };
    const { lanes } = layOutTree([trunk, drop(402, 401), drop(302, 301), drop(116, 101)], 480);
    expect(lanes.map(({ tipHeight }) => tipHeight)).toEqual([500, 116, 402]);
  });

  it.each([
    ['the split that it grew from', 'c495'],
    ['the main chain', 'a495'],
  ])('keeps two splits in view beside one dropped block on %s', (_, parent) => {
    const drop = (name, high, low, hash = `a${low - 1}`) => ({
      dropped: true,
      fork: { height: low - 1, hash },
      blocks: blocks(name, high, low),
    });
    const trunk = { dropped: false, fork: null, blocks: blocks('a', 500, 90) };

    const { lanes } = layOutTree(
      [trunk, drop('c', 497, 495), drop('t', 496, 496, parent), drop('b', 116, 101)],
      494,
    );
    expect(lanes.map(({ tipHeight }) => tipHeight)).toEqual([500, 497, 116, 496]);
  });

  it('draws no line to a parent through another branch, and uses at most five lanes', async () => {
    const branch = (name, high, parent, forkHeight, race) => ({
      dropped: race,
      race,
      fork: { height: forkHeight, hash: `${parent}${forkHeight}` },
      blocks: blocks(name, high, forkHeight + 1),
    });
    const sides = [
      { dropped: false, fork: null, blocks: blocks('a', 14, 0) },
      branch('b', 13, 'a', 2, false),
    ];
    const race = fc.tuple(
      fc.constantFrom('a', 'b'),
      fc.integer({ min: 3, max: 11 }),
      fc.integer({ min: 1, max: 2 }),
    );

    const check = (drawn) => {
      const races = drawn.map(([side, fork, length], i) => branch(`r${i}-`, fork + length, side, fork, true));
      const { lanes } = layOutTree([...sides, ...races], 0);
      const cells = lanes.flatMap(({ branch, lane }) => branch.blocks.map((block) => ({ ...block, lane })));

      expect(lanes.length).toBeGreaterThanOrEqual(2 + Math.min(3, races.length));
      expect(Math.max(...cells.map(({ lane }) => lane))).toBeLessThan(5);
      expect(new Set(cells.map(({ lane, height }) => `${lane} ${height}`)).size).toBe(cells.length);

      for (const { branch, lane } of lanes.slice(1)) {
        const parent = cells.find(({ hash }) => hash === branch.fork.hash);
        const crossed = cells.filter(
          (cell) => cell.height === parent.height && cell.lane > parent.lane && cell.lane <= lane,
        );
        expect([lane > parent.lane, crossed]).toEqual([true, []]);
      }
    };
    await fc.assert(fc.property(fc.array(race, { maxLength: 6 }), check), { numRuns: 200 });
  });

  it.each([
    [72, 2],
    [73, 1],
  ])(
    'with block %i final, has %i lanes beside a dropped branch of which only the ends are known',
    (final, count) => {
      const fork = { height: 43, hash: 'a43' };
      const lost = { dropped: true, race: false, fork, blocks: [{ height: 48, hash: 'b48', author: null }] };

      const { lanes } = layOutTree(
        [{ dropped: false, fork: null, blocks: blocks('a', 90, 40) }, lost],
        final,
      );
      expect(lanes).toHaveLength(count);
    },
  );
});
