import pc from 'picocolors';
import { describe, expect, it } from 'vitest';
import { findPreset } from '../../node/chain/protocol/presets/presets.ts';
import { expectedMs } from '../../node/inputs/community/configured.ts';
import {
  createScreen,
  createStepLines,
  durationText,
  fitLine,
  plainLine,
  progressBar,
  renderFrame,
  type ViewFrame,
} from './view.ts';

const UP = {
  height: 42,
  hash: `000${'a'.repeat(61)}`,
  finalHeight: 30,
  peers: 8,
  hashesPerSecond: 22_480,
  blocksMined: 5,
  blocksStale: 0,
  reorgs: 2,
};
const FRAME: ViewFrame = {
  title: 'wattmesh testnet demo',
  view: {
    nodes: [
      { name: 'n01', seat: 'p-0000', up: UP },
      { name: 'n02', up: null },
      { name: 'n12', up: { ...UP, hashesPerSecond: null } },
    ],
    community: {
      step: 3,
      phase: 'delivery',
      marketClockMs: 0,
      height: 42,
      finalHeight: 30,
      finality: true,
      trades: 17,
      p2pWh: 1100,
      auctionWh: 12_300,
      gridBuyWh: 4000,
      gridSellWh: 500,
      blocksPerMiner: { 'p-0000': 11 },
      prices: { step: 3, microEurPerKwh: [141_000, 152_000] },
    },
  },
  steps: 24,
  progress: 0.42,
  remainingMs: 190_000,
  roles: new Map([
    ['n01', ['miner', 'prosumer']],
    ['n12', ['prosumer', 'regulator']],
  ]),
};
const ESC = '\u001b';
const plain = pc.createColors(false);

