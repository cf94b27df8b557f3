/** The billing lab: each line derives from a receipt, whose Merkle branch leads to a block with proof of work. */

import { requireProof } from '../../../../outputs/proofs/verify.ts';
import { readText } from '../../../document-files.ts';
import type { Attempt, Lesson, Mark } from './interface.ts';

async function check({ client, file, answer }: Attempt): Promise<Mark[]> {
  if (file === undefined) return [{ ok: false, text: 'specify the proof file: --file bill.json' }];
  const { headers, facts } = requireProof(readText(file));
  const traded = facts.flatMap((fact) => (fact.subject === 'settlement' ? [fact.value] : []));
  const [line] = traded;
  if (line === undefined) return [{ ok: false, text: `${file} proves no settled step: export more steps` }];
  const foreign: number[] = [];
  for (const { height, id } of headers) {
    if ((await client.call('chain_getBlock', { height })).hash !== id.toHex()) foreign.push(height);
  }
  const steps = traded.map(({ step }) => step);
  const statement = await client.call('prosumer_getStatement', {
    id: String(line.member),
    fromStep: Math.min(...steps),
    toStep: Math.max(...steps),
  });
  // A member that only sold has no negative line; the line with the lowest income counts instead.
  const amounts = statement.lines.map(({ amountNanoEur }) => BigInt(amountNanoEur));
  const least = amounts.reduce((low, amount) => (amount < low ? amount : low), amounts[0] ?? 0n);
  const dearest = statement.lines.filter(({ amountNanoEur }) => BigInt(amountNanoEur) === least);
  const right = dearest.some(({ blockHeight }) => String(blockHeight) === answer);
  return [
    { ok: true, text: `${facts.length} lines for ${statement.member} verified offline` },
    {
      ok: foreign.length === 0,
      text:
        foreign.length === 0
          ? `their ${headers.length} blocks are on the main chain`
          : `blocks ${foreign.join(', ')} have left the main chain: export the proofs again`,
    },
    {
      ok: right,
      text:
        answer === undefined
          ? 'now enter the block containing the most expensive line of these steps: --answer HEIGHT'
          : `your answer, block ${answer}, is ${right ? 'correct' : 'wrong'}`,
    },
  ];
}

export const billLesson: Lesson = {
  name: 'bill',
  question: 'How can I verify my bill?',
  minutes: 10,
  steps: [
    'wattmesh prosumer statement --member p-0002 --to-step 1 --proofs bill.json',
    'wattmesh proof verify bill.json           # works offline, on any computer',
    'wattmesh prosumer statement --member p-0002 --to-step 1 --json    # each line has its blockHeight',
    'wattmesh lesson check bill --file bill.json --answer HEIGHT       # block of the most expensive line',
  ],
  check,
};
