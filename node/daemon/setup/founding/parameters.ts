/** Chain parameters of a founded community (docs/adr/0034-founding-from-signed-requests.md). */

import { fitsStep } from '../../../chain/market/limits.ts';
import type { Preset } from '../../../chain/protocol/presets/interface.ts';
import { NO_TARIFF } from '../../../chain/protocol/presets/seed-policy.ts';
import type { Params } from '../../../chain/protocol/types.ts';
import { requirePreset } from '../../../inputs/community/configured.ts';
import { CommunityFile } from '../../../inputs/community/file/schema.ts';
import { termsOf } from '../../../inputs/community/file/terms.ts';
import { quotasFor } from '../../../inputs/community/params.ts';
import { type FoundingRequest, memberNames, type Plan } from './documents.ts';

/** Leaves room for two unpaid winter months of a home with a heat pump. */
export const CREDIT_LIMIT_NANO_EUR = 1000n * 1_000_000_000n;

const CONSENSUS = {
  spacingMs: 30_000,
  authorSpacing: 1,
  finalityDepth: 12,
  confirmationDepth: 6,
  // Hashes per second. Enough to keep ten miners above the minimum difficulty, even with two-second blocks.
  hashUnit: 1500,
} satisfies Partial<Params>;

const OPEN_ORDERS = { sealedOrders: false, revealWindowMs: 0, depositNanoEur: 0n } satisfies Partial<Params>;

/** A window of 12 block spacings stays empty with probability e^-12. */
export function rehearsalWindows(pace: { stepMs: number; spacingMs: number }, sealedOrders: boolean) {
  const windowMs = Math.max(12 * pace.spacingMs, pace.stepMs);
  const revealWindowMs = sealedOrders ? windowMs : 0;
  return { orderWindowMs: windowMs + revealWindowMs, readingWindowMs: windowMs, revealWindowMs };
}

/** The pilot's market windows, without its tariff and grant. */
export function basePreset(protocol?: number): Preset {
  const pilot = requirePreset('pilot-15min', protocol);
  return { ...pilot, policy: { ...pilot.policy, tariff: NO_TARIFF }, grantNanoEur: 0n };
}

/** Leaves room to replace a tenth of the homes every year for twenty years. Empty if the default quotas do. */
export function planMemberRoom(members: number): Pick<Plan, 'memberRoom'> {
  const memberRoom = 3 * members;
  return fitsStep(basePreset().params, memberRoom) ? {} : { memberRoom };
}

/** The rules that follow from the founders' common terms and the builder's plan. */
export function foundedPreset(requests: readonly FoundingRequest[], plan: Plan): Preset {
  const file = CommunityFile.parse({
    ...requests[0]!.terms,
    members: memberNames(requests, plan),
  });
  const preset = termsOf(file, basePreset(plan.protocol ?? 6), plan.calendarStartMs);

  const { rehearsal, sealedOrders } = plan;
  const timing =
    rehearsal === null
      ? { firstStepDelayMs: plan.calendarStartMs - plan.timeMs }
      : { ...rehearsal, ...rehearsalWindows(rehearsal, sealedOrders) };
  const quotas = plan.memberRoom === undefined ? {} : quotasFor(preset.params, plan.memberRoom);

  return {
    ...preset,
    params: { ...preset.params, ...quotas, ...CONSENSUS, ...(sealedOrders ? {} : OPEN_ORDERS), ...timing },
  };
}
