/** A line or scatter chart with its legend. ECharts is downloaded when the first one renders. */
import { lazy, Suspense, useId } from 'react';
import type { XyChart } from '../../charts/spec.ts';
import { Boundary } from '../app/boundary.tsx';
import { messages } from '../messages.ts';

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
      <p id={legend} className="legend">
        {shown.map(({ name, colour, dashed }) => (
          <span key={name}>
            <i className={dashed ? 'swatch dashed' : 'swatch'} style={{ color: colour }} aria-hidden="true" />
            {name}
          </span>
        ))}
      </p>
    </Boundary>
  );
}
