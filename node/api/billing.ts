/** Billing periods, and the pages of blocks from a period's start to the tip. */
import type { HeaderNode } from '../consensus/header-chain.ts';
import type { Chain } from '../core/chain.ts';
import { calendarMs, deliveryStartMs } from '../market/windows.ts';
import { DEFAULT_LOCALE } from '../protocol/locale.ts';
import { moneyToJson } from '../rpc/codec.ts';
import type { Params, Result, RpcHandlers } from '../rpc/schema/methods.ts';
import { declaredLocale } from '../services/chain/locale.ts';
import { genesisOf, tipState } from '../services/node-access.ts';
import { stepsOfMonth } from '../tariffs/periods.ts';
import { localDateAt } from '../time/local-time.ts';
import { WattmeshError } from '../util/errors.ts';
import { createLru } from '../util/lru.ts';
import { createActivityPage } from './billing-activity.ts';
import { chainName } from './node.ts';
import { asOf, type Queries } from './queries.ts';
import { firstHeightAt } from './receipt-walk.ts';
import { blocksBetween, memberOf } from './statement-entries.ts';
import { finalPolicyHistory, type PolicyHistory } from './statement-policies.ts';

/** A page ends after `blocks` or `receipts`, but not within `tipBlocks` of the tip, where reorganisations happen. */
const PAGE = { blocks: 2000, receipts: 6000, tipBlocks: 32 };
const MAX_OPEN_CURSORS = 64;

async function finalUntilStep({ access, walk }: Queries): Promise<number> {
  const { chain } = access.core;
  if (tipState(access).market().nextToSettle === 0) return 0;
  const first = firstHeightAt(chain, deliveryStartMs(genesisOf(access), 0));
  for (let height = chain.finalOnDisk().height; height >= first; height--) {
    const { steps, emptyRanges } = await walk.digest(chain.mainChainAt(height)!);
    const ends = [...steps].flatMap(([step, { settled }]) => (settled ? [step + 1] : []));
    const end = Math.max(0, ...ends, ...emptyRanges.map((range) => range.end));
    if (end > 0) return end;
  }
  return 0;
}

/** Throws DATE_INVALID. */
async function getPeriod(queries: Queries, asked: string | undefined): Promise<Result<'billing_getPeriod'>> {
  const { access } = queries;
  const genesis = genesisOf(access);
  const locale = { ...DEFAULT_LOCALE, ...declaredLocale(access) };
  const monthOf = (step: number) => localDateAt(calendarMs(genesis, step), locale.timeZone).slice(0, 7);
  const finalUntil = await finalUntilStep(queries);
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

const cursorOf = ({ height, idHex }: HeaderNode): string => `${height}:${idHex}`;

/** The block before the page. Throws BILLING_CURSOR. */
function blockBefore(chain: Chain, { fromStep, cursor }: Params<'billing_getActivity'>): HeaderNode {
  if (cursor === undefined) {
    // Postings made before the market opened belong to step 0.
    const first = fromStep === 0 ? 1 : firstHeightAt(chain, deliveryStartMs(chain.rules.genesis, fromStep));
    return chain.mainChainAt(first - 1)!;
  }
  const node = chain.mainChainAt(Number.parseInt(cursor, 10));
  if (node !== null && cursorOf(node) === cursor) return node;
  throw expired();
}

const expired = () =>
  new WattmeshError({
    code: 'BILLING_CURSOR',
    message: 'the chain or the node changed while the pages were read',
    remedy: 'repeat the request from the start',
  });

export function billingHandlers(
  queries: Queries,
  limits = PAGE,
): Pick<RpcHandlers, 'billing_getPeriod' | 'billing_getActivity'> {
  const { access } = queries;
  const historyUpTo = finalPolicyHistory(queries, limits.blocks);
  const atCursor = createLru<string, PolicyHistory>(MAX_OPEN_CURSORS);

  async function getActivity(params: Params<'billing_getActivity'>): Promise<Result<'billing_getActivity'>> {
    const { chain } = access.core;
    const only = params.member === undefined ? null : memberOf(access, params.member);
    if (params.untilStep > (await finalUntilStep(queries))) {
      throw new WattmeshError({
        code: 'BILLING_NOT_FINAL',
        message: `step ${params.untilStep - 1} is not settled in a final block`,
        remedy: 'end the range at finalUntilStep of billing_getPeriod',
      });
    }
    // Blocks and state are taken together, so that both are of one branch.
    let last = blockBefore(chain, params);
    const nodes = blocksBetween(chain, last.height + 1, last.height + limits.blocks + limits.tipBlocks);
    const [tip, state] = [asOf(access), tipState(access)];
    const members = only === null ? Array.from({ length: state.memberCount() }, (_, i) => i) : [only];
    const balances = members.map((member) => {
      const { creditNanoEur, debitNanoEur } = state.account(member);
      return moneyToJson(creditNanoEur - debitNanoEur);
    });
    const resumed = atCursor.get(last.idHex);
    if (resumed === undefined && last.height > chain.final().height) throw expired();
    const history = resumed?.copy() ?? (await historyUpTo(last.height));
    if (history === null) return { items: [], nextCursor: cursorOf(last), asOf: tip };

    const page = createActivityPage(queries, params, members);
    let receipts = 0;
    for (const [read, node] of nodes.entries()) {
      const isFull = read >= limits.blocks || receipts >= limits.receipts;
      if (isFull && tip.height - last.height >= limits.tipBlocks) break;
      await history.follow(node);
      receipts += await page.add(node, history);
      last = node;
    }
    atCursor.set(last.idHex, history);
    const items = (await page.items()).map((item, i) => ({ ...item, balanceNanoEur: balances[i]! }));
    return { items, nextCursor: last.height === tip.height ? null : cursorOf(last), asOf: tip };
  }

  return { billing_getPeriod: ({ month }) => getPeriod(queries, month), billing_getActivity: getActivity };
}
