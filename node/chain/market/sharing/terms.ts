/** The terms and prices of shared energy. */
import { DEFAULT_SHARING } from '../../protocol/presets/seed-policy.ts';
import type { Genesis, SharingTerms, Tariff } from '../../protocol/types.ts';
import { BPS_ONE, scalePriceUp } from '../../protocol/units.ts';
import { type AggregatorPrices, isInverted } from '../tariff.ts';

/** A tariff without terms has the defaults, and keeps the genesis grant as the fund's reserve. */
export function sharingTerms(genesis: Pick<Genesis, 'grantNanoEur'>, tariff: Tariff): SharingTerms {
  return tariff.sharing ?? { ...DEFAULT_SHARING, fundReserveNanoEur: genesis.grantNanoEur };
}

export interface PoolPrices {
  /** Price for both sales to and purchases from the pool. */
  readonly poolMicroEurPerKwh: number;
  /** Consumer's surcharge on all energy from members; at most the aggregator's spread. */
  readonly chargesMicroEurPerKwh: number;
}

export function computePoolPrices(tariff: Tariff, prices: AggregatorPrices): PoolPrices {
  const { buyMicroEurPerKwh: buy, sellMicroEurPerKwh: sell } = prices;
  // Nothing is netted. On energy that a grid operator allocates anyway, the producer is owed its feed-in price.
  if (isInverted(prices)) return { poolMicroEurPerKwh: sell, chargesMicroEurPerKwh: 0 };

  const { networkMicroEurPerKwh, leviesMicroEurPerKwh, vatBps } = tariff.sharing ?? DEFAULT_SHARING;
  const gross = scalePriceUp(networkMicroEurPerKwh + leviesMicroEurPerKwh, BPS_ONE + vatBps);
  const charges = Math.min(gross, buy - sell);
  return { poolMicroEurPerKwh: Math.floor((buy - charges + sell) / 2), chargesMicroEurPerKwh: charges };
}
