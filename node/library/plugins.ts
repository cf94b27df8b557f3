/** Types of the default exports of plug-in files. */

import type { AuctionTerms, Fill } from '../chain/market/clearing/auction.ts';
import type { Book } from '../chain/market/clearing/interface.ts';
import type { NegotiationStrategy as NamedStrategy } from '../home/agent/negotiation/interface.ts';

/**
 * A file for `--strategy`: docs/guides/strategies.md.
 *
 * @group Plug-ins
 * @example
 * ```js
 * // Offers each partner the price that it asks for, and does not haggle.
 * export default {
 *   name: 'take-it-or-leave-it',
 *   choosePartners: (view, partners) => partners.map(({ account }) => ({ account, reason: 'available' })),
 *   firstOffer: (view, partner) => ({
 *     energyWh: Math.min(view.freeWh, partner.maxWh),
 *     priceMicroEurPerKwh: partner.reservationMicroEurPerKwh,
 *     reason: 'fixed price',
 *   }),
 *   respond: () => ({ action: 'reject', reason: 'fixed price' }),
 * };
 * ```
 */
export type NegotiationStrategy = Omit<NamedStrategy, 'name'> & { readonly name?: string };

/**
 * A file for `simulate compare --rule`. It must be deterministic and leave its arguments unchanged.
 *
 * @group Plug-ins
 * @example
 * ```js
 * // Fills the first bid and ask of one neighbourhood whose limits meet, at the seller's limit.
 * export default function firstPair({ count, side, zone, energyWh, limitMicroEurPerKwh: limit }) {
 *   const rows = [...Array(count).keys()];
 *   for (const buyer of rows.filter((row) => side[row] === 0)) {
 *     const seller = rows.find((row) => side[row] === 1 && zone[row] === zone[buyer] && limit[row] <= limit[buyer]);
 *     if (seller === undefined) continue;
 *
 *     const fill = {
 *       sellerIndex: seller,
 *       buyerIndex: buyer,
 *       energyWh: Math.min(energyWh[seller], energyWh[buyer]),
 *       sellerPriceMicroEurPerKwh: limit[seller],
 *       buyerPriceMicroEurPerKwh: limit[seller],
 *       networkFeeMicroEurPerKwh: 0,
 *     };
 *     return { fills: [fill] };
 *   }
 *   return { fills: [] };
 * }
 * ```
 */
export type ClearingRule = (book: Readonly<Book>, terms: Readonly<AuctionTerms>) => { fills: Fill[] };
