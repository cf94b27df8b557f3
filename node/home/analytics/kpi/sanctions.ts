/** The suspensions and expulsions of a run, read from the actions in its blocks. */
import { accountName } from '../../../chain/protocol/accounts.ts';
import { ACTION_KINDS } from '../../../chain/protocol/action-kinds.ts';
import { sumBy } from '../../../platform/util/sums.ts';

export interface Sanction {
  readonly member: string;
  readonly kind: 'suspension' | 'expulsion';
  /** The step that a policy responded to; null for a decree by hand. */
  readonly causeStep: number | null;
  readonly fromStep: number;
  /** The first step in which the member trades again; null for an expulsion. */
  readonly untilStep: number | null;
  /** Given by a policy file. It is not on the chain. */
  readonly reason?: string;
  /** The policy saw a settlement of `causeStep` that a reorganisation has replaced by a different one. */
  readonly isCauseReorganised?: boolean;
}

/** A block's receipts, in protocol types or as JSON-RPC returns them. */
interface SanctionReceipts {
  readonly actions: readonly {
    kind: number | string;
    member: number | string | null;
    fromStep: number;
    untilStep: number;
  }[];
  readonly settlements: readonly { step: number }[];
}

/** A lift ends a member's suspension, and withdraws an expulsion that has not taken effect. */
function lift(sanctions: Sanction[], member: string, step: number): void {
  for (let i = sanctions.length - 1; i >= 0; i--) {
    const sanction = sanctions[i]!;
    if (sanction.member !== member) continue;

    if (sanction.fromStep >= step) sanctions.splice(i, 1);
    else if (sanction.untilStep !== null && sanction.untilStep > step)
      sanctions[i] = { ...sanction, untilStep: step };
  }
}

/** Updates the list with the next block. */
export function recordSanctions(sanctions: Sanction[], { actions, settlements }: SanctionReceipts): void {
  for (const { fromStep, untilStep, ...action } of actions) {
    if (action.member === null) continue;
    const kind = typeof action.kind === 'number' ? ACTION_KINDS[action.kind] : action.kind;
    const member = typeof action.member === 'number' ? accountName(action.member) : action.member;

    if (kind === 'suspend' || kind === 'suspended-by-policy') {
      // A built-in policy suspends in the block that settles the cause.
      const causeStep = kind === 'suspend' ? null : settlements.at(-1)!.step;
      sanctions.push({ member, kind: 'suspension', causeStep, fromStep, untilStep });
    } else if (kind === 'expel') {
      sanctions.push({ member, kind: 'expulsion', causeStep: null, fromStep, untilStep: null });
    } else if (kind === 'expelled') {
      // An appeal may have postponed it.
      const i = sanctions.findLastIndex((each) => each.member === member && each.kind === 'expulsion');
      if (i >= 0) sanctions[i] = { ...sanctions[i]!, fromStep };
    } else if (kind === 'lift') lift(sanctions, member, fromStep);
  }
}

/** Whether a sanction can still affect the status of a later step. */
export const lastsBeyond = ({ fromStep, untilStep }: Sanction, step: number): boolean =>
  (untilStep ?? fromStep) > step + 1;

/** Whether a sanction suspends its member in a step. */
export const suspendsIn = ({ fromStep, untilStep }: Sanction, step: number): boolean =>
  untilStep !== null && fromStep <= step && step < untilStep;

/** The trades between members in which a party was suspended. */
export interface SuspendedTrade {
  trades: number;
  energyWh: number;
}

export function sumSuspendedTrade(
  sanctions: readonly Sanction[],
  trades: readonly { kind: string; step: number; seller: string; buyer: string; energyWh: number }[],
): SuspendedTrade {
  const byMember = Map.groupBy(sanctions, ({ member }) => member);
  const isSuspended = (member: string, step: number): boolean =>
    byMember.get(member)?.some((sanction) => suspendsIn(sanction, step)) ?? false;

  const kept = trades.filter(
    ({ kind, step, seller, buyer }) =>
      (kind === 'P2P' || kind === 'AUCTION') && (isSuspended(seller, step) || isSuspended(buyer, step)),
  );
  return { trades: kept.length, energyWh: sumBy(kept, ({ energyWh }) => energyWh) };
}

/** The members that are not simply active in a step. An expelled member is marked in its last step. */
export function findStatuses(
  sanctions: readonly Sanction[],
  step: number,
): Map<string, 'suspended' | 'expelled'> {
  const statuses = new Map<string, 'suspended' | 'expelled'>();

  for (const sanction of sanctions) {
    const { member, fromStep, untilStep } = sanction;
    if (untilStep === null && fromStep === step + 1) statuses.set(member, 'expelled');
    if (suspendsIn(sanction, step) && !statuses.has(member)) statuses.set(member, 'suspended');
  }
  return statuses;
}
