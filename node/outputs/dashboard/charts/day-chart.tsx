/** Energy by step. Plain SVG, because ECharts exceeds the first page's budget (ADR 0024). */
import { DAY_MS } from '../../../platform/util/time.ts';
import { calendar, timeOfDay } from '../format.ts';
import { messages } from '../messages.ts';
import { Chart } from './chart.tsx';
import { DAY_VIEWS, type Day, type DaySeries, stackStep } from './day-series.ts';
import { Legend } from './legend.tsx';
import { useSize } from './size.ts';
import { StepCursor } from './step-cursor.tsx';

const text = messages.outcome;

export const isSeveralDays = (day: Day): boolean => day.at(-1)!.calendarMs - day[0]!.calendarMs >= DAY_MS;

export function DayChart({ day, view }: { day: Day; view: keyof typeof DAY_VIEWS }) {
  const known = DAY_VIEWS[view].filter(({ value }) => day.some((row) => value(row) !== null));
  if (known.length === 0) return <p className="quiet">{text.notYet}</p>;

  const caption = view === 'sources' ? text.sourcesCaption : text.homesCaption;
  const unknownHomes = Math.max(...day.map((row) => row.unknownHomes ?? 0));
  return (
    <Chart
      caption={unknownHomes === 0 ? caption : `${caption} ${text.unknownHomes(unknownHomes)}`}
      rows={day.filter(({ gridWh }) => gridWh !== null)}
      columns={[
        { title: messages.member.begin, cell: (row) => calendar(row.calendarMs) },
        ...known.map(({ name, value }) => ({ title: name, unit: 'kWh' as const, value })),
      ]}
    >
      <Picture day={day} series={known} />
      <Legend entries={known} />
    </Chart>
  );
}

/** Round values that span the data and zero, ascending. */
function ticksOf(valuesWh: readonly number[]): number[] {
  const low = Math.min(0, ...valuesWh);
  const high = Math.max(10, ...valuesWh);
  const least = (high - low) / 6;
  const decade = 10 ** Math.floor(Math.log10(least));
  const gap = decade * ([1, 2, 5].find((factor) => factor * decade >= least) ?? 10);
  const first = Math.floor(low / gap);
  return Array.from({ length: Math.ceil(high / gap) - first + 1 }, (_, i) => (first + i) * gap);
}

function Picture({ day, series }: { day: Day; series: readonly DaySeries[] }) {
  const { ref, size } = useSize<HTMLDivElement>();
  const { width, em } = size;
  const left = 3 * em;
  const top = 1.8 * em;
  const bottom = 14 * em;
  const stacks = day.map((row) => stackStep(series, row));
  const ticks = ticksOf(stacks.flat().map((span) => span?.toWh ?? 0));
  const slot = Math.max(0, width - left) / day.length;
  const x = (index: number) => left + index * slot;
  const y = (wh: number) => bottom - ((wh - ticks[0]!) / (ticks.at(-1)! - ticks[0]!)) * (bottom - top);
  const isDated = isSeveralDays(day);
  const labelEvery = Math.ceil(((isDated ? 2 : 1) * day.length) / (width > 36 * em ? 8 : 4));

  const tracePath = ({ shape }: DaySeries, index: number) =>
    stacks
      .map((stack, i) => {
        const span = stack[index];
        if (!span) return '';
        if (shape === 'bar')
          return `M${x(i + 0.08)},${y(span.fromWh)}V${y(span.toWh)}h${0.84 * slot}V${y(span.fromWh)}z`;
        // `h0` draws an isolated value as a dot.
        return `${stacks[i - 1]?.[index] ? 'L' : 'M'}${x(i + 0.5)},${y(span.toWh)}h0`;
      })
      .join('');

  return (
    <div ref={ref}>
      <StepCursor day={day} series={series} area={{ left, top, height: bottom - top, slot }}>
        <svg className="day" width={width} height={bottom + 1.6 * em} role="img" aria-label={text.day}>
          <text className="quiet" x={left - em / 2} y={0.8 * em} textAnchor="end">
            kWh
          </text>
          {ticks.map((wh) => (
            <g key={wh} transform={`translate(0 ${y(wh)})`}>
              <line x1={left} x2={width} />
              <text className="quiet" x={left - em / 2} y={0.3 * em} textAnchor="end">
                {wh / 1000}
              </text>
            </g>
          ))}
          {series.map((one, index) => (
            <path
              key={one.name}
              className={one.shape === 'line' ? 'day-line' : 'day-bars'}
              color={one.colour}
              d={tracePath(one, index)}
            />
          ))}
          {day.map(
            (row, i) =>
              i % labelEvery === 0 && (
                <text
                  key={row.step}
                  className="quiet"
                  x={x(i)}
                  y={bottom + 1.3 * em}
                  textAnchor={isDated ? 'start' : 'middle'}
                >
                  {(isDated ? calendar : timeOfDay)(row.calendarMs)}
                </text>
              ),
          )}
        </svg>
      </StepCursor>
    </div>
  );
}
