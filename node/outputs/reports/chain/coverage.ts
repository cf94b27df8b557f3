/** What a testnet's report leaves out, and who joined or left. */

import { listNames } from '../../../platform/util/list-names.ts';
import { countText } from '../../../platform/util/text.ts';
import { kwhText } from '../format.ts';
import type { ChainData, MemberChange } from './collect.ts';

export interface Coverage {
  /** The number of final steps after those of the report. */
  laterSteps: number;
  /** The peer ids of connected nodes that the testnet did not start. */
  guests: string[];
  /** Members without a node of the testnet. Their bills are checked, but not their meters and agents. */
  uncheckedMembers: string[];
  /** Members whose load and solar output are unknown in some step. */
  unknownHomes: string[];
  /** The totals of the other homes. */
  known: { homes: number; loadWh: number; pvWh: number };
  memberChanges: (MemberChange | { member: string; kind: 'expelled'; step: number })[];
  /** By member id: the name of its node. */
  names: Record<string, string>;
}

interface Covered {
  steps: number;
  coverage?: Coverage | undefined;
}

/** Adds the expulsions that took effect within the steps. The checks and the policy estimate treat them as sanctions. */
export function listChanges(
  { memberChanges = [], sanctions = [], prosumers }: ChainData,
  steps: number,
): Coverage['memberChanges'] {
  // An appeal may have postponed a decreed expulsion.
  const expelled = new Set(prosumers.flatMap(({ id, status }) => (status === 'expelled' ? id : [])));
  const expulsions = sanctions
    .filter(({ member, kind, fromStep }) => kind === 'expulsion' && fromStep < steps && expelled.has(member))
    .map(({ member, fromStep }) => ({ member, kind: 'expelled' as const, step: fromStep }));

  return [...memberChanges, ...expulsions].sort((a, b) => a.step - b.step);
}

export function describeMemberChanges({ coverage }: Covered): string[] {
  if (!coverage?.memberChanges.length) return [];

  const changes = coverage.memberChanges.map(
    ({ member, kind, step }) =>
      `${coverage.names[member] ?? member} ${kind === 'expelled' ? 'was expelled' : kind} at step ${step}`,
  );
  return [`${listNames(changes)}.`];
}

/** One entry for each kind of omission, to follow "Left out". */
export function describeOmissions({ steps, coverage }: Covered): string[] {
  if (coverage === undefined) return [];

  const { laterSteps, guests, uncheckedMembers, unknownHomes, known, names } = coverage;
  const list = (members: string[]): string => listNames(members.map((member) => names[member] ?? member));
  const later =
    laterSteps === 1 ? `Step ${steps}, which is` : `Steps ${steps} to ${steps + laterSteps - 1}, which are`;
  const [used, made] = [known.loadWh, known.pvWh].map((wh) => kwhText(wh, { decimals: 1 }));
  const others =
    known.homes === 0
      ? ''
      : `\nThe other ${countText(known.homes, 'home')} used ${used} kWh and made ${made}.`;

  return [
    laterSteps > 0 && `${later} final too. For all steps, add --all.`,
    ...guests.map((peerId) => `Guest node ${peerId}.`),
    uncheckedMembers.length > 0 && `Meter and agent of ${list(uncheckedMembers)}; bills are checked.`,
    unknownHomes.length > 0 &&
      `Use and solar output of ${list(unknownHomes)}; savings are as metered.${others}`,
  ].filter((line) => line !== false);
}
