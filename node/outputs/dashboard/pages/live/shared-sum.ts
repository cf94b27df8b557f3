/** Shows how shared energy is derived from trades and netting. */
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { messages } from '../../messages.ts';

type Energies = Pick<Result<'community_getKpis'>, 'energy' | 'outcome'>;

/** An equation in whole watt-hours, so that it holds as printed. `kpis` must cover settled steps only. */
export function sharedSum({ energy, outcome }: Energies): string | null {
  if (outcome.members === 0) return null;
  const kwh = (wh: number): string => `${(wh / 1000).toFixed(3)} kWh`;
  const tradedWh = energy.p2pWh + energy.auctionWh;
  const excessWh = tradedWh + outcome.nettedWh - outcome.sharedWh;
  const { sharedSum: sum, unconfirmed, throughGrid } = messages.live;
  const rest = excessWh === 0 ? '' : (excessWh > 0 ? unconfirmed : throughGrid)(kwh(Math.abs(excessWh)));
  return `${sum(kwh(outcome.sharedWh), kwh(tradedWh), kwh(outcome.nettedWh))}${rest}.`;
}
