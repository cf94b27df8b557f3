import { useRange } from '../../app/range.tsx';
import { useRpc } from '../../rpc/queries.ts';

/** A member's statement for those steps of the range that have begun, or for `onlyStep`. */
export function useStatement(id: string, onlyStep: number | null = null) {
  const range = useRange();
  const { fromStep = 0, toStep = 0, latest = 0 } = range ?? {};
  const steps =
    onlyStep === null
      ? { fromStep, toStep: Math.max(fromStep, Math.min(toStep, latest)) }
      : { fromStep: onlyStep, toStep: onlyStep };
  return useRpc('prosumer_getStatement', { id, ...steps }, { fresh: 'step', enabled: range !== undefined });
}
