/** Derives from the chain's members who should hear whose intents. It shares no code with the nodes' own choice. */
import { listChanges } from '../../node/outputs/reports/chain/coverage.ts';
import type { MarketEvidence } from './causes.ts';

interface Ring {
  /** The neighbourhood of each home that was a member while the step was negotiated. */
  readonly zones: ReadonlyMap<string, number>;
  /** The neighbourhood that another one reads; undefined while a change of members leaves that open. */
  findNext(zone: number): number | undefined;
}

function findSuccessor(zones: readonly number[], zone: number): number {
  const later = zones.filter((other) => other > zone);
  return Math.min(...(later.length > 0 ? later : zones));
}

export function buildRing({ genesis, data, steps }: MarketEvidence, step: number): Ring {
  const { orderWindowMs, stepMs, timeLockSteps } = genesis.params;
  const changes = listChanges(data, steps);
  const homes = data.prosumers.filter(({ connectionW }) => connectionW > 0);

  // A change is dated by the step that clears next. Later steps are open then, and nodes take a moment to follow it.
  const unsettledSteps = Math.ceil(orderWindowMs / stepMs) + 2;

  const members = new Map<string, number>();
  const changing: number[] = [];
  for (const { id, neighbourhood } of homes) {
    const own = changes.filter(({ member }) => member === id);
    const last = own.findLast((change) => change.step <= step);

    // An appeal may have postponed an expulsion.
    const delay = last?.kind === 'expelled' ? timeLockSteps : 0;
    const isMember = last === undefined ? own[0]?.kind !== 'joined' : last.kind === 'joined';

    if (last !== undefined && step <= last.step + delay + unsettledSteps) changing.push(neighbourhood);
    else if (isMember) members.set(id, neighbourhood);
  }

  const certain = [...new Set(members.values())];
  return {
    zones: members,
    findNext(zone) {
      const next = findSuccessor(certain, zone);
      return next === findSuccessor([...certain, ...changing], zone) ? next : undefined;
    },
  };
}
