/** The finality lab: without a quorum, blocks are still mined but none becomes final. */
import type { Attempt, Lesson, Mark } from './interface.ts';

/** Blocks that the check waits for. */
const WATCHED = 6;

async function check({ client, answer, passTime }: Attempt): Promise<Mark[]> {
  const before = await client.call('chain_getInfo');
  let after = before;
  while (after.height < before.height + WATCHED) {
    await passTime();
    after = await client.call('chain_getInfo');
  }
  const { items } = await client.call('chain_getBlocks', {
    from: after.height,
    limit: WATCHED,
    order: 'desc',
  });
  const authors = new Set(items.map(({ author }) => author));
  const { quorum } = after.finality;
  const stands = after.finalHeight === before.finalHeight;
  const marks = [
    { ok: true, text: `the chain advanced from block ${before.height} to ${after.height}` },
    {
      ok: stands,
      text: stands
        ? `finality stalled at block ${after.finalHeight}; the quorum is ${quorum} miners`
        : `finality advanced to block ${after.finalHeight}: stop more miners`,
    },
    {
      ok: authors.size < quorum,
      text: `${authors.size} miners signed the last ${WATCHED} blocks`,
    },
  ];
  // Read the miner count from the chain, since it varies by community.
  const spared = (await minerCount(client)) - quorum;
  const right = answer === String(spared);
  const text =
    answer === undefined
      ? 'now enter how many miners can fail without stalling finality: --answer NUMBER'
      : `your answer, ${answer}, is ${right ? 'correct' : 'wrong'}`;
  return [...marks, { ok: right, text }];
}

async function minerCount(client: Attempt['client']): Promise<number> {
  const members = await client.call('prosumer_list', { limit: 500 });
  return members.items.filter(({ miner }) => miner).length;
}

export const finalityLesson: Lesson = {
  name: 'finality',
  question: 'How many miners can fail before finality stalls?',
  minutes: 10,
  steps: [
    'wattmesh chain info            # run twice and compare "final"',
    'wattmesh testnet kill n10      # stop miners one at a time: n09, n08, …',
    'wattmesh lesson check finality # after each: does the final height still advance?',
    'wattmesh testnet start n10     # restart them and watch finality catch up',
  ],
  check,
};
