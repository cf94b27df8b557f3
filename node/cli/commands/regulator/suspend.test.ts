/** A second suspension replaces the end of the first. */
import { beforeEach, expect, it, vi } from 'vitest';
import * as questions from '../../ask.ts';
import { ask } from '../../testing/fake-node.ts';
import { enterSandbox } from '../../testing/sandbox.ts';

beforeEach(enterSandbox);

const WARNING = 'this shortens the suspension of p-0003, which would end after step 11 instead of step 27';

const waiting = (member, untilStep, invalid?) => ({
  kind: 'suspend',
  payload: { member, untilStep },
  invalid,
});

async function suspend(suspendedUntilStep, items = []) {
  const { code, err, calls } = await ask('regulator suspend 3 --until-step 12 --evidence bb', {
    prosumer_get: { id: 'p-0003', suspendedUntilStep },
    tx_getPending: { items },
  });
  return { code, err, signed: calls.find(([method]) => method === 'regulator_propose')?.[1].action };
}

it.each([
  ['a later end on the chain', 28, [], true],
  ['a later end that waits for a block', 0, [waiting(3, 5), waiting(3, 28)], true],
  ['the same end', 12, [], false],
  ['an earlier end', 11, [], false],
  ['a waiting lift', 28, [waiting(3, 0)], false],
  ["another member's suspension", 0, [waiting(4, 28)], false],
  ['a decree that has become invalid', 0, [waiting(3, 28, 'ADMIN_SEQUENCE')], false],
])('signs after %s, and warns only if it shortens', async (_, onChain, items, warns) => {
  const { code, err, signed } = await suspend(onChain, items);

  expect([code, signed]).toEqual([0, { kind: 'suspend', member: '3', untilStep: 12, evidence: 'bb' }]);
  expect([err.includes('shortens'), err.includes(WARNING)]).toEqual([warns, warns]);
});

it.each([true, false])('at a terminal, shortens it only if the answer is yes: %s', async (isYes) => {
  vi.spyOn(questions, 'canAsk').mockReturnValue(true);
  vi.spyOn(questions, 'askYesNo').mockResolvedValue(isYes);

  const { code, signed } = await suspend(28);
  expect([code === 0, signed !== undefined]).toEqual([isYes, isYes]);
});
