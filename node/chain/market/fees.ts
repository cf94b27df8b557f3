/** Network fees per kWh for trades across neighbourhoods, under the tree tariff of legs to a hub. */
import type { Policy } from '../protocol/types.ts';
import { BPS_ONE } from '../protocol/units.ts';

/**
 * Fee per kWh of a zone's leg to the hub: its fixed fee plus half of the policy's share of a price, rounded down. A
 * price below zero has no share.
 */
export function legFeeMicroEurPerKwh(policy: Policy, zone: number, priceMicroEurPerKwh: number): number {
  const share = Math.floor((Math.max(0, priceMicroEurPerKwh) * policy.networkFeeBps) / (2 * BPS_ONE));
  return share + (policy.zoneFeeMicroEurPerKwh[zone] ?? 0);
}

/** The legs of all zones at a reference price. */
export function computeLegFees(policy: Policy, zones: number, referenceMicroEurPerKwh: number): number[] {
  return Array.from({ length: zones }, (_, zone) =>
    legFeeMicroEurPerKwh(policy, zone, referenceMicroEurPerKwh),
  );
}

/** Fee of a contract: both legs at the contract's own price; inside one zone there is none. */
export function contractFeeMicroEurPerKwh(
  policy: Policy,
  zones: { seller: number; buyer: number },
  priceMicroEurPerKwh: number,
): number {
  if (zones.seller === zones.buyer) return 0;

  return (
    legFeeMicroEurPerKwh(policy, zones.seller, priceMicroEurPerKwh) +
    legFeeMicroEurPerKwh(policy, zones.buyer, priceMicroEurPerKwh)
  );
}
