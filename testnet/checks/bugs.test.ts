import { expect, it } from 'vitest';
import {
  checkThat,
  concludeCheck,
  formatCheck,
  mergeInconclusive,
} from '../../node/outputs/reports/chain/check.ts';
import { checkBugs, skipAfterCrash } from './bugs.ts';

const BUG = { context: 'handler failed', error: 'TypeError: planted', location: 'node/a.ts:3' };

const serve = (name, bugs) => ({ node: { name }, activity: { bugs } });

it('names a bug once, with the running, stopped and exited nodes that met it', () => {
  const check = checkBugs({
    nodes: [serve('n01', []), serve('n03', [BUG, { ...BUG, location: 'node/b.ts:9' }])],
    absent: [serve('n04', [BUG])],
    failures: ['n02', 'n03'].map((name) => ({ name, bugs: [BUG] })),
  });

  expect(check).toMatchObject({
    status: 'failed',
    detail:
      "n02, n03, n04: TypeError: planted, at node/a.ts:3 (handler failed); 1 other bug in the nodes' bugs.json",
  });
});

it('does not pass the nodes of a release that records no bugs', () => {
  expect(checkBugs({ nodes: [serve('n01', undefined)], absent: [] }).status).toBe('skipped');
});

it('skips the other checks only if the bug has ended the run, and fails it', () => {
  const judge = (bugs, crashed) => {
    const checks = [checkBugs({ nodes: [serve('n02', bugs)], absent: [] }), checkThat('final', false, 'no')];
    return skipAfterCrash(checks, crashed).map(({ status }) => status);
  };

  expect(judge([BUG], ['n02'])).toEqual(['failed', 'skipped']);
  expect(judge([BUG], [])).toEqual(['failed', 'failed']);
  expect(judge([], ['n02'])).toEqual(['passed', 'failed']);
});

it('prints the checks that one missing node leaves inconclusive as one line', () => {
  const reasons = { orders: 'n02 is gone', proofs: 'no chain', readings: 'n02 is gone' };
  const checks = Object.entries(reasons).map(([name, unread]) => concludeCheck(name, { unread }));

  expect(mergeInconclusive(checks).map(formatCheck)).toEqual([
    '  INCONCLUSIVE 2 checks: n02 is gone',
    '  INCONCLUSIVE proofs: no chain',
  ]);
});
