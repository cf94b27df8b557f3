import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { StateExtension } from '../../node/chain/protocol/state.ts';
import { readCommunityFile } from '../../node/inputs/community/file/read.ts';
import { emptyPeriod, noteLists } from './five-years-ledger.ts';
import { loadVariant, problemsOf, runYears } from './five-years-study.ts';

const PATH = fileURLToPath(new URL('five-years.json5', import.meta.url));
/** Covers the largest bill from 1 January to pay day on 15 February, but not to the end of February. */
const CREDIT_LIMIT_EUR = 320;
const community = loadVariant(PATH, {
  members: readCommunityFile(PATH).file.members.slice(0, 10),
  stepMinutes: 60,
  creditLimit: CREDIT_LIMIT_EUR,
});

describe('two months of a founded community', () => {
  it('locks out no member while bills are paid, and bills the joiner instead of the leaver', async () => {
    const { problems, years } = await runYears({ community, months: 2, isPaying: true, replay: true });
    expect(problems).toEqual([]);
    const { actions, lists, settlementLines } = years[0]!;
    expect(actions).toMatchObject({ leave: 1, left: 1, admit: 1, 'meter-recorded': 1, 'miner-change': 1 });
    // Ten members and the aggregator.
    expect(actions.payment! + actions.payout!).toBe(11);
    expect(lists['state.extension.postings.references']).toEqual({ length: 11, limit: 16_384 });
    expect(lists['state.members']!.length).toBe(11);
    // 59 days of ten homes. One is vacant for two days, and for the three steps that joining takes.
    expect(settlementLines).toBe(10 * 59 * 24 - (2 * 24 + 3));
  });

  it('locks members out if nobody pays', async () => {
    const { problems, years } = await runYears({ community, months: 2, isPaying: false });
    expect(problems).toEqual([
      expect.stringMatching(/^\d+ transactions were refused with ORDER_CREDIT$/),
      'former members have a balance: p-0006',
    ]);
    expect(years[0]!.peakDebtNanoEur).toBeGreaterThan(BigInt(CREDIT_LIMIT_EUR) * 10n ** 9n);
  });

  it.each([0, 1.5, 61, Number.NaN])('refuses to run %d months', async (months) => {
    await expect(runYears({ community, months, isPaying: true })).rejects.toMatchObject({ code: 'USAGE' });
  });
});

it.each([
  [16_383, []],
  [16_384, ['year 1: extension.postings.references is full']],
])('checks a list of %d references', (length, problems) => {
  const year = emptyPeriod();
  const postings = { policyNextStep: 0, references: new Array<bigint>(length).fill(1n) };
  noteLists(year.lists, 'extension', StateExtension, { ...StateExtension.defaultValue(), postings });
  expect(problemsOf({ refused: {}, years: [year] })).toEqual(problems);
});
