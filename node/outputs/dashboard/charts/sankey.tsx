/** Two-column flow diagram of links. Plain SVG, because ECharts exceeds the first page's budget (ADR 0024). */
import { Link } from 'wouter';
import { useSize } from './size.ts';

export interface Flow {
  readonly from: string;
  readonly to: string;
  readonly value: number;
  readonly colour: string;
  readonly title: string;
  readonly href: string;
}

/** Position of a node in its column, in pixels. */
interface Place {
  readonly name: string;
  readonly total: number;
  readonly y: number;
  readonly height: number;
}

/** Sizes in em. */
const FLOWS = 13;
const BAR = 0.6;
const GAP = 0.35;
/** Below this width, a node's amount is drawn under its name. */
const WIDE = 36;

/** Lays out one column from the top; small flows still get room for their label. */
function placesOf(flows: readonly Flow[], side: 'from' | 'to', unit: number, least: number, gap: number) {
  const totals = new Map<string, number>();
  for (const flow of flows) totals.set(flow[side], (totals.get(flow[side]) ?? 0) + flow.value);
  const places = new Map<string, Place>();
  let y = gap;
  for (const [name, total] of totals) {
    const height = Math.max(1, total * unit);
    const room = Math.max(least, height);
    places.set(name, { name, total, height, y: y + (room - height) / 2 });
    y += room + gap;
  }
  return { places, end: y };
}

/** Vertical centre of each flow at both ends, in flow order. */
function ribbons(flows: readonly Flow[], unit: number, from: Map<string, Place>, to: Map<string, Place>) {
  const used = new Map<Place, number>();
  const take = (place: Place, height: number): number => {
    const before = used.get(place) ?? 0;
    used.set(place, before + height);
    return place.y + before + height / 2;
  };
  return flows.map((flow) => {
    const height = flow.value * unit;
    return { flow, height, y0: take(from.get(flow.from)!, height), y1: take(to.get(flow.to)!, height) };
  });
}

/** Draws `flows` (any unit, values >= 0); `show` formats a total. */
export function Sankey(given: { flows: readonly Flow[]; label: string; show: (value: number) => string }) {
  const { ref, size } = useSize<HTMLDivElement>();
  const { width, em } = size;
  const flows = given.flows.filter(({ value }) => value > 0);
  const total = flows.reduce((sum, { value }) => sum + value, 0);
  const unit = total === 0 ? 0 : (FLOWS * em) / total;
  const wide = width >= WIDE * em;
  const least = (wide ? 1.35 : 2.5) * em;
  const left = placesOf(flows, 'from', unit, least, GAP * em);
  const right = placesOf(flows, 'to', unit, least, GAP * em);
  const height = Math.max(left.end, right.end);
  const margin = (wide ? 11.5 : 6.2) * em;
  const x0 = margin + BAR * em;
  const x1 = width - margin - BAR * em;
  const middle = (x0 + x1) / 2;
  const sides = [
    { key: 'from', end: left.end, places: [...left.places.values()], bar: margin, text: margin - 0.5 * em },
    { key: 'to', end: right.end, places: [...right.places.values()], bar: x1, text: x1 + (BAR + 0.5) * em },
  ] as const;
  const shift = { from: (height - left.end) / 2, to: (height - right.end) / 2 };
  return (
    <div ref={ref}>
      <svg className="sankey" width={width} height={height}>
        <title>{given.label}</title>
        {ribbons(flows, unit, left.places, right.places).map(({ flow, height: thick, y0, y1 }) => (
          <Link key={`${flow.from}|${flow.to}|${flow.colour}`} href={flow.href} aria-label={flow.title}>
            <path
              className="flow"
              stroke={flow.colour}
              d={`M${x0},${y0 + shift.from} C${middle},${y0 + shift.from} ${middle},${y1 + shift.to} ${x1},${y1 + shift.to}`}
              strokeWidth={Math.max(1, thick)}
            >
              <title>{flow.title}</title>
            </path>
          </Link>
        ))}
        {sides.map(({ key, places, bar, text }) =>
          places.map((place) => (
            <g key={`${key}|${place.name}`} transform={`translate(0 ${shift[key] + place.y})`}>
              <rect className="node" x={bar} width={BAR * em} height={place.height} />
              <text
                x={text}
                y={place.height / 2 + (wide ? 0.3 : -0.1) * em}
                textAnchor={key === 'from' ? 'end' : 'start'}
              >
                {place.name}
                <tspan className="quiet" {...(wide ? { dx: 0.5 * em } : { x: text, dy: 1.05 * em })}>
                  {given.show(place.total)}
                </tspan>
              </text>
            </g>
          )),
        )}
      </svg>
    </div>
  );
}
