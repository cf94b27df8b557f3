/** Each member's load and PV, without cars and water heaters. Synthetic homes are simulated once for all variants. */

import { type HomeModel, isFullyMeasured } from '../../../home/household/model.ts';
import { PLAN_SEED } from '../../../inputs/community/climate/reference-year.ts';
import type { MemberSection } from '../../../inputs/community/file/member-schema.ts';
import { basePresetOf, type LoadedCommunity } from '../../../inputs/community/file/plan.ts';

/** Wh by step. */
export interface MemberEnergy {
  readonly loadWh: ArrayLike<number>;
  readonly pvWh: ArrayLike<number>;
}

/** The parts of an entry on which its load and PV depend. */
const keyOf = ({ name, load, pv, home, location, waterHeater, ...entry }: MemberSection): string =>
  JSON.stringify([name, load, pv, home, location, waterHeater !== undefined, entry.import, entry.export]);

/** A home whose load is known needs only its PV simulated. */
const withLoad = (model: HomeModel, loadWh: ArrayLike<number> | undefined): HomeModel =>
  loadWh && !model.series!.loadWh
    ? { ...model, series: { ...model.series!, loadWh: Array.from(loadWh) } }
    : model;

/** Returns the series of `members`, in their order. */
async function simulate(
  community: LoadedCommunity,
  members: readonly number[],
  signal: AbortSignal,
): Promise<MemberEnergy[]> {
  const { drawStudyCommunity } = await import('../market/community.ts');
  const { steps } = community.plan;
  const choice = {
    preset: basePresetOf(community.plan),
    config: null,
    seed: `${PLAN_SEED}`,
    steps,
    community,
  };
  const { exogenous } = await drawStudyCommunity(choice, signal, (options) => ({
    ...options,
    pastSteps: 0,
    genesis: { ...options.genesis, members: members.map((m) => options.genesis.members[m]!) },
    householdSeeds: members.map((m) => options.householdSeeds[m]!),
    models: members.map((m) => options.models[m]!),
  }));
  return members.map((_, i) => ({
    loadWh: exogenous.loadWh.subarray(i * steps, (i + 1) * steps),
    pvWh: exogenous.pvWh.subarray(i * steps, (i + 1) * steps),
  }));
}

/** The series are those of `simulate run` with its default seed. */
export function createEnergySource(
  signal: AbortSignal,
): (community: LoadedCommunity) => Promise<MemberEnergy[]> {
  const simulated = new Map<string, MemberEnergy>();
  const loads = new Map<string, MemberEnergy['loadWh']>();

  return async (community) => {
    const { models, plan } = community;
    const { members } = plan.file;
    const identify = (member: MemberSection) => `${community.habits.get(member.name)} ${keyOf(member)}`;
    const keys = members.map(identify);
    const loadKeys = members.map(({ pv, ...member }) => `${pv?.file} ${identify(member)}`);

    const missing = [...members.keys()].filter(
      (m) => !isFullyMeasured(models[m]!) && !simulated.has(keys[m]!),
    );
    if (missing.length > 0) {
      const known = models.map((model, m) =>
        missing.includes(m) ? withLoad(model, loads.get(loadKeys[m]!)) : model,
      );
      const energy = await simulate({ ...community, models: known }, missing, signal);
      for (const [i, m] of missing.entries()) {
        simulated.set(keys[m]!, energy[i]!);
        loads.set(loadKeys[m]!, energy[i]!.loadWh);
      }
    }

    return models.map((model, m) =>
      isFullyMeasured(model) ? (model.series as MemberEnergy) : simulated.get(keys[m]!)!,
    );
  };
}