describe('the live view', () => {
  it('shows every node and the community', () => {
    const text = renderFrame(FRAME, plain).join('\n');
    expect(text).toContain('step 3 of 0-23');
    expect(text).toContain('auction at 0.141-0.152 EUR/kWh');
    expect(text).toMatch(/1.1 kWh negotiated and 12.3 kWh by auction\n.* 4.0 kWh bought and 0.5 kWh sold/);
    expect(text).toMatch(/n01 +42 +000aaaaaaa +30 +8 +11 +22\.5 kH\/s +miner$/m);
    expect(text).toMatch(/n02 +DOWN/);
    expect(text).toMatch(/n12 .* - +- +regulator$/m);
    expect(text).toContain('42 blocks, 30 of them final\n');
    expect(text).toContain('42 %  3:10 left');
  });

  it('reports when finality is impossible, and when no node responds', () => {
    const view = { ...FRAME.view, community: { ...FRAME.view.community!, finality: false } };
    expect(renderFrame({ ...FRAME, view }, plain).join('\n')).toContain('30 of them final; too few miners');
    const silent = { ...FRAME, view: { nodes: [{ name: 'n01', up: null }], community: null } };
    expect(renderFrame(silent, plain).join('\n')).toContain('no node is reachable');
    expect(plainLine(silent)).toContain('no node is reachable');
  });

  it('does not call nodes unreachable when only the market summary is missing', () => {
    const slow = { ...FRAME, view: { ...FRAME.view, community: null } };
    expect(renderFrame(slow, plain).join('\n')).toContain('no full node returned the market summary');
    expect(plainLine(slow)).toBe('no full node returned the market summary in time  nodes 2/3');
  });

  it('has a plain one-line form without control sequences', () => {
    const healthy = { ...FRAME, view: { ...FRAME.view, nodes: [{ name: 'n01', up: UP }] } };

    expect(plainLine(healthy)).toBe(' 42 %  step 3 of 0-23  13.4 kWh traded  30 final blocks  3:10 left');
    expect(plainLine({ ...healthy, remainingMs: null })).toMatch(/30 final blocks {2}starting$/);
    expect(plainLine(FRAME)).toContain('nodes 2/3');
  });

  it.each([-1, 23, 24])('fits 80 columns in step %i of a large testnet', (step) => {
    const community = { ...FRAME.view.community, step, finality: false, p2pWh: 9e6, gridBuyWh: 9e6 };
    const nodes = Array.from({ length: 110 }, (_, i) => ({ name: `n${i}`, up: i ? UP : null, isSlow: !i }));
    const roles = new Map([['n1', ['miner', 'oracle', 'regulator']]]);
    const frame = { ...FRAME, roles, view: { nodes, community } };

    expect([...renderFrame(frame, plain), plainLine(frame)].filter(({ length }) => length >= 80)).toEqual([]);
  });

  it('prints one plain line per step', () => {
    const lineOf = createStepLines();
    const lines = [-2, -1, 0, 0, 1, 0, 1, 24, 25].flatMap((step, trades) => {
      const community = { ...FRAME.view.community, step, trades, prices: null };
      return lineOf({ ...FRAME, view: { ...FRAME.view, community } }) ?? [];
    });
    expect(lines.map((line) => line.trim().split('  ')[1])).toEqual([
      'before step 0 of 24',
      'step 0 of 0-23',
      'step 1 of 0-23',
      'waiting until the last step is final',
    ]);
    expect(lines.at(-1)).not.toContain('traded');
  });

  it('goes on printing lines while the last step becomes final', () => {
    const lineOf = createStepLines();
    const view = { ...FRAME.view, community: { ...FRAME.view.community, step: 24 } };
    const lines = [0.4, 0.45, 0.55, 0.6, 0.95].flatMap(
      (progress) => lineOf({ ...FRAME, view, progress }) ?? [],
    );
    expect(lines.map((line) => Number.parseInt(line, 10))).toEqual([40, 55, 95]);
  });

  it('tells a busy node from a stopped one, and lists light nodes only if they do not answer', () => {
    const lights = [
      { name: 'n13', up: UP },
      { name: 'n14', up: null, isSlow: true },
    ];
    const roles = new Map(lights.map(({ name }) => [name, ['light']]));
    const frame = { ...FRAME, roles, view: { ...FRAME.view, nodes: [...FRAME.view.nodes, ...lights] } };

    expect(plainLine(frame)).toContain('nodes 4/5 (1 slow)  3:10 left');
    expect(renderFrame(frame, plain).join('\n')).toMatch(/n12 .*\nn14 +SLOW\nand 1 light nodes/);
  });

  it.each([
    [[122_100, 122_300], 'auction at 0.122 EUR/kWh'],
    [[123_100, 122_300], 'auction at 0.122-0.123 EUR/kWh'],
  ])('prints the prices %j as "%s"', (microEurPerKwh, text) => {
    const community = { ...FRAME.view.community, prices: { step: 3, microEurPerKwh } };
    expect(renderFrame({ ...FRAME, view: { ...FRAME.view, community } }, plain)[1]).toContain(text);
  });

  it('keeps the progress within its bar', () => {
    expect(progressBar(-1, 0)).toContain(`[${'-'.repeat(32)}]`);
    expect(progressBar(2, 0)).toBe(`[${'#'.repeat(31)}-]  99 %  finishing`);
    expect(durationText(59_400)).toBe('0:59');
    expect(durationText(-5)).toBe('0:00');
  });

  it('truncates lines by their visible width', () => {
    const red = pc.createColors(true).red('abcdef');
    expect(fitLine(red, 3)).toBe(red.replace('abcdef', 'abc'));
    expect(fitLine('abc', 3)).toBe('abc');
  });

  it('overwrites its previous frame', () => {
    const written: string[] = [];
    const screen = createScreen({ write: (text) => written.push(text), columns: 20, rows: 10 });
    screen.draw(['one', 'two']);
    screen.draw(['three']);
    expect(written[0]).not.toContain('\u001b[2A');
    expect(written[1]!.startsWith('\u001b[2A')).toBe(true);
    expect(written[1]).toContain('three');
    screen.end();
    screen.draw(['four']);
    expect(written[2]).not.toContain(`${ESC}[1A`);
  });
});

describe('the expected wall time', () => {
  it('of the demo is about six minutes', () => {
    const ms = expectedMs(findPreset('demo')!, 24);
    expect(ms).toBe(24_000 + 24 * 12_000 + 12_000 + 15 * 2000);
    expect(ms / 60_000).toBeCloseTo(5.9, 1);
  });
});
