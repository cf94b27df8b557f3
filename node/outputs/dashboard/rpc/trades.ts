/** Fetches all trades of a step; the RPC returns up to 500 per page. */
import { type UseQueryResult, useQuery } from '@tanstack/react-query';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { call, type RpcFailure } from './client.ts';

export type Trade = Result<'market_listTrades'>['items'][number];

const PAGE = 500;

async function allTrades(step: number): Promise<Trade[]> {
  const trades: Trade[] = [];
  let cursor: string | null | undefined;
  while (cursor !== null) {
    const page: Result<'market_listTrades'> = await call('market_listTrades', {
      step,
      limit: PAGE,
      order: 'asc',
      ...(cursor === undefined ? {} : { cursor }),
    });
    trades.push(...page.items);
    cursor = page.nextCursor;
  }
  return trades;
}

/** Refetched when the step's trade count in `market_getStep` changes. */
export function useTrades({
  step,
  trades,
}: Pick<Result<'market_getStep'>, 'step' | 'trades'>): UseQueryResult<readonly Trade[], RpcFailure> {
  return useQuery<readonly Trade[], RpcFailure>({
    queryKey: ['trades', step, trades],
    queryFn: () => allTrades(step),
  });
}
