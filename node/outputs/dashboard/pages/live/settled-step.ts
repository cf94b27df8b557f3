import type { Result } from '../../../../daemon/rpc/schema/methods.ts';

type Range = Pick<Result<'community_getKpis'>, 'fromStep' | 'settledSteps'>;

/** Null if none is settled. A pruned node counts its settled steps from `fromStep`. */
export const newestSettledStep = ({ fromStep, settledSteps }: Range): number | null =>
  settledSteps > 0 ? fromStep + settledSteps - 1 : null;
