import { useRpc } from './queries.ts';

/** How the testnet ended; undefined unless the node is that of `testnet open`. */
export const useEnding = () => useRpc('chain_getInfo', {}).data?.ended;
