import { expect, it } from 'vitest';
import { addressToFolder, createNarrator } from './narration.ts';

const SILENT = { code: 'METER_SILENT', message: 'silent for 2 steps', remedy: 'check the device' };
const PAUSED = { code: 'TRADING_PAUSED', message: 'trading is paused', remedy: '' };

function watchNode(log = {}) {
  const node = { config: { member: null, log }, miner: {}, core: { mining: () => true, author: () => null } };
  const printed: string[] = [];
  const narrate = createNarrator(node, (line) => printed.push(line));

  const report = (...entries) => {
    const notices = entries.filter(({ code }) => code === PAUSED.code);
    narrate({ warnings: entries.filter((entry) => !notices.includes(entry)), notices });
    return printed.splice(0);
  };
  return { node, report };
}

it('tells of the admission and of mining once each', () => {
  const { node, report } = watchNode();
  expect(report()).toEqual([]);

  node.config.member = 12;
  expect(report()).toEqual(['admitted as p-0012']);

  node.core.author = () => 12;
  expect([report(), report()]).toEqual([['mining started'], []]);

  node.core.mining = () => false;
  expect(report()).toEqual(['mining stopped']);
});

it('tells when a warning begins and ends, unless the log does', () => {
  const { report } = watchNode();
  expect(report(SILENT)).toEqual(['warning: silent for 2 steps (METER_SILENT)\n  check the device']);
  expect(report({ ...SILENT, message: 'silent for 3 steps' })).toEqual([]);
  expect(report()).toEqual(['warning cleared (METER_SILENT)']);

  expect(watchNode({ stderr: true }).report(SILENT)).toEqual([]);
});

it('tells once that trading is paused', () => {
  const { report } = watchNode();
  expect([report(PAUSED), report(PAUSED)]).toEqual([['trading is paused'], []]);
});

it("gives the node's folder to its own commands only", () => {
  expect(addressToFolder('wattmesh meters list; wattmesh regulator admit ID', '/home')).toBe(
    'wattmesh meters list --data-dir /home; wattmesh regulator admit ID',
  );
});

it('clears a stall neither for a new remedy nor while the node catches up', () => {
  const status = { isBehind: false };
  const access = { config: { member: null, log: {} }, core: { sync: { status: () => status } }, miner: null };
  const lines = [];
  const narrate = createNarrator(access, (line) => lines.push(line.split('\n  ').at(-1)));

  for (const [isBehind, ...remedies] of [
    [false, 'start'],
    [false, 'heal'],
    [true],
    [false, 'wait'],
    [false],
  ]) {
    status.isBehind = isBehind;
    narrate({ warnings: remedies.map((remedy) => ({ code: 'FINALITY_STALLED', remedy })), notices: [] });
  }
  expect(lines).toEqual(['start', 'heal', 'wait', 'warning cleared (FINALITY_STALLED)']);
});
