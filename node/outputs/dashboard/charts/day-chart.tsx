/** Energy by step. Plain SVG, because ECharts exceeds the first page's budget (ADR 0024). */
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { DAY_MS } from '../../../platform/util/time.ts';
import { calendar, energy, timeOfDay } from '../format.ts';
import { messages } from '../messages.ts';
import { Chart } from './chart.tsx';
import { useSize } from './size.ts';

type Day = Result<'community_getOverview'>['day'];

const text = messages.outcome;
/** `bar` is the bar's offset within its step; other series are lines. */
const SERIES = [
  { key: 'sharedWh', tone: 'tone-1', bar: 0.1 },
  { key: 'gridWh', tone: 'tone-5', bar: 0.5 },
  { key: 'loadWh', tone: 'tone-3', bar: null },
  { key: 'pvWh', tone: 'tone-6', bar: null },
  { key: 'batteryWh', tone: 'tone-4', bar: null },
] as const;
type Series = (typeof SERIES)[number];

export const isSeveralDays = (day: Day): boolean => day.at(-1)!.calendarMs - day[0]!.calendarMs >= DAY_MS;

export function DayChart({ day }: { day: Day }) {
  const known = SERIES.filter(({ key }) => day.some((row) => row[key] !== null));
  if (known.length === 0) return <p className="quiet">{text.notYet}</p>;
  return (
    <Chart
      caption={`${text.dayCaption} ${known.length === SERIES.length ? text.homesSimulated : text.homesUnknown}`}
      rows={day.filter(({ gridWh }) => gridWh !== null)}
      columns={[
        { title: messages.member.begin, cell: (row) => calendar(row.calendarMs) },
        ...known.map(({ key }) => ({
          title: text.series[key],
          unit: 'kWh' as const,
          value: (row: Day[number]) => row[key],
        })),
      ]}
    >
      <Picture day={day} series={known} />
      <p className="legend">
        {known.map(({ key, tone }) => (
          <span key={key}>
            <i className={`swatch ${tone}`} aria-hidden="true" />
            {text.series[key]}
          </span>
        ))}
      </p>
    </Chart>
  );
}

/** Round values that span the data and zero, ascending. */
function ticksOf(valuesWh: readonly number[]): number[] {
  const [low, high] = [Math.min(0, ...valuesWh), Math.max(10, ...valuesWh)];
  const least = (high - low) / 6;
  const decade = 10 ** Math.floor(Math.log10(least));
  const gap = decade * ([1, 2, 5].find((factor) => factor * decade >= least) ?? 10);
  const first = Math.floor(low / gap);
  return Array.from({ length: Math.ceil(high / gap) - first + 1 }, (_, i) => (first + i) * gap);
}

function Picture({ day, series }: { day: Day; series: readonly Series[] }) {
  const { ref, size } = useSize<HTMLDivElement>();
  const { width, em } = size;
  const [left, top, bottom] = [3 * em, 1.8 * em, 14 * em];
  const ticks = ticksOf(day.flatMap((row) => series.map(({ key }) => row[key] ?? 0)));
  const slot = Math.max(0, width - left) / day.length;
  const x = (index: number) => left + index * slot;
  const y = (wh: number) => bottom - ((wh - ticks[0]!) / (ticks.at(-1)! - ticks[0]!)) * (bottom - top);
  const isDated = isSeveralDays(day);
  const labelEvery = Math.ceil(((isDated ? 2 : 1) * day.length) / (width > 36 * em ? 8 : 4));
  const pathOf = ({ key, bar }: Series) =>
    day
      .map(({ [key]: wh }, i) => {
        if (wh === null) return '';
        if (bar !== null) return `M${x(i + bar)},${y(0)}V${y(wh)}h${0.4 * slot}V${y(0)}z`;
        // `h0` draws an isolated value as a dot.
        return `${(day[i - 1]?.[key] ?? null) === null ? 'M' : 'L'}${x(i + 0.5)},${y(wh)}h0`;
      })
      .join('');
  const tooltip = (row: Day[number]) =>
    [
      calendar(row.calendarMs),
      ...series.flatMap(({ key }) => (row[key] === null ? [] : `${text.series[key]}: ${energy(row[key])}`)),
    ].join('\n');
  return (
    <div ref={ref}>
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
        {series.map((one) => (
          <path
            key={one.key}
            className={`${one.tone} ${one.bar === null ? 'day-line' : 'day-bars'}`}
            d={pathOf(one)}
          />
        ))}
        {day.map((row, i) => (
          <g key={row.step} transform={`translate(${x(i)} 0)`}>
            {i % labelEvery === 0 && (
              <text className="quiet" y={bottom + 1.3 * em} textAnchor={isDated ? 'start' : 'middle'}>
                {(isDated ? calendar : timeOfDay)(row.calendarMs)}
              </text>
            )}
            <rect y={top} width={slot} height={bottom - top}>
              <title>{tooltip(row)}</title>
            </rect>
          </g>
        ))}
      </svg>
    </div>
  );
}
