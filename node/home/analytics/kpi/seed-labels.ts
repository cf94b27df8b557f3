/** The Prosumers project calls its matching of members "P2P"; on the chain, those trades are auction fills. */
import { findFigure } from '../../../chain/accounting/figures.ts';
import type { TradeKind } from '../../../chain/protocol/receipts.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { KpiTable } from './kpi-table.ts';

const SEED_FIGURE_NAMES = new Map([
  ['boughtContractWh', 'trades between homes'],
  ['p2pShare', 'share bought from other homes'],
]);

/** `name` is that of a preset, or of a chain made from it. */
export function usesSeedLabels(name: string | Uint8Array): boolean {
  return (typeof name === 'string' ? name : String.fromCharCode(...name)).startsWith('polito-2025');
}

export function labelTradeKind(name: string, kind: TradeKind): TradeKind {
  return kind === 'AUCTION' && usesSeedLabels(name) ? 'P2P' : kind;
}

/** A figure's name, or its key if it is unknown. Under that project's rules, nothing is negotiated. */
export function labelFigure(key: string, hasSeedLabels = false): string {
  const seedName = hasSeedLabels ? SEED_FIGURE_NAMES.get(key) : undefined;
  return seedName ?? findFigure(key)?.name ?? key;
}

/** Counts auction fills as P2P under that project's rules, which have no netting. */
export function labelKpis({ name }: Genesis, kpis: KpiTable): KpiTable {
  if (!usesSeedLabels(name)) return kpis;

  const boughtContractWh = BigInt(kpis.boughtContractWh!) + BigInt(kpis.boughtAuctionWh!);
  return { ...kpis, boughtContractWh, boughtAuctionWh: 0n, p2pShare: kpis.localShare };
}
