/** The steps that every time chart and the statement show. The choice is in the address, and follows to the next page. */

import { useSearch } from 'wouter/use-browser-location';
import { DAY_MS } from '../../../platform/util/time.ts';
import { calendar } from '../format.ts';
import { StepField } from '../forms/fields.tsx';
import { messages } from '../messages.ts';
import { useRpc } from '../rpc/queries.ts';
import { endAt, MAX_STEPS, parseRange, RANGE_PARAMETER, type Steps } from './addresses.ts';
import { Button } from './button.tsx';
import { setQuery, usePageQuery } from './urls.ts';

const text = messages.range;

export interface Range extends Steps {
  readonly length: number;
  /** The step in delivery, or the last of a finished run. */
  readonly latest: number;
  /** The highest `toStep`. A new chain shows its whole first day. */
  readonly limit: number;
  readonly isRun: boolean;
  /** None was chosen: it is the whole of a finished run, or else the latest day. */
  readonly isDefault: boolean;
  /** The calendar time at which a step begins. */
  startOf(step: number): number;
}

function setRange(steps: Steps | null, alsoClears?: string): void {
  const changes = { [RANGE_PARAMETER]: steps && `${steps.fromStep}-${steps.toStep}` };
  setQuery(alsoClears === undefined ? changes : { ...changes, [alsoClears]: null }, 'replace');
}

/** Moves the range, unless it includes the step already. */
export function showStep({ fromStep, toStep, length }: Range, step: number): void {
  if (step < fromStep || step > toStep) setRange(endAt(step, length));
}

/** Undefined until the node has answered. */
export function useRange(): Range | undefined {
  return useRangeIn(usePageQuery());
}

function useRangeIn(query: URLSearchParams): Range | undefined {
  const info = useRpc('chain_getInfo', {}).data;
  if (info === undefined) return undefined;

  const { startMs, stepMs } = info.calendar;
  const run = info.ended?.run;
  const defaultLength = Math.min(MAX_STEPS, run?.steps ?? Math.ceil(DAY_MS / stepMs));
  const latest = Math.max(0, info.step);
  const limit = Math.max(latest, defaultLength - 1);
  const steps = parseRange(query.get(RANGE_PARAMETER), limit);
  const { fromStep, toStep } = steps ?? endAt(limit, defaultLength);

  return {
    fromStep,
    toStep,
    length: toStep - fromStep + 1,
    latest,
    limit,
    isRun: Boolean(run),
    isDefault: steps === null,
    startOf: (step) => startMs + step * stepMs,
  };
}

/** A page's heading, beside the control of the range. Choosing a range removes the parameter named by `clears`. */
export function RangeHeading({ title, clears }: { title: string; clears?: string }) {
  // The fields follow the address at once, or the lagging page would overwrite what is being typed.
  const range = useRangeIn(new URLSearchParams(useSearch()));
  return (
    <div className="heading">
      <h1>{title}</h1>
      {range && <RangeChoice range={range} choose={(steps) => setRange(steps, clears)} />}
    </div>
  );
}

function RangeChoice({ range, choose }: { range: Range; choose(steps: Steps | null): void }) {
  const { fromStep, toStep, length, limit, isRun, isDefault, startOf } = range;

  // The other end follows where the range would be empty or too long.
  const setFrom = (step: number) =>
    choose({ fromStep: step, toStep: Math.min(Math.max(step, toStep), step + MAX_STEPS - 1) });
  const setTo = (step: number) => choose(endAt(step, Math.min(MAX_STEPS, step - fromStep + 1)));
  const shift = (by: number) => choose(endAt(Math.min(limit, Math.max(length - 1, toStep + by)), length));

  return (
    <fieldset className="steps range" aria-label={text.label}>
      <span className="quiet">{text.period(calendar(startOf(fromStep)), calendar(startOf(toStep + 1)))}</span>
      <Button isAvailable={fromStep > 0} onClick={() => shift(-length)} aria-label={text.earlier}>
        ◀
      </Button>
      <StepField label={text.from} step={fromStep} min={0} max={limit} onChange={setFrom} />
      <StepField label={text.to} step={toStep} min={fromStep} max={limit} onChange={setTo} />
      <Button isAvailable={toStep < limit} onClick={() => shift(length)} aria-label={text.later}>
        ▶
      </Button>
      <Button isAvailable={!isDefault} onClick={() => choose(null)}>
        {isRun && limit < MAX_STEPS ? text.wholeRun : text.latest}
      </Button>
    </fieldset>
  );
}
