/** Timeline of the steps in progress, with their windows and the current market clock. */

import { useQueries } from '@tanstack/react-query';
import { Link } from 'wouter';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { Lacking } from '../../app/unknown.tsx';
import { Legend } from '../../charts/legend.tsx';
import { calendar, count, duration } from '../../format.ts';
import { messages } from '../../messages.ts';
import { readOf } from '../../rpc/queries.ts';

const text = messages.live;
const BEFORE = 2;
const AFTER = 2;
const WINDOWS = ['orders', 'delivery', 'readings'] as const;

type Step = Result<'market_getStep'>;

export function StepPhases({ delivering, marketClockMs }: { delivering: number; marketClockMs: number }) {
  const first = Math.max(0, delivering - BEFORE);
  const wanted = Array.from({ length: delivering + AFTER - first + 1 }, (_, i) => first + i);
  const reads = useQueries({ queries: wanted.map((step) => readOf('market_getStep', { step })) });
  const steps = reads.flatMap(({ data }) => (data === undefined ? [] : [data]));
  const fromMs = Math.min(...steps.map(({ deliveryFromMs }) => deliveryFromMs));
  const untilMs = Math.max(...steps.map(({ readingsUntilMs }) => readingsUntilMs));
  return (
    <>
      <Lacking what={text.someSteps} requests={reads} />
      <ul className="phases">
        {steps.map((step) => (
          <li key={step.step} className={`phase ${step.phase}`}>
            <Link href={`/market?step=${step.step}`}>
              {messages.app.step} {step.step}
            </Link>
            <span>{calendar(step.calendarMs)}</span>
            <strong>{messages.phases[step.phase]}</strong>
            <span className="quiet">{nextOf(step, marketClockMs)}</span>
            <Windows step={step} fromMs={fromMs} untilMs={untilMs} nowMs={marketClockMs} />
          </li>
        ))}
      </ul>
      <Legend entries={WINDOWS.map((phase) => ({ name: text.windows[phase], swatch: phase }))} />
    </>
  );
}

/** Describes the step's next deadline, or its result. */
function nextOf(step: Step, nowMs: number): string {
  const left = (untilMs: number) => duration(Math.max(0, untilMs - nowMs));
  if (step.phase === 'orders') return text.gateCloses(left(step.deliveryFromMs), count(step.orders));
  if (step.phase === 'delivery') return text.deliveryEnds(left(step.deliveryUntilMs));
  if (step.phase === 'readings') return text.readingsEnd(left(step.readingsUntilMs));
  return text.tradesCounted(count(step.trades));
}

/** Order window, delivery and reading window on one scale for all steps, with a line for now. */
function Windows(given: { step: Step; fromMs: number; untilMs: number; nowMs: number }) {
  const { step, fromMs, untilMs, nowMs } = given;
  const at = (ms: number) => Math.min(100, Math.max(0, (100 * (ms - fromMs)) / (untilMs - fromMs)));
  const part = (phase: string, begin: number, end: number) => (
    <rect className={phase} x={at(begin)} width={Math.max(0, at(end) - at(begin))} y={1} height={6} />
  );
  return (
    <svg className="windows" viewBox="0 0 100 8" preserveAspectRatio="none" aria-hidden="true">
      {part('orders', step.ordersFromMs, step.deliveryFromMs)}
      {part('delivery', step.deliveryFromMs, step.deliveryUntilMs)}
      {part('readings', step.deliveryUntilMs, step.readingsUntilMs)}
      <line x1={at(nowMs)} x2={at(nowMs)} y1={0} y2={8} />
    </svg>
  );
}
