/** The steps whose statement the Member page shows: a window that ends at the `step` parameter. */
import { Link } from 'wouter';
import { setQuery, stepOf, usePageQuery } from '../../app/urls.ts';
import { count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';

const text = messages.member;
const WINDOW_STEPS = 96;

function useRange() {
  const current = useRpc('chain_getInfo', {}).data?.step;
  const latest = Math.max(0, current ?? 0);
  const toStep = stepOf(usePageQuery(), latest) ?? latest;
  return { fromStep: Math.max(0, toStep - WINDOW_STEPS + 1), toStep, latest, enabled: current !== undefined };
}

export function useStatement(id: string) {
  const { fromStep, toStep, enabled } = useRange();
  return useRpc('prosumer_getStatement', { id, fromStep, toStep }, { fresh: 'step', enabled });
}

export function RangeChoice({ id }: { id: string }) {
  const { fromStep, toStep, latest } = useRange();
  const endAt = (step: number) => setQuery({ step: step >= latest ? null : String(step) });
  return (
    <p className="steps">
      <button type="button" disabled={fromStep === 0} onClick={() => endAt(fromStep - 1)}>
        {text.earlier}
      </button>
      <span>{text.stepRange(count(fromStep), count(toStep))}</span>
      <button type="button" disabled={toStep === latest} onClick={() => endAt(toStep + WINDOW_STEPS)}>
        {text.later}
      </button>
      <Link href={`/billing?id=${id}`}>{text.monthly}</Link>
    </p>
  );
}
