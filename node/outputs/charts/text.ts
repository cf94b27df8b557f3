/** Text forms of chart data: numbers, tooltips and the table behind a chart. */

import { tzOffset } from '@date-fns/tz';
import { escapeMarkup } from '../../platform/util/text.ts';
import type { Axis, ChartSpec, Table, XyChart } from './spec.ts';

/** At most four significant digits, without exponents. */
export function numberText(value: number): string {
  if (value === 0) return '0';
  const digits = Math.max(0, 3 - Math.floor(Math.log10(Math.abs(value))));
  const text = value.toFixed(Math.min(6, digits));
  return text.includes('.') ? text.replace(/0+$/, '').replace(/\.$/, '') : text;
}

/** Such as "2026-01-12 18:00". */
export function timeText(utcMs: number, timeZone: string): string {
  const wallMs = utcMs + 60_000 * tzOffset(timeZone, new Date(utcMs));
  return new Date(wallMs).toISOString().slice(0, 16).replace('T', ' ');
}

export function valueText(axis: Axis, value: number): string {
  if (axis.timeZone && !axis.format) return timeText(value, axis.timeZone);
  return axis.categories?.[value] ?? (axis.format ?? numberText)(value);
}

/** Escaped tooltip markup. ECharts' default markup uses style attributes, which the dashboard's CSP blocks. */
export function tooltipHtml(heading: string, rows: readonly (readonly [string, string])[]): string {
  const lines = rows.map(([name, value]) => `${escapeMarkup(name)}: <b>${escapeMarkup(value)}</b>`);
  return [escapeMarkup(heading), ...lines].join('<br>');
}

/** Name and formatted value of every series and band at `at`; the value is empty where there is none. */
export function valuesAt({ series, bands = [], x, y }: XyChart, at: number): [string, string][] {
  return [...series, ...bands].map(({ name, points }) => {
    // Direct lookup keeps the table of a long run linear in its steps.
    const candidates = x.categories && points[at]?.x === at ? [points[at]] : points;
    const values = candidates.flatMap((point) => {
      if (point.x !== at) return [];
      if ('low' in point) return `${valueText(y, point.low)} to ${valueText(y, point.high)}`;
      return point.y === null ? [] : valueText(y, point.y);
    });
    return [name, [...new Set(values)].join(', ')];
  });
}

export function chartTable(chart: ChartSpec): Table {
  switch (chart.kind) {
    case 'table':
      return chart;
    case 'tree':
      return { columns: chart.columns, rows: chart.nodes.map(({ cells }) => cells) };
    case 'map':
      return {
        columns: ['between', 'and', chart.unit],
        rows: chart.links.map(({ ends, value }) => [
          ...ends.map((end) => chart.places[end]!.name),
          numberText(value),
        ]),
      };
    case 'heat-map':
      return {
        columns: [`${chart.y} / ${chart.x}`, ...(chart.columns ?? chart.names)],
        rows: chart.values.map((row, i) => [chart.names[i]!, ...row.map(numberText)]),
      };
    case 'intervals': {
      const quartiles = chart.rows.some(({ inner }) => inner !== undefined);
      const names = quartiles ? ['low', 'Q1', 'median', 'Q3', 'high'] : ['low', 'mean', 'high'];
      return {
        columns: ['name', ...names.map((name) => `${name} (${chart.unit})`)],
        rows: chart.rows.map(({ name, low, middle, high, inner }) => {
          const values = quartiles ? [low, inner?.low, middle, inner?.high, high] : [low, middle, high];
          return [name, ...values.map((value) => (value == null ? '–' : numberText(value)))];
        }),
      };
    }
    case 'xy': {
      const { x, y, series, bands = [] } = chart;
      const xs = [...new Set(series.flatMap(({ points }) => points.map((point) => point.x)))].sort(
        (a, b) => a - b,
      );
      return {
        columns: [
          x.name,
          ...[...series, ...bands].map(({ name }) =>
            name.endsWith(')') || name === y.name ? name : `${name} (${y.name})`,
          ),
        ],
        rows: xs.map((at) => [valueText(x, at), ...valuesAt(chart, at).map(([, value]) => value || '–')]),
      };
    }
  }
}
