/** RPC queries, cached until a chain event invalidates them. */
import {
  keepPreviousData,
  type Query,
  QueryClient,
  queryOptions,
  type UseQueryResult,
  useQuery,
} from '@tanstack/react-query';
import type { MethodName, ParamsInput, Result } from '../../../daemon/rpc/schema/methods.ts';
import { call, type RpcFailure } from './client.ts';

/** When a query becomes stale: at each block, at a step's phase change, after an interval, or never. */
export type Freshness = 'block' | 'step' | 'never' | { readonly everyMs: number };

export const queryClient = new QueryClient({
  defaultOptions: {
    queries: {
      staleTime: Number.POSITIVE_INFINITY,
      gcTime: 60_000,
      retry: (count, error) => (error as RpcFailure).code === 'NODE_UNREACHABLE' && count < 2,
      refetchOnWindowFocus: false,
      placeholderData: keepPreviousData,
    },
  },
});

interface ReadOptions {
  readonly fresh?: Freshness;
  readonly enabled?: boolean;
}

/** Caching and refetch options for an RPC query; `enabled: false` suspends it. */
export function readOf<M extends MethodName>(method: M, params: ParamsInput<M>, options: ReadOptions = {}) {
  const fresh = options.fresh ?? 'block';
  return queryOptions<Result<M>, RpcFailure>({
    queryKey: [typeof fresh === 'string' ? fresh : 'timed', method, params],
    queryFn: () => call(method, params),
    enabled: options.enabled ?? true,
    ...(typeof fresh === 'string' ? {} : { refetchInterval: fresh.everyMs }),
  });
}

/** Hook for a cached RPC query. */
export function useRpc<M extends MethodName>(
  method: M,
  params: ParamsInput<M>,
  options?: ReadOptions,
): UseQueryResult<Result<M>, RpcFailure> {
  return useQuery(readOf(method, params, options));
}

/** The refreshes in progress, and whether each was asked for again meanwhile. */
const running = new Map<string, boolean>();

/**
 * Refetches the per-block queries, the per-step queries, or all queries. A refresh in progress finishes first: were it
 * restarted, a page would never update while blocks come faster than answers.
 */
export function refresh(what: 'block' | 'step' | 'all'): void {
  const isRunning = running.has(what);
  running.set(what, isRunning);
  if (isRunning) return;

  // Asking again for what a light node does not keep would make its note flicker.
  const predicate = ({ state }: Query) => (state.error as RpcFailure | null)?.code !== 'LIGHT_DISABLED';
  void queryClient.invalidateQueries(what === 'all' ? {} : { queryKey: [what], predicate }).finally(() => {
    const isDue = running.get(what);
    running.delete(what);
    if (isDue) refresh(what);
  });
}

/** Reads everything again with the present token, and drops what only an earlier token could read. */
export async function refreshAccess(): Promise<void> {
  queryClient.removeQueries({ predicate: (query) => query.getObserversCount() === 0 });
  void queryClient.resetQueries({ type: 'inactive' });
  await queryClient.invalidateQueries();

  await queryClient.resetQueries({
    predicate: ({ state }) =>
      state.data !== undefined && (state.error as RpcFailure | null)?.code === 'RPC_UNAUTHORISED',
  });
}
