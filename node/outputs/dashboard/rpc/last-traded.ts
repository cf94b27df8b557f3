import type { Params, Result } from '../../../daemon/rpc/schema/methods.ts';

type ListTrades = (params: Params<'market_listTrades'>) => Promise<Result<'market_listTrades'>>;

/**
 * The last of a run's steps with a trade between homes, or else its last step. The auction comes first, because the
 * Market page draws it. Homes trade ahead, so the newest trades lie beyond the run.
 */
export async function findLastTradedStep(steps: number, listTrades: ListTrades): Promise<number> {
  for (const kind of ['AUCTION', 'P2P'] as const) {
    let cursor: string | null | undefined;
    while (cursor !== null) {
      const { items, nextCursor } = await listTrades({ kind, limit: 100, order: 'desc', cursor });
      const traded = items.map(({ step }) => step).filter((step) => step < steps);
      if (traded.length > 0) return Math.max(...traded);
      cursor = nextCursor;
    }
  }

  return steps - 1;
}
