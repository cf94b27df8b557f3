/** Billing periods, and members' activity in pages of blocks. */

import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import type { Chain } from '../../../chain/core/chain.ts';
import { calendarMs } from '../../../chain/market/windows.ts';
import { computeBalanceNanoEur } from '../../../chain/protocol/accounts.ts';
import { DEFAULT_LOCALE } from '../../../chain/protocol/locale.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { stepsOfMonth } from '../../../inputs/tariffs/periods.ts';
import { localDateAt } from '../../../platform/time/local-time.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { declaredLocale } from '../../access/locale.ts';
import { genesisOf } from '../../access/node-access.ts';
import { moneyToJson } from '../../rpc/codec.ts';
import type { FinalSaving } from '../../rpc/schema/billing.ts';
import type { HandlersOf, Params, Result } from '../../rpc/schema/methods.ts';
import { readFinalSavings } from '../../store/chain/final-savings.ts';
import { readBillingRecords } from '../../store/light/kept-records.ts';
import { requireStep } from '../history/base.ts';
import { blockAt, findFirstHeightOfStep } from '../history/branch.ts';
import { amountOf, combineSums } from '../history/sums.ts';
import { openView, type View } from '../history/view.ts';
import { chainName } from '../node.ts';
import { asOf, type Queries, requireMemberAccount } from '../queries.ts';
import { requireKept } from '../retention.ts';
import { createActivityPage } from './billing-activity.ts';
import { replayStepsPage } from './billing-steps.ts';
import { findFirstStatementStep, type KeptStep, readKeptStep, splitBalance } from './kept-steps.ts';

/** A page covers at most `blocks`. It consists of stretches of blocks with about `readings` settlement lines each. */
const PAGE = { blocks: 4000, readings: 3000 };
/**
 * The members for which a page has one stretch. Each page repeats the totals of all members, so a larger community
 * needs more stretches, or those totals would cost more than the steps. A page of `meters` must still fit a response.
 */
const MEMBERS_PER_STRETCH = { totals: 100, meters: 400, lines: Infinity };
const KEPT_STEPS_PER_PAGE = 256;

function finalHeightOf({ access }: Queries, { tip, base }: View): number {
  return Math.max(base.node.height, Math.min(tip.height, access.core.chain.finalOnDisk().height));
}

/** Checks that a range of steps is stored, and settled in final blocks. Throws HISTORY_NOT_KEPT, BILLING_NOT_FINAL. */
async function requireFinal(
  queries: Queries,
  view: View,
  { fromStep, untilStep }: Params<'billing_getSteps'>,
): Promise<void> {
  requireStep(view.base, fromStep);
  if (untilStep <= (await view.totals(finalHeightOf(queries, view))).nextToSettle) return;

  throw new WattmeshError({
    code: 'BILLING_NOT_FINAL',
    message: `step ${untilStep - 1} is not settled in a final block`,
    remedy: 'end the range at finalUntilStep of billing_getPeriod',
  });
}

/** Returns the steps of a month, by default the month of the latest final step. Throws DATE_INVALID. */
async function getPeriod(queries: Queries, asked: string | undefined): Promise<Result<'billing_getPeriod'>> {
  const { access } = queries;
  const genesis = genesisOf(access);
  const locale = { ...DEFAULT_LOCALE, ...declaredLocale(access) };
  const monthOf = (step: number) => localDateAt(calendarMs(genesis, step), locale.timeZone).slice(0, 7);

  const view = await openView(queries);
  const finalUntil = (await view.totals(finalHeightOf(queries, view))).nextToSettle;
  const month = asked ?? monthOf(Math.max(0, finalUntil - 1));
  const { fromStep, untilStep } = stepsOfMonth(genesis, month, locale.timeZone);

  if (untilStep === 0) {
    throw new WattmeshError({
      code: 'DATE_INVALID',
      message: `${month} is before the community's first step`,
      remedy: `choose ${monthOf(0)} or later`,
    });
  }

  return {
    community: chainName(access),
    genesisHash: access.core.chain.genesis.idHex,
    ...locale,
    calendarStartMs: genesis.params.calendarStartMs,
    stepMs: genesis.params.stepNominalMs,
    month,
    fromStep,
    untilStep,
    finalUntilStep: finalUntil,
    asOf: asOf(access),
  };
}

