/** Local terms for random policies, at and beyond the limits of their ranges. */
import { type Genesis, Policy } from '../../../../chain/protocol/types.ts';
import { createRng } from '../../../../platform/util/rng.ts';
import { withRandomLocalTerms } from '../../engine/local-terms.ts';
import { chance, pick } from './genesis.ts';

const EDGES = [
  { buyIndexBps: 1_000_000, feedInIndexBps: 1_000_000 },
  { buyIndexBps: 1_000_001 },
  { feedInIndexBps: 1_000_001 },
  { feedInFeeMicroEurPerKwh: 10_000_001 },
  { currency: Uint8Array.of(69, 85, 114) },
];

const INVALID_CALENDARS = [
  { offsets: [] },
  { offsets: [{ fromMs: 0, offsetMinutes: 1441 }] },
  { holidays: [7, 7] },
  { holidays: [7], untilDay: 7 },
  { timeZone: new Uint8Array() },
];

/** Seeded by the policy, so the caller's random stream is unaffected. */
export function withLocalTerms({ params }: Genesis, plain: Policy, edgePercent = 0): Policy {
  const rng = createRng(BigInt(`0x${Policy.hashTreeRoot(plain).toHex()}`));
  const policy = withRandomLocalTerms(rng, plain, params.calendarStartMs);
  const { local } = policy.tariff;
  if (local === undefined || policy === plain || !chance(rng, edgePercent)) return policy;
  if (chance(rng, 50)) Object.assign(local, pick(rng, EDGES));
  else Object.assign(local.calendar, pick(rng, INVALID_CALENDARS));
  return policy;
}
