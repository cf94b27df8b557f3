import { appendFileSync, utimesSync } from 'node:fs';
import { expect, it } from 'vitest';
import { actionsPath, appendAction, createActions } from '../../node/daemon/testnet-support/actions.ts';
import { journalPath } from '../../node/daemon/testnet-support/journal.ts';
import { markEnded, markPaused, markStopped } from '../../node/daemon/testnet-support/stop-marks.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { scriptTestnet } from '../testing/scripted-testnet.ts';
import { describeNewDeaths, listDeaths, listDown, listExited } from './deaths.ts';
import { readHistory } from './history/history.ts';
import { readNodeProcess, writeNodeProcess } from './state.ts';

it('takes a process for dead unless a command has stopped it, also during a pause or in a shared process', () => {
  const { testnet, exit } = scriptTestnet();
  markStopped(nodeFolder(testnet.dir, 'n01'));
  markPaused(nodeFolder(testnet.dir, 'n02'), process.pid);
  expect(listExited(testnet)).toEqual([]);

  for (const name of ['n01', 'n02', 'meters']) exit(name);
  markEnded(nodeFolder(testnet.dir, 'n04'));
  expect(listExited(testnet)).toEqual(['n02', 'n04', 'meters']);
  expect(listDown(testnet)).toEqual(['n01', 'n02', 'n04', 'meters']);
});

it('takes a home that ended alone for alive once it is started again, even with the same pid', () => {
  const { testnet } = scriptTestnet();
  const record = readNodeProcess(testnet.dir, 'n04');
  markEnded(nodeFolder(testnet.dir, 'n04'));
  expect(listExited(testnet)).toEqual(['n04']);

  writeNodeProcess(testnet.dir, 'n04', record);
  expect(listExited(testnet)).toEqual([]);
});

/** n03 gave its last sign of life after 10 s, and n02 after 20 s. */
function loseTwoMiners() {
  const { testnet, exit } = scriptTestnet();
  createActions(testnet.dir);
  utimesSync(actionsPath(testnet.dir), 0, 0);

  for (const [name, seconds] of Object.entries({ n02: 20, n03: 10 })) {
    const path = journalPath(nodeFolder(testnet.dir, name));
    appendFileSync(path, '');
    utimesSync(path, seconds, seconds);
    exit(name);
  }
  return testnet;
}

it('dates deaths at the last sign of life, and counts the miners after each', () => {
  const testnet = loseTwoMiners();

  expect(describeNewDeaths(testnet, listDeaths(testnet), [])).toMatchObject([
    { nodes: ['n03'], realMs: expect.closeTo(10_000, -2), minorities: [{ miners: 2, quorum: 3 }] },
    { nodes: ['n02'], realMs: expect.closeTo(20_000, -2), minorities: [{ miners: 1, quorum: 3 }] },
  ]);
});

it.each([
  [[], [['n03'], ['n02']]],
  [[{ kind: 'exit', nodes: ['n03'] }], [['n03'], ['n02']]],
  [[{ kind: 'down', nodes: ['n02', 'n03'] }], []],
])('after the actions %j, the history has one exit of each of %j', (actions, expected) => {
  const testnet = loseTwoMiners();
  for (const action of actions)
    appendAction(testnet.dir, { atMs: 5000, realMs: 5000, text: '', minorities: [], ...action });
  utimesSync(actionsPath(testnet.dir), 5, 5);

  const exits = readHistory(testnet).events.filter(({ fault }) => fault === 'exit');
  expect(exits.map(({ nodes }) => nodes)).toEqual(expected);
});

it('records another death of a node that was started again after its first', () => {
  const testnet = loseTwoMiners();
  writeNodeProcess(testnet.dir, 'n03', { ...readNodeProcess(testnet.dir, 'n03'), startedMs: 6000 });
  const actions = [{ kind: 'exit', nodes: ['n02', 'n03'], realMs: 5000 }];

  expect(describeNewDeaths(testnet, listDeaths(testnet), actions)).toMatchObject([{ nodes: ['n03'] }]);
});
