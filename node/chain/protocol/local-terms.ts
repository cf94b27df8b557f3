/** The currency, calendar and wholesale index of a tariff; from version 6 (docs/protocol.md, sections 6 and 9.8). */
import {
  BooleanType,
  ByteListType,
  ByteVectorType,
  ContainerType,
  ListBasicType,
  ListCompositeType,
  type ValueOf,
} from '@chainsafe/ssz';
import { extensible } from './extensible.ts';
import { Int32, Uint16, Uint32, Uint53 } from './ssz-basic.ts';

/** Local time minus UTC, from a UTC instant on. */
const UtcOffset = new ContainerType({ fromMs: Uint53, offsetMinutes: Int32 }, { typeName: 'UtcOffset' });

const LocalCalendar = new ContainerType(
  {
    /** IANA name in ASCII. No rule looks it up. */
    timeZone: new ByteListType(64),
    /** In ascending order. The first also applies before its instant, and the last applies indefinitely. */
    offsets: new ListCompositeType(UtcOffset, 128),
    /** Local days since 1970-01-01, ascending; priced as Sundays. */
    holidays: new ListBasicType(Uint32, 1024),
    /** The first local day that the two lists do not cover. Only used for warnings. */
    untilDay: Uint32,
  },
  { typeName: 'LocalCalendar' },
);

/** From version 7. With these terms the feed-in price may also exceed the purchase price. */
const PricingTerms = new ContainerType(
  {
    /** Roughly the currency's units per EUR, 1 to 1000. Multiplies the limits on prices and amounts. */
    currencyScale: Uint16,
    /** The feed-in price is 0 while the reference price is negative. */
    suspendsFeedIn: new BooleanType(),
  },
  { typeName: 'PricingTerms' },
);

export const LocalTerms = extensible(
  {
    /** ISO 4217 code in ASCII: the unit of every amount that has `Eur` in its name. */
    currency: new ByteVectorType(3),
    calendar: LocalCalendar,
    /** Shares of the reference price that are added to a band's energy price and to the feed-in price. */
    buyIndexBps: Uint32,
    feedInIndexBps: Uint32,
    /** Subtracted from the feed-in price. */
    feedInFeeMicroEurPerKwh: Uint32,
  },
  { pricing: PricingTerms },
  { typeName: 'LocalTerms' },
);

export type LocalCalendar = ValueOf<typeof LocalCalendar>;
export type LocalTerms = ValueOf<typeof LocalTerms>;
