/** Evaluates added PV and battery capacity in every combination of sizes. */

import { nameKey } from '../../../inputs/community/file/fields.ts';
import type { MemberSection } from '../../../inputs/community/file/member-schema.ts';
import type { CommunityFile } from '../../../inputs/community/file/schema.ts';
import type { Variant } from '../../../inputs/community/file/variant-schema.ts';
import { listOf } from '../../../inputs/tables/table.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { type Alternatives, type Assumptions, compare } from './compare.ts';
import type { Evaluation } from './evaluate.ts';
import { annuityFactor, cents, paybackYears } from './finance.ts';
import { byCase, selfSufficiencyOf } from './summary.ts';
import type { SweepRequest } from './sweep-option.ts';
import type { PlanSweep, SweepPoint } from './types.ts';

/** The member behind whose meter the sizes are added, if any. Throws USAGE. */
export function sweepHost({ members }: CommunityFile, { member }: SweepRequest): MemberSection | null {
  if (member === null) return null;
  const host = members.find(({ name }) => nameKey(name) === nameKey(member));
  if (host !== undefined) return host;
  const names = listOf(members.map(({ name }) => name));
  throw usageError(`invalid sweep: no member is named "${member}"`, `use one of: ${names}`);
}

/** An added battery's power in kW is half its capacity in kWh. */
function describeSize(
  file: CommunityFile,
  request: SweepRequest,
  pvKwp: number,
  batteryKwh: number,
): Variant {
  const { kwhPerKwp, pvCostPerKwp, batteryCostPerKwh } = request;
  const host = sweepHost(file, request);
  const { kwh = 0, kw = kwh / 2 } = host?.battery ?? {};
  const assets = {
    ...(pvKwp > 0 && { pv: { addKwp: pvKwp, ...(kwhPerKwp !== null && { kwhPerKwp }) } }),
    ...(batteryKwh > 0 && { battery: { kwh: kwh + batteryKwh, kw: kw + batteryKwh / 2 } }),
  };

  const batteryCost = batteryKwh * (batteryCostPerKwh ?? 0);
  const investment = cents(pvKwp * (pvCostPerKwp ?? 0) + batteryCost);
  const batteryShare = investment === 0 ? 0 : batteryCost / investment;
  const terms = {
    name: [pvKwp > 0 && `+${pvKwp} kWp`, batteryKwh > 0 && `+${batteryKwh} kWh`].filter(Boolean).join(', '),
    investment,
    runningCostPerYear: cents(pvKwp * request.pvUpkeepPerKwp + batteryKwh * request.batteryUpkeepPerKwh),
    lifetimeYears: Math.round(
      (1 - batteryShare) * request.pvLifetimeYears + batteryShare * request.batteryLifetimeYears,
    ),
  };
  if (host !== null) return { ...terms, changeMembers: [{ name: host.name, ...assets }] };

  let name = 'new plant';
  while (file.members.some((member) => [member.name, member.account].includes(name))) name += '+';
  return { ...terms, addMembers: [{ name, load: null, isNew: true, ...assets }] };
}

type Gains = Pick<SweepPoint, 'yearlyGain' | 'ownersYearlyGain'>;

/** The gain of the PV alone is counted over the PV lifetime, and the battery's additional gain over its own. */
function computeReturns(
  request: SweepRequest,
  discountPercent: number,
  investment: number,
  { gains, pvAlone }: { gains: Gains; pvAlone: Gains },
) {
  const hasCosts = (request.pvCostPerKwp ?? request.batteryCostPerKwh) !== null;
  const pvFactor = annuityFactor(discountPercent, request.pvLifetimeYears);
  const batteryFactor = annuityFactor(discountPercent, request.batteryLifetimeYears);

  const payback = (key: keyof Gains) => byCase((name) => paybackYears(investment, gains[key][name]));
  const value = (key: keyof Gains) =>
    byCase((name) => {
      const pvGain = pvAlone[key][name];
      return cents(pvGain * pvFactor + (gains[key][name] - pvGain) * batteryFactor - investment);
    });

  return {
    investment: hasCosts ? investment : null,
    paybackYears: hasCosts ? payback('yearlyGain') : null,
    netPresentValue: hasCosts ? value('yearlyGain') : null,
    ownersPaybackYears: hasCosts ? payback('ownersYearlyGain') : null,
    ownersNetPresentValue: hasCosts ? value('ownersYearlyGain') : null,
  };
}

/**
 * `evaluate` gets null for the point that adds nothing. `best` is the size above zero that is worth most to its owners
 * in the netted case; null without costs.
 */
export async function sweep(
  request: SweepRequest,
  today: Evaluation,
  assumptions: Assumptions,
  evaluate: (variant: Variant | null) => Promise<Alternatives | null>,
): Promise<{ result: PlanSweep; best: Alternatives | null }> {
  const { pvKwp: pvSizes, batteryKwh: batterySizes, ...terms } = request;
  const { file } = today.community.plan;
  const points: SweepPoint[] = [];
  let best: Alternatives | null = null;
  let bestValue = -Infinity;

  for (const pvKwp of pvSizes) {
    let pvAlone: Gains | undefined;
    for (const batteryKwh of batterySizes) {
      const size = await evaluate(
        pvKwp + batteryKwh === 0 ? null : describeSize(file, request, pvKwp, batteryKwh),
      );
      const comparison = size && compare(size, assumptions);
      const gains = {
        yearlyGain: byCase((name) => comparison?.[name].yearlyGain ?? 0),
        ownersYearlyGain: byCase((name) => comparison?.[name].ownersYearlyGain ?? 0),
      };
      pvAlone ??= gains;

      const returns = computeReturns(request, assumptions.discountPercent, comparison?.investment ?? 0, {
        gains,
        pvAlone,
      });
      const selfSufficiency = selfSufficiencyOf(size?.changed ?? today);
      points.push({ pvKwp, batteryKwh, ...gains, selfSufficiency, ...returns });

      const value = returns.ownersNetPresentValue?.netted ?? -Infinity;
      if (size && value > bestValue) [best, bestValue] = [size, value];
    }
  }
  return { result: { ...terms, points }, best };
}
