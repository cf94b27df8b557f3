/** A line or scatter chart with its legend. ECharts is downloaded when the first one renders. */
import { lazy, Suspense, useId } from 'react';
import type { Series, XyChart } from '../../charts/spec.ts';
import { Boundary } from '../app/boundary.tsx';
import { messages } from '../messages.ts';
import { Legend } from './legend.tsx';

const Plot = lazy(() => import('./plot.tsx'));

export function Lines({ label, ...chart }: { label: string } & Omit<XyChart, 'kind'>) {
  const legend = useId();
  const shown = chart.series.filter(({ points }) => points.some(({ y }) => y !== null));
  return (
    <Boundary fallback={messages.app.chartFailed}>
      <div className="lines" role="img" aria-label={label} aria-describedby={legend}>
        <Suspense fallback={<p className="quiet">{messages.app.loading}</p>}>
          <Plot chart={{ kind: 'xy', ...chart }} />
        </Suspense>
      </div>
      <Legend id={legend} entries={shown.map((each) => ({ ...each, swatch: each.dashed ? 'dashed' : '' }))} />
    </Boundary>
  );
}

/** Returns a function that makes a series of one value per row. */
export function traceRows<T>(rows: readonly T[], x: (row: T) => number) {
  return (name: string, colour: string, y: (row: T) => number | null): Series => ({
    name,
    colour,
    points: rows.map((row) => ({ x: x(row), y: y(row) })),
  });
}
