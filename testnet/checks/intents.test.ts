/** The checks of intents and of learning, on invented records of homes in the neighbourhoods 1, 4 and 9. */
import { describe, expect, it } from 'vitest';
import { accountName } from '../../node/chain/protocol/accounts.ts';
import { concludeCheck } from '../../node/outputs/reports/chain/check.ts';
import { auditIntents } from './intents.ts';
import { auditLearning } from './learning.ts';

const params = { firstStepDelayMs: 24_000, stepMs: 12_000, orderWindowMs: 24_000, readingWindowMs: 12_000 };
const NEXT = { 1: 4, 4: 9, 9: 1 };
const STEPS = 12;

/** Homes 0 and 1 are full nodes. Each home sends an intent in each step, and hears those that `arrives` lets through. */
function record({
  zones = [1, 4, 1, 4, 9, 9],
  next = () => NEXT,
  arrives = () => true,
  learns = () => true,
} = {}) {
  const homes = zones.map((zone, member) => ({ zone, member }));
  const nodes = homes.map((to) => {
    const steps = Array.from({ length: STEPS }, (_, step) => {
      const read = homes.filter((from) => from !== to && [to.zone, next(step)[to.zone]].includes(from.zone));
      const heard = read.filter((from) => arrives({ from, to, step })).map(({ member }) => member);
      return { step, listeningMs: 0, sentMs: 12_000 * step + 6000, heard, hasLearnt: learns({ to, step }) };
    });
    const node = { name: `n${to.member}`, member: to.member, roles: [to.member < 2 ? 'miner' : 'light'] };
    return { node, activity: { intents: { steps } } };
  });

  return {
    genesis: { timeMs: 0, params: { ...params, timeLockSteps: 2 }, members: homes },
    manifest: { nodes: nodes.map(({ node }) => node) },
    data: {
      prosumers: homes.map(({ zone, member }) => ({
        id: accountName(member),
        neighbourhood: zone,
        connectionW: 6000,
      })),
      trades: [2, 3, 4].map((step) => ({ kind: 'AUCTION', step })),
    },
    ...{ nodes, absent: [], stopped: [], disturbances: [], fromStep: 0, steps: STEPS },
  };
}

const judge = (evidence) => concludeCheck('', auditIntents(evidence));

function disturb(evidence, index, cause, more = {}) {
  evidence.disturbances.push({ node: evidence.nodes[index].node, cause, fromMs: 0, untilMs: null, ...more });
  return evidence;
}

const mute = (member) => record({ arrives: ({ from }) => from.member !== member });

