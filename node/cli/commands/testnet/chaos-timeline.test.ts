import { expect, it } from 'vitest';
import { drawTimeline } from './chaos-timeline.ts';

const EMPTY = { endMs: 100_000, lanes: [], heights: [], stalls: [], miners: [], faults: [] };

const kill = (node, atMs) => ({ atMs, node, action: 'kill', text: 'any words' });

it('labels the faults, an outage, a stall, the heights and the miners', () => {
  const kills = ['n01', 'n02', 'n03', 'n04'].map((node, i) => kill(node, 20_000 + i));
  const svg = drawTimeline({
    ...EMPTY,
    lanes: [{ name: 'n01', periods: [{ state: 'down', fromMs: 20_000, untilMs: 50_000 }] }],
    heights: [
      { atMs: 0, top: 15, final: 3 },
      { atMs: 100_000, top: 60, final: 44 },
    ],
    stalls: [{ fromMs: 21_000, untilMs: 70_000, hasEnded: true }],
    miners: [
      { fromMs: 0, untilMs: 20_000, miners: 7, quorum: 7 },
      { fromMs: 20_000, untilMs: 50_000, miners: 6, quorum: 7 },
      { fromMs: 50_000, untilMs: 100_000, miners: 10, quorum: 7 },
    ],
    faults: [...kills, kill('n05', 50_000), { atMs: 60_000, text: '<b>' }],
  });

  const texts = [
    'kill 4 nodes',
    'kill n05',
    'down',
    'finality stalls at 21 s, resumes at 70 s',
    'top 60',
    'final 44',
    'miners 10',
    'quorum 7',
  ];
  for (const text of texts) expect(svg).toContain(`>${text}</text>`);
  expect(svg.match(/(?<=class="shortage"><title>)[^<]*/g)).toEqual([
    '6 miners run, and 7 are needed from 20 s to 50 s',
  ]);
  expect(svg).not.toMatch(/<b>|NaN|figcaption/);
});

it('says how many faults have no label', () => {
  const faults = Array.from({ length: 11 }, (_, i) => ({ atMs: 0, text: `skew n01 ${i} ms` }));
  expect(drawTimeline({ ...EMPTY, faults })).toContain('without room for a label: 3.');
});
