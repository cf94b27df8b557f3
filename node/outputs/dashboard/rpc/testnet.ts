/** The testnet that the node belongs to. All parts of a page share one query, because it makes the node ask every other. */
import { type UseQueryResult, useQuery } from '@tanstack/react-query';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import type { RpcFailure } from './client.ts';
import { readOf } from './queries.ts';

export type Testnet = Result<'lab_getNodes'>;

/** `live` is for the pictures of the network, `background` for the banner. */
const POLL_MS = { live: 2000, background: 4000 };
/** Larger testnets are asked less often, in proportion. */
const MAX_NODES_AT_FULL_PACE = 30;

export const isOutsideTestnet = (error: RpcFailure | null): boolean => error?.code === 'LAB_DISABLED';

export function useTestnet(pace: keyof typeof POLL_MS = 'background'): UseQueryResult<Testnet, RpcFailure> {
  return useQuery({
    ...readOf('lab_getNodes', {}, { fresh: 'never' }),
    // Asking again would clear the error until the same answer arrives.
    enabled: ({ state }) => !isOutsideTestnet(state.error),
    refetchInterval: ({ state }) =>
      POLL_MS[pace] * Math.max(1, (state.data?.nodes.length ?? 0) / MAX_NODES_AT_FULL_PACE),
  });
}
