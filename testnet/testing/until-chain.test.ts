import { expect, it } from 'vitest';
import { untilChain } from './until-chain.ts';

/** Each poll takes 50 s and finds `blocksPerPoll` new blocks; the condition holds at poll number `polls`. */
function wait(blocksPerPoll: number, polls: number): Promise<void> {
  let poll = 0;
  const node = { call: async () => ({ height: 1000 + poll * blocksPerPoll, finalHeight: 980 }) };
  return untilChain(
    node,
    'it',
    () => ++poll === polls,
    () => poll * 50_000,
  );
}

it.concurrent.each([
  ['a slow chain for more than two minutes', 10, 6],
  ['a fast chain for two minutes', 100, 3],
  ['a stalled chain for two minutes', 0, 3],
])('waits on %s', (_, blocksPerPoll, polls) => wait(blocksPerPoll, polls));

it('fails after 60 blocks', () =>
  expect(wait(10, 7)).rejects.toThrow('never: it, in 60 blocks; height 1060, final height 980'));

it('fails when the chain stalls', () => expect(wait(0, 4)).rejects.toThrow('stalled at block 1000'));
