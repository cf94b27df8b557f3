/** Tells whether a node's settings let its agent negotiate, and with the default strategy. */
import type { NodeConfig } from './node-config.ts';

export function nameStrategy({ household }: Pick<NodeConfig, 'household'>): 'default' | 'custom' | 'off' {
  if (household === null || household.trading === false || household.negotiation === 'off') return 'off';
  return household.negotiation === 'concession' && !household.strategyFile ? 'default' : 'custom';
}
