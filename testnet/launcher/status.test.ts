import pc from 'picocolors';
import { expect, it, onTestFinished } from 'vitest';
import { statusLines } from './status.ts';

it("fits a node's row into 80 columns", () => {
  const before = { isTTY: process.stdout.isTTY, columns: process.stdout.columns };
  Object.assign(process.stdout, { isTTY: true, columns: 80 });
  onTestFinished(() => void Object.assign(process.stdout, before));

  const view = {
    height: 55,
    hash: '0000225cc05d77',
    finalHeight: 6,
    peers: 5,
    blocksMined: 9,
    hashesPerSecond: 1,
  };
  const roles = ['prosumer', 'oracle', 'regulator'];
  const nodes = [{ name: 'n01', roles, state: 'up', pid: 2651, rpc: 'http://127.0.0.1:24053', view }];
  const status = {
    dir: '/net',
    preset: 'demo',
    seed: '1',
    nodes,
    guests: [],
    meters: null,
    faults: [],
    findings: [],
    community: null,
  };

  expect(statusLines(status, pc.createColors(false)).slice(2, 5)).toEqual([
    'n01   prosumer, oracle,           up     55      0000225cc0  6      5      24053',
    '      regulator',
    'dashboard and JSON-RPC of n01: http://127.0.0.1:24053',
  ]);
});

it.each([
  [-1, 'orders', 'before step 0'],
  [0, 'delivery', 'step 0 delivery'],
])('names step %i in the phase %s as "%s"', (step, phase, words) => {
  const community = { height: 1, finalHeight: 0, step, phase, trades: 0 };
  const status = {
    preset: 'demo',
    seed: '1',
    nodes: [],
    guests: [],
    meters: null,
    faults: [],
    findings: [],
    community,
  };

  expect(statusLines(status, pc.createColors(false))[0]).toBe(
    `demo  0/0 up  height 1  final 0  ${words}  trades 0  seed 1`,
  );
});
