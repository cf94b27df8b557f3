/** The models of a manifest's homes: from its community file, or the devices of its preset. */
import type { HomeModel } from '../../home/household/model.ts';
import { deriveSeed } from '../../platform/util/rng.ts';
import type { LoadedCommunity } from './file/plan.ts';
import { isFounder, type Manifest, type ManifestNode, nodeName } from './manifest.ts';

/** Undefined for a purely synthetic home. A home with the user's own meter has no simulated devices. */
export function nodeModel(
  { member, flexible, dailyLoadW, meter }: ManifestNode,
  community?: LoadedCommunity | null,
): HomeModel | undefined {
  if (dailyLoadW && !meter) return { dailyLoadW };
  if (!community) return flexible && !meter ? { flexible } : undefined;
  const model = (member === null ? undefined : community.models[member]) ?? community.site;
  return { ...model, scheme: community.plan.file.tariff.incentive, ...(meter && { flexible: undefined }) };
}

/** Whether a testnet's node has a simulated home that begins after a warm-up. */
export const startsWarm = ({ warmUpDays = 0 }: Manifest, node: ManifestNode): boolean =>
  warmUpDays > 0 && isFounder(node) && node.meter === undefined;

/** By member number. */
export function homeModels({ nodes }: Manifest, community?: LoadedCommunity | null): readonly HomeModel[] {
  return community?.models ?? nodes.flatMap((node) => (node.member === null ? [] : (nodeModel(node) ?? {})));
}

/** The seed of a home's habits and of its agent. In a variant, today's members keep theirs. */
export function householdSeed(seed: bigint, node: ManifestNode, community?: LoadedCommunity | null): bigint {
  const name = node.member === null ? undefined : community?.plan.file.members[node.member]?.name;
  const habits = name === undefined ? undefined : community?.habits.get(name);
  if (habits !== undefined) return deriveSeed(seed, habits);

  const todayNames = community?.todayNames;
  if (name === undefined || todayNames === undefined) return deriveSeed(seed, `household ${node.name}`);
  const index = todayNames.indexOf(name);
  return deriveSeed(seed, index < 0 ? `newcomer ${name}` : `household ${nodeName(index, todayNames.length)}`);
}
