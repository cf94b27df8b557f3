/** Types of the default exports of plug-in files. */

import type { AuctionTerms, Fill } from '../chain/market/clearing/auction.ts';
import type { Book } from '../chain/market/clearing/interface.ts';
import type { NegotiationStrategy as NamedStrategy } from '../home/agent/negotiation/interface.ts';

/** A file for `--strategy`: docs/guides/strategies.md. */
export type NegotiationStrategy = Omit<NamedStrategy, 'name'> & { readonly name?: string };

/** A file for `simulate compare --rule`. It must be deterministic and leave its arguments unchanged. */
export type ClearingRule = (book: Readonly<Book>, terms: Readonly<AuctionTerms>) => { fills: Fill[] };
