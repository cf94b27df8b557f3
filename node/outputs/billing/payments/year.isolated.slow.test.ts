import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, expect, it, vi } from 'vitest';
import { readCommunityFile } from '../../../inputs/community/file/read.ts';
import { createRng } from '../../../platform/util/rng.ts';
import * as writeOffs from '../books/write-offs.ts';
import * as books from '../checks/books.ts';
import * as members from '../checks/members.ts';
import * as bankFiles from '../invoices/bank-files.ts';
import * as wrongOrders from '../invoices/wrong-orders.ts';
import * as demands from './demands.ts';
import * as evidence from './evidence.ts';
import * as nextOrder from './next-order.ts';
import { Year } from './testing/year.ts';

const source = readCommunityFile(join(import.meta.dirname, 'testing/community.json5'));
const [{ judgeEntry }, { settleAccount }] = [evidence, nextOrder];

function playYear(seed: bigint): void {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-year-'));
  try {
    new Year(source, createRng(seed).below, dir).play();
  } finally {
    rmSync(dir, { recursive: true });
  }
}

async function playYears(): Promise<void> {
  const seeds = fc.noBias(fc.bigInt(0n, 2n ** 32n));
  const plugins = [fc.defaultReporter({ includeErrorInReport: true })];
  await fc.assert(fc.property(seeds, playYear), {
    numRuns: 25,
    endOnFailure: true,
    noDefaultPlugins: true,
    plugins,
  });
}

/** `fault` returns the verdict that replaces the right one, if any. */
const misjudge = (fault) => () =>
  vi.spyOn(evidence, 'judgeEntry').mockImplementation((draft, entry, clues) => {
    const verdict = judgeEntry(draft, entry, clues);
    return fault(verdict, clues, draft.ledger) || verdict;
  });

const FAULTS = {
  'a quoted number is enough': misjudge((verdict, { cents, quoted: [document] }) => {
    const { account, number, dueCents } = document?.invoice ?? {};
    return verdict.reason && cents > 0 && dueCents > 0 && { account, number, cents, order: null };
  }),
  'any payment confirms the order that it quotes': misjudge(
    (verdict, _, { orders }) =>
      verdict.order === null &&
      orders.has(verdict.number) && { ...verdict, order: { number: verdict.number, state: 'confirmed' } },
  ),
  'a second payment of the same amount is dropped': misjudge(
    (verdict, _, { accounts }) =>
      accounts
        .get(verdict.account)
        ?.payments.some(({ number, cents }) => number === verdict.number && cents === verdict.cents) && {
        ...verdict,
        cents: 0,
      },
  ),
  'a return leaves the member paid': misjudge(
    (verdict) => verdict.order?.state === 'returned' && { ...verdict, cents: 0 },
  ),
  'an unconfirmed debit funds a payout': () =>
    vi.spyOn(nextOrder, 'settleAccount').mockImplementation((ledger, document) => {
      const { carried, ...fields } = settleAccount(ledger, document);
      return carried ? { ...fields, settledBy: 'payout' } : fields;
    }),
  'a write-off is paid out': () => vi.spyOn(writeOffs, 'findReversal').mockReturnValue(0),
  'a withdrawn order stays in its file': () => vi.spyOn(bankFiles, 'updateBankFiles').mockReturnValue([]),
  'wrong orders stand': () =>
    vi.spyOn(wrongOrders, 'findWrongOrders').mockReturnValue({ replaceable: [], raised: [], past: [] }),
  'each payment code asks for the whole debt': () =>
    vi.spyOn(demands, 'stateDemand').mockImplementation((_, invoice) => invoice),
  'a late move names no month': () => vi.spyOn(members, 'checkMoves').mockReturnValue([]),
  'a name is enough for an account': () => vi.spyOn(members, 'checkSuccessors').mockReturnValue([]),
  'old books are trusted': () => vi.spyOn(books, 'checkLostMonths').mockReturnValue([]),
};

afterEach(() => vi.restoreAllMocks());

it("orders no more than the statements justify, and ends each year with the model's balances", playYears);

it.each(Object.entries(FAULTS))('finds the planted fault that %s', async (_, plant) => {
  plant();
  await expect(playYears()).rejects.toThrow(/is justified|balance of/);
});
