/** The pages of `billing_getActivity` in a large community, where each has several stretches. */
import { expect, it, vi } from 'vitest';
import { reading } from '../../../chain/market/testing/helpers.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { payloadOf } from '../../../chain/protocol/codec.ts';
import { queriesOf } from '../queries.ts';
import { plannedChain } from '../testing/planned-chain.ts';
import { billingHandlers } from './billing.ts';

const MEMBERS = 300;
const STEPS = 6;
/** Member k has telemetry in every step but step k, so the last one always has it. */
const WATCHED = [0, 1, 2, 3, 4, 5, 6];

function planStep(step: number) {
  const flowsWh = Array.from({ length: MEMBERS }, (_, member) => (member % 2 === 0 ? 100 + member : -90));
  const bodies = WATCHED.map((member) => {
    const body = reading(step, member, 50 * (step + 1));
    if (member !== step) payloadOf(body, 'reading').telemetryRoot.fill(1);
    return body;
  });
  return { flowsWh, bodies, silent: WATCHED };
}

it('gives the energy and labels of short pages in fewer ones', async () => {
  const { access } = plannedChain(Array.from({ length: STEPS }, (_, step) => planStep(step)));
  vi.spyOn(access.core.chain, 'finalOnDisk').mockReturnValue(access.core.chain.tip());
  // A stretch is one step long.
  const { billing_getActivity } = billingHandlers(queriesOf(access), { blocks: 4000, readings: MEMBERS });

  async function readPages(member?: string) {
    const pages = [];
    do {
      const cursor = pages.at(-1)?.nextCursor;
      pages.push(
        await billing_getActivity({ fromStep: 0, untilStep: STEPS, detail: 'totals', member, cursor }),
      );
    } while (pages.at(-1).nextCursor !== null);
    return pages;
  }

  const pages = await readPages();
  expect(pages).toHaveLength(Math.ceil((await readPages(accountName(0))).length / 3));

  const rowsOf = (member) => pages.map(({ items }) => items[member]);
  const isSimulated = (member) => rowsOf(member).some(({ simulated }) => simulated);
  expect(WATCHED.filter(isSimulated)).toEqual([0, 1, 2, 3, 4, 5]);
  expect(rowsOf(200).reduce((sum, { importWh }) => sum + importWh, 0)).toBe(STEPS * 300);

  // The ledger's balance does not come from the lines.
  for (let member = 0; member < MEMBERS; member++) {
    const amount = rowsOf(member).reduce((sum, { totals }) => sum + BigInt(totals.amountNanoEur), 0n);
    expect(String(amount)).toBe(rowsOf(member).at(-1).balanceNanoEur);
  }
});
