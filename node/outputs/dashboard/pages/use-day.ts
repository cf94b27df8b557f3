import { useRange } from '../app/range.tsx';
import { useRpc } from '../rpc/queries.ts';

/** The overview with the steps of the shared range, for one member or else the whole community. */
export function useDay(subject: { member?: string }) {
  const range = useRange();
  const steps = range && { toStep: range.toStep, steps: range.length };
  const params = { ...subject, ...steps, partial: true };
  return useRpc('community_getOverview', params, { fresh: 'step', enabled: !!range });
}