/** Loads the savings of a month's final settlement, by member id; empty unless the range is that settlement's. */
function loadFinalSavings(
  { access }: Queries,
  { fromStep, untilStep }: Params<'billing_getSteps'>,
): Record<string, FinalSaving> {
  const genesis = genesisOf(access);
  const { timeZone } = { ...DEFAULT_LOCALE, ...declaredLocale(access) };
  const month = localDateAt(calendarMs(genesis, fromStep), timeZone).slice(0, 7);
  if (stepsOfMonth(genesis, month, timeZone).fromStep !== fromStep) return {};

  const savings = readFinalSavings(dataFolder(access.dataDir).billing, month);
  return Object.fromEntries(Object.entries(savings).filter(([, saving]) => saving.untilStep === untilStep));
}

const encodeCursor = ({ height, idHex }: HeaderNode): string => `${height}:${idHex}`;

function createCursorError(): WattmeshError {
  return new WattmeshError({
    code: 'BILLING_CURSOR',
    message: 'the chain or the node changed while the pages were read',
    remedy: 'repeat the request from the start',
  });
}

/** The first height of the page after a cursor. Throws BILLING_CURSOR, HISTORY_NOT_KEPT. */
function findHeightAfter(chain: Chain, cursor: string): number {
  const height = Number.parseInt(cursor, 10);
  requireKept(chain, height + 1);

  const node = chain.mainChainAt(height);
  if (node !== null && encodeCursor(node) === cursor) return height + 1;
  throw createCursorError();
}

/** A page without the fields that only the ledger knows. */
interface Page {
  readonly page: ReturnType<typeof createActivityPage>;
  readonly nextCursor: string | null;
}

/**
 * Reads a page of activity from blocks. Pages end at final blocks, so they are safe from reorganisations. The last one
 * adds the activity after the period.
 */
async function readBlockPage(
  queries: Queries,
  view: View,
  params: Params<'billing_getActivity'>,
  { members, limits }: { members: number[]; limits: typeof PAGE },
): Promise<Page> {
  const { access } = queries;
  const { chain } = access.core;
  const { fromStep, untilStep, cursor } = params;
  const { tip, state } = view;

  const lastHeight = Math.min((await view.boundary(untilStep)).endHeight, finalHeightOf(queries, view));
  const { stepMs, spacingMs } = genesisOf(access).params;
  const stretch = Math.min(
    limits.blocks,
    Math.ceil((limits.readings / state.memberCount()) * (stepMs / spacingMs)),
  );
  const wanted = Math.max(1, Math.floor(members.length / MEMBERS_PER_STRETCH[params.detail]));
  const stretches = Math.min(wanted, Math.floor(limits.blocks / stretch));
  const from =
    cursor === undefined
      ? await findFirstHeightOfStep(access, fromStep, tip)
      : findHeightAfter(chain, cursor);
  const to = Math.min(lastHeight, from + stretches * stretch - 1);
  const isLast = to === lastHeight;

  const page = createActivityPage(queries, params, members);
  const afterwards = isLast ? view.blocks('billing', to + 1, tip.height) : [];
  let nextStretch = from + stretch;
  for (const blocks of [view.blocks('results', from, to), afterwards]) {
    for await (const node of blocks) {
      if (node.height >= nextStretch) {
        page.endStretch();
        nextStretch = node.height + stretch - ((node.height - from) % stretch);
      }
      await page.add(node, await view.policies(node));
    }
  }

  return { page, nextCursor: isLast ? null : encodeCursor(blockAt(chain, tip, to)) };
}

/** Encodes a position in the form of a block's cursor: the last height read (0: none yet), and the next step in hex. */
const encodePrunedCursor = (step: number, height = 0): string =>
  `${height}:${step.toString(16).padStart(64, '0')}`;

