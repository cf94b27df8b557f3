/** Splits the aggregator's price into its components for statements. */
import { followsWholesale, retailMicroEurPerKwh, stepPrices } from '../market/tariff.ts';
import type { Genesis, Policy, Tariff } from '../protocol/types.ts';
import { BPS_ONE, valueNanoEur } from '../protocol/units.ts';

/** Parts of an amount under a tariff with bands. */
export const TARIFF_PARTS = [
  'energyNanoEur',
  'networkNanoEur',
  'leviesNanoEur',
  'vatNanoEur',
  'roundingNanoEur',
  'surchargeNanoEur',
] as const;

/** Parts of a payment in nanoEUR; they sum to it exactly. */
export interface TariffParts {
  energyNanoEur: bigint;
  networkNanoEur: bigint;
  leviesNanoEur: bigint;
  /** Rounded down. The price is rounded up per kWh, and the remainder is reported as rounding. */
  vatNanoEur: bigint;
  roundingNanoEur: bigint;
  surchargeNanoEur: bigint;
}

interface Delivery {
  step: number;
  energyWh: number;
  priceMicroEurPerKwh: number;
}

/** The first policy's tariff, if it adds the wholesale price to its bands. */
function indexedTariff([first]: readonly Policy[]): Tariff | null {
  return first !== undefined && first.tariff.bands.length > 0 && followsWholesale(first.tariff)
    ? first.tariff
    : null;
}

/** Adding VAT and rounding up maps different prices to different prices, so it can be undone. */
function extractEnergyPrice(tariff: Tariff, priceMicroEurPerKwh: number): number {
  const net = Math.floor((priceMicroEurPerKwh * BPS_ONE) / (BPS_ONE + tariff.vatBps));
  return net - tariff.networkMicroEurPerKwh - tariff.leviesMicroEurPerKwh;
}

/** Finds the tariff and band with this gross price, newest policy first: a catch-up may use an older step's price. */
function findBand(
  genesis: Genesis,
  policies: readonly Policy[],
  { step, priceMicroEurPerKwh: price }: Delivery,
): { tariff: Tariff; energyMicroEurPerKwh: number } | null {
  const indexed = indexedTariff(policies);
  if (indexed !== null) {
    const energyMicroEurPerKwh = extractEnergyPrice(indexed, price);
    if (retailMicroEurPerKwh(indexed, energyMicroEurPerKwh) === price)
      return { tariff: indexed, energyMicroEurPerKwh };
  }

  const banded = policies.filter(({ tariff }) => tariff.bands.length > 0);
  const ofStep = banded.find(
    (policy) => stepPrices(genesis, policy, { step, wholesaleMicroEurPerKwh: 0 }).buyMicroEurPerKwh === price,
  );

  for (const { tariff } of ofStep === undefined ? banded : [ofStep]) {
    const band = tariff.bands.find(
      ({ energyMicroEurPerKwh }) => retailMicroEurPerKwh(tariff, energyMicroEurPerKwh) === price,
    );
    if (band !== undefined) return { tariff, energyMicroEurPerKwh: band.energyMicroEurPerKwh };
  }

  return null;
}

/**
 * Components of a retail purchase and its penalty surcharge, all positive; null if the price matches no band
 * of any policy so far.
 */
export function splitRetailPrice(
  genesis: Genesis,
  policies: readonly Policy[],
  delivery: Delivery & { surchargeNanoEur: bigint },
): TariffParts | null {
  const found = findBand(genesis, policies, delivery);
  return found && splitPayment(found.tariff, found.energyMicroEurPerKwh, delivery);
}

/** A refund has the mean price of its estimates, which may be that of no band. The first policy's tariff then splits it. */
export function splitRefund(
  genesis: Genesis,
  policies: readonly Policy[],
  refund: Delivery,
): TariffParts | null {
  const delivery = { surchargeNanoEur: 0n, ...refund };
  const tariff = policies[0]?.tariff;
  const parts = splitRetailPrice(genesis, policies, delivery);
  if (parts !== null || !tariff?.bands.length) return parts;

  return splitPayment(tariff, extractEnergyPrice(tariff, refund.priceMicroEurPerKwh), delivery);
}

function splitPayment(
  tariff: Tariff,
  energyMicroEurPerKwh: number,
  delivery: Delivery & { surchargeNanoEur: bigint },
): TariffParts {
  const { energyWh, surchargeNanoEur } = delivery;
  const energyNanoEur = valueNanoEur(energyWh, energyMicroEurPerKwh);
  const networkNanoEur = valueNanoEur(energyWh, tariff.networkMicroEurPerKwh);
  const leviesNanoEur = valueNanoEur(energyWh, tariff.leviesMicroEurPerKwh);

  const net = energyNanoEur + networkNanoEur + leviesNanoEur;
  const vatNanoEur = (net * BigInt(tariff.vatBps)) / BigInt(BPS_ONE);
  const roundingNanoEur = valueNanoEur(energyWh, delivery.priceMicroEurPerKwh) - net - vatNanoEur;
  return { energyNanoEur, networkNanoEur, leviesNanoEur, vatNanoEur, roundingNanoEur, surchargeNanoEur };
}

/** A feed-in payment has only an energy component; null if no banded tariff so far has this feed-in price. */
export function splitFeedIn(policies: readonly Policy[], delivery: Delivery): TariffParts | null {
  const { energyWh, priceMicroEurPerKwh: price } = delivery;
  const isFeedIn = policies.some(
    ({ tariff }) =>
      tariff.bands.length > 0 &&
      tariff.feedInMicroEurPerKwh - (tariff.local?.feedInFeeMicroEurPerKwh ?? 0) === price,
  );
  if (!isFeedIn && indexedTariff(policies) === null) return null;

  return {
    energyNanoEur: valueNanoEur(energyWh, price),
    networkNanoEur: 0n,
    leviesNanoEur: 0n,
    vatNanoEur: 0n,
    roundingNanoEur: 0n,
    surchargeNanoEur: 0n,
  };
}
