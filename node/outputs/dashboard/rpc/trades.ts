/** Fetches all trades of a step. */
import { type UseQueryResult, useQuery } from '@tanstack/react-query';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { call, type RpcFailure } from './client.ts';
import { readAllPages } from './pages.ts';

export type Trade = Result<'market_listTrades'>['items'][number];

/** Refetched when the step's trade count in `market_getStep` changes. */
export function useTrades({
  step,
  trades,
}: Pick<Result<'market_getStep'>, 'step' | 'trades'>): UseQueryResult<readonly Trade[], RpcFailure> {
  return useQuery<readonly Trade[], RpcFailure>({
    queryKey: ['trades', step, trades],
    queryFn: () => readAllPages((page) => call('market_listTrades', { step, order: 'asc', ...page })),
  });
}