/** Reads a page of a period that begins in a light node's pruned steps. Those come first, and then the blocks. */
async function readPrunedPage(
  queries: Queries,
  view: View,
  params: Params<'billing_getActivity'>,
  { member, limits }: { member: number; limits: typeof PAGE },
): Promise<Page> {
  const { raw } = queries.access.store;
  const { firstStep } = view.base;
  const position = params.cursor ?? encodePrunedCursor(params.fromStep);
  const height = Number.parseInt(position, 10);
  const fromStep = Number.parseInt(position.slice(-64), 16);

  if (fromStep === firstStep && height <= view.tip.height) {
    const cursor =
      height === 0 ? undefined : encodeCursor(blockAt(queries.access.core.chain, view.tip, height));
    const rest = { ...params, fromStep, untilStep: Math.max(fromStep, params.untilStep), cursor };
    const { page, nextCursor } = await readBlockPage(queries, view, rest, { members: [member], limits });
    return { page, nextCursor: nextCursor && encodePrunedCursor(firstStep, Number.parseInt(nextCursor, 10)) };
  }

  // If the base has moved, the blocks after the cursor no longer hold all remaining lines.
  if (height > 0 || fromStep < params.fromStep || fromStep > firstStep) throw createCursorError();

  const page = createActivityPage(queries, params, [member]);
  const untilStep = Math.min(
    params.untilStep,
    firstStep,
    fromStep + Math.min(limits.readings, KEPT_STEPS_PER_PAGE),
  );
  for (let step = fromStep; step < untilStep; step++)
    page.addKept(member, await readKeptStep(queries, member, step));
  if (untilStep < params.untilStep) return { page, nextCursor: encodePrunedCursor(untilStep) };

  for await (const kept of readBillingRecords<KeptStep>(
    raw,
    member,
    Math.max(fromStep, untilStep),
    firstStep,
  ))
    page.addKept(member, kept);
  return { page, nextCursor: encodePrunedCursor(firstStep) };
}

/** Returns a function that gives the sum of a member's lines from a step on. */
async function sumLaterLines(queries: Queries, view: View, step: number, only: number | null) {
  if (only !== null) {
    const { later } = await splitBalance(queries, view, only, step);
    return () => later;
  }

  const sums = combineSums((await view.totals()).sums, (await view.boundary(step)).sums, -1);
  return (member: number) => amountOf(sums, member);
}

async function getActivity(
  queries: Queries,
  params: Params<'billing_getActivity'>,
  limits: typeof PAGE,
): Promise<Result<'billing_getActivity'>> {
  const { access } = queries;
  const only = params.member === undefined ? null : requireMemberAccount(access, params.member);
  const view = await openView(queries);
  const { state, base } = view;
  const firstStep = only === null ? base.firstStep : await findFirstStatementStep(queries, view, only);
  await requireFinal(queries, { ...view, base: { ...base, firstStep } }, params);

  const members = only === null ? Array.from({ length: state.memberCount() }, (_, i) => i) : [only];
  const { page, nextCursor } =
    only !== null && params.fromStep < base.firstStep
      ? await readPrunedPage(queries, view, params, { member: only, limits })
      : await readBlockPage(queries, view, params, { members, limits });

  const isLast = nextCursor === null;
  const laterOf = isLast ? await sumLaterLines(queries, view, params.untilStep, only) : () => 0n;
  const finals = isLast ? loadFinalSavings(queries, params) : {};

  const items = (await page.items()).map((item, i) => {
    const balanceNanoEur = moneyToJson(computeBalanceNanoEur(state.account(members[i]!)));
    const laterNanoEur = moneyToJson(laterOf(members[i]!));
    return { ...item, laterNanoEur, balanceNanoEur, final: finals[item.member] };
  });

  return { items, genesisRoot: access.core.chain.rules.genesisRoot.toHex(), nextCursor, asOf: view.asOf };
}

export function billingHandlers(queries: Queries, limits = PAGE): HandlersOf<'billing'> {
  return {
    async billing_getSteps(params) {
      const view = await openView(queries);
      await requireFinal(queries, view, params);
      return replayStepsPage(queries.access, view.base, params, limits);
    },
    billing_getPeriod: ({ month }) => getPeriod(queries, month),
    billing_getActivity: (params) => getActivity(queries, params, limits),
  };
}