describe('the check of intents', () => {
  it('counts each intent once for each home that reads it', () => {
    const arrives = ({ from, step }) => from.member !== 2 || step !== 5;
    expect(judge(record({ arrives }))).toMatchObject({
      status: 'passed',
      detail: '213 of 216 deliveries of 72 intents arrived (98.6 %)',
    });
  });

  it.each([
    ['a home is never heard', ({ from }) => from.member !== 2, 'no intent ever arrived from n2;'],
    ['a home hears nobody', ({ to }) => to.member !== 3, 'no intent ever reached n3;'],
    [
      'a neighbourhood loses most of its deliveries',
      ({ from, to, step }) => from.zone !== 9 || to.zone !== 9 || step < 5,
      'neighbourhood 9 lost 14 of 24 deliveries among its own homes;',
    ],
    [
      'the last neighbourhood does not hear the first',
      ({ from, to }) => from.zone !== 1 || to.zone !== 9,
      'the ring of neighbourhoods is broken: neighbourhood 9 lost 48 of 48 deliveries from neighbourhood 1;',
    ],
  ])('fails if %s', (_, arrives, text) => {
    const { status, detail } = judge(record({ arrives }));
    expect([status, detail.slice(0, text.length)]).toEqual(['failed', text]);
  });

  it('passes if a neighbourhood loses only half', () => {
    expect(judge(record({ arrives: ({ from, step }) => from.zone !== 9 || step < 6 })).status).toBe('passed');
  });

  it.each([
    [2, 'passed'],
    [3, 'failed'],
  ])('of a home that is unheard for all %i steps has %s', (steps, status) => {
    expect(judge({ ...mute(2), steps }).status).toBe(status);
  });

  it.each([
    ['its own cut', 2, 'links', {}, 'passed'],
    ["the restart of a light home's full node", 0, 'down', {}, 'passed'],
    ['a short delay', 2, 'links', { sizeMs: 200 }, 'failed'],
    ['a late meter', 2, 'meter', {}, 'failed'],
    ["another light home's cut", 3, 'links', {}, 'failed'],
    ['a cut that has ended', 2, 'links', { untilMs: 60_000 }, 'failed'],
  ])('beside %s judges an unheard home', (_, index, cause, more, status) => {
    expect(judge(disturb(mute(2), index, cause, more)).status).toBe(status);
  });

  it('lets a full node that stays down excuse no light home', () => {
    expect(judge({ ...disturb(mute(2), 1, 'down'), stopped: ['n1'] }).status).toBe('failed');
  });

  it('owes a home nothing from before its start', () => {
    const evidence = record({ arrives: ({ to }) => to.member !== 3 });
    for (const step of evidence.nodes[3].activity.intents.steps) step.listeningMs = 200_000;
    expect(judge(evidence).detail).toContain('(100 %)');
  });

  it.each([
    ['has no record of intents', undefined],
    ['does not negotiate', { steps: [] }],
  ])('leaves out a home that %s', (_, intents) => {
    const evidence = record({ arrives: ({ from, to }) => from.member !== 2 && to.member !== 2 });
    evidence.nodes[2].activity.intents = intents;
    expect(judge(evidence).detail).toContain('(100 %)');
  });

  describe.each([
    ['joined', { 1: 9, 9: 1 }, NEXT],
    ['left', NEXT, { 1: 9, 9: 1 }],
  ])("after a neighbourhood's only home has %s", (kind, before, after) => {
    const judgeChange = (next) => {
      const evidence = record({ zones: [1, 9, 1, 9, 4], next });
      evidence.data.memberChanges = [{ member: 'p-0004', kind, step: 2 }];
      return judge(evidence);
    };

    it('passes a ring that follows', () => {
      expect(judgeChange((step) => (step < 4 ? before : after)).detail).toContain('(100 %)');
    });

    it('fails a ring that stays', () => {
      expect(judgeChange(() => before).detail).toContain(
        'the ring of neighbourhoods is broken: neighbourhood 1',
      );
    });
  });

  it('passes over a neighbourhood whose members only mine', () => {
    const evidence = record();
    evidence.data.prosumers.push({ id: 'p-0006', neighbourhood: 2, connectionW: 0 });
    expect(judge(evidence).detail).toContain('216 of 216');
  });

  it.each([
    [129, 28, 'passed'],
    [129, 10, 'failed'],
    [128, 28, 'failed'],
  ])(
    'among %i members, with the same %i intents relayed in each step, has %s',
    (members, relayed, status) => {
      const evidence = record({
        zones: Array(members).fill(1),
        arrives: ({ from }) => from.member < relayed,
      });
      expect(judge({ ...evidence, steps: 3 }).status).toBe(status);
    },
  );

  it.each([
    ['founders', (evidence) => evidence.genesis.members.push({})],
    [
      'newcomers',
      (evidence) => (evidence.data.memberChanges = [{ member: 'p-0128', kind: 'joined', step: 0 }]),
    ],
  ])('counts %s that only mine towards the limit, as nodes do', (_, addMiner) => {
    const evidence = record({ zones: Array(128).fill(1), arrives: ({ from }) => from.member < 28 });
    addMiner(evidence);
    expect(judge({ ...evidence, steps: 3 }).status).toBe('passed');
  });
});

describe('the check of learning', () => {
  const judgeLearning = (evidence) => concludeCheck('', auditLearning(evidence));
  const forget = (...steps) => record({ learns: ({ to, step }) => to.member !== 2 || !steps.includes(step) });

  it('allows one missed auction, and no more', () => {
    expect(judgeLearning(forget(2))).toMatchObject({
      status: 'passed',
      detail: '6 homes learnt from 17 of the 18 auctions that they saw',
    });
    expect(judgeLearning(forget(2, 3))).toMatchObject({ status: 'failed', nodes: ['n2'] });
  });

  it("is excused only by a fault of the home's own node", () => {
    expect(judgeLearning(disturb(forget(2, 3, 4), 2, 'down')).status).toBe('passed');
    expect(judgeLearning(disturb(forget(2, 3, 4), 0, 'down')).status).toBe('failed');
  });

  it('is skipped if no auction traded', () => {
    const evidence = record({ learns: () => false });
    evidence.data.trades = [{ kind: 'P2P', step: 2 }];
    expect(judgeLearning(evidence).status).toBe('skipped');
  });
});
