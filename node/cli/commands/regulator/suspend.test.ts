/** A second suspension replaces the end of the first. */
import { beforeEach, expect, it, vi } from 'vitest';
import * as questions from '../../ask.ts';
import { ask, failWith } from '../../testing/fake-node.ts';
import { enterSandbox } from '../../testing/sandbox.ts';

beforeEach(enterSandbox);

const WARNING = 'this shortens the suspension of p-0003, which would end after step 11 instead of step 27';

const waiting = (member, untilStep, more = {}) => ({
  kind: 'suspend',
  payload: { member, untilStep },
  sequence: 7,
  ...more,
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
  ['a later end that waits for a block', 0, [waiting(3, 5), waiting(3, 28, { sequence: 8 })], true],
  // The mempool lists decrees by their expiry, but blocks take them by their sequence.
  ['a later end that follows a lift', 0, [waiting(3, 28, { sequence: 8 }), waiting(3, 0)], true],
  ['a later end that is already shortened', 0, [waiting(3, 11, { sequence: 8 }), waiting(3, 28)], false],
  ['the last sequence', 0, [waiting(3, 11, { sequence: 0 }), waiting(3, 28, { sequence: 65_535 })], false],
  ['a later end that comes after this one', 0, [waiting(3, 28, { behindGap: true })], false],
  ['the same end', 12, [], false],
  ['an earlier end', 11, [], false],
  ['a waiting lift', 28, [waiting(3, 0)], false],
  ["another member's suspension", 0, [waiting(4, 28)], false],
  ['a decree that has become invalid', 0, [waiting(3, 28, { invalid: 'ADMIN_SEQUENCE' })], false],
])('signs after %s, and warns only if it shortens', async (_, onChain, items, warns) => {
  const { code, err, signed } = await suspend(onChain, items);

  expect([code, signed]).toEqual([0, { kind: 'suspend', member: '3', untilStep: 12, evidence: 'bb' }]);
  expect([err.includes('shortens'), err.includes(WARNING)]).toEqual([warns, warns]);
});

it.each([
  ['free', { answer: null }, true],
  ['used', failWith('REQUEST_ID_CONFLICT'), false],
])('with a %s request id, warns only if the node will sign', async (_, regulator_getAnswer, warns) => {
  const { code, err, calls } = await ask('regulator suspend 3 --until-step 12 --evidence bb --request-id a', {
    prosumer_get: { id: 'p-0003', suspendedUntilStep: 28 },
    regulator_getAnswer,
  });

  expect([code, err.includes(WARNING)]).toEqual([0, warns]);
  expect(calls.at(-1)).toEqual(['regulator_propose', { action: expect.anything(), requestId: 'a' }]);
});

it.each([true, false])('at a terminal, shortens it only if the answer is yes: %s', async (isYes) => {
  vi.spyOn(questions, 'canAsk').mockReturnValue(true);
  vi.spyOn(questions, 'askYesNo').mockResolvedValue(isYes);

  const { code, signed } = await suspend(28);
  expect([code === 0, signed !== undefined]).toEqual([isYes, isYes]);
});
