/** A run's chain goes on for a few empty steps, so the pages of `testnet open` begin at the last step with a trade. */
import { useRpc } from './queries.ts';

/** Undefined unless the node shows a stopped testnet. */
export function useLastStepOfRun(): number | undefined {
  const health = useRpc('node_health', {}, { fresh: 'never' }).data;
  const hasEnded = health?.notices?.some(({ code }) => code === 'TESTNET_ENDED') === true;
  const trades = useRpc('market_listTrades', { limit: 1 }, { fresh: 'never', enabled: hasEnded }).data;

  return hasEnded ? trades?.items[0]?.step : undefined;
}
