/** User-facing text of the dashboard, by page. */
import { billing } from './messages/billing.ts';
import { accounts, app, kinds, notYet, outcome, pages, phases, range } from './messages/common.ts';
import { ledger } from './messages/ledger.ts';
import { live } from './messages/live.ts';
import { map } from './messages/map.ts';
import { market } from './messages/market.ts';
import { member } from './messages/member.ts';
import { network } from './messages/network.ts';
import { prices } from './messages/prices.ts';
import { regulator } from './messages/regulator.ts';
import { unknown } from './messages/unknown.ts';

export const messages = {
  app,
  notYet,
  unknown,
  pages,
  billing,
  phases,
  range,
  kinds,
  accounts,
  outcome,
  live,
  market,
  ledger,
  network,
  map,
  member,
  regulator,
  prices,
} as const;
