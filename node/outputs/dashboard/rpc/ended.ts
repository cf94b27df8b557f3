import { useQuery } from '@tanstack/react-query';
import { call } from './client.ts';
import { findLastTradedStep } from './last-traded.ts';
import { useRpc } from './queries.ts';

/** How the testnet ended; undefined unless the node is that of `testnet open`. */
export const useEnding = () => useRpc('chain_getInfo', {}).data?.ended;

/** The step on which a finished run's pages open; undefined on a running chain, and until the node has answered. */
export function useOpeningStep(): number | undefined {
  const steps = useEnding()?.run?.steps;
  return useQuery({
    queryKey: ['opening step', steps],
    queryFn: () => findLastTradedStep(steps!, (params) => call('market_listTrades', params)),
    enabled: steps !== undefined,
  }).data;
}
