/** ECharts options for report charts: fixed size, title, legend, and the chart types only reports use. */

import { BarChart, HeatmapChart } from 'echarts/charts';
import {
  GraphicComponent,
  LegendPlainComponent,
  TitleComponent,
  VisualMapContinuousComponent,
} from 'echarts/components';
import { type EChartsCoreOption, use } from 'echarts/core';
import { mapOption } from './map-option.ts';
import type { ChartSpec, HeatMap, IntervalChart, Table } from './spec.ts';
import { chartTable, numberText, tooltipHtml } from './text.ts';
import { assignLanes, treeOption } from './tree-option.ts';
import { axisOption, baseOption, type Theme, xAxisOption, xyOption } from './xy-option.ts';

use([
  BarChart,
  HeatmapChart,
  GraphicComponent,
  LegendPlainComponent,
  TitleComponent,
  VisualMapContinuousComponent,
]);

const WIDTH = 860;
const MIN_WIDTH = 240;
const ROW_HEIGHT = 22;
/** For paper and for saved files. */
const LIGHT: Theme = { text: '#333333', line: '#dddddd', surface: '#ffffff', fontSize: 12 };

function intervalOption(chart: IntervalChart, theme: Theme): EChartsCoreOption {
  const { rows, unit } = chart;
  const table = chartTable(chart);
  const formatter = ([nearest]: { value: [number, number] }[]) => {
    const [name, ...cells] = table.rows[nearest!.value[1]]!;
    return tooltipHtml(
      name!,
      cells.map((cell, i) => [table.columns[i + 1]!, cell]),
    );
  };
  const segment = (row: number, width: number, ends?: { low: number | null; high: number | null }) => ({
    type: 'line',
    symbol: 'none',
    lineStyle: { color: '#0072b2', width },
    data: ends ? [ends.low, ends.high].map((end) => [end, row]) : [],
  });
  return {
    ...baseOption(theme, { trigger: 'axis', formatter }),
    xAxis: axisOption({ name: unit }, theme),
    yAxis: { ...axisOption({ name: '', categories: rows.map(({ name }) => name) }, theme), inverse: true },
    series: [
      { type: 'scatter', color: '#d55e00', z: 4, data: rows.map(({ middle }, i) => [middle, i]) },
      ...rows.flatMap((row, i) => [segment(i, 2, row), segment(i, 7, row.inner)]),
    ],
  };
}

/** A column of a heat map needs this much of the chart's width to show its value. */
const LABELLED_COLUMN_WIDTH = 53;

function heatMapOption({ x, y, names, columns = names, values }: HeatMap, theme: Theme): EChartsCoreOption {
  type Cell = { value: [column: number, row: number, amount: number] };
  const formatter = ({ value: [column, row, amount] }: Cell) =>
    tooltipHtml(numberText(amount), [
      [y, names[row]!],
      [x, columns[column]!],
    ]);
  return {
    ...baseOption(theme, { formatter }),
    xAxis: xAxisOption({ name: x, categories: columns }, theme),
    yAxis: { ...axisOption({ name: y, categories: names }, theme), inverse: true },
    visualMap: {
      show: false,
      min: 0,
      max: Math.max(0, ...values.flat()) || 1,
      color: ['#56b4e9', '#ffffff'],
    },
    series: {
      type: 'heatmap',
      data: values.flatMap((cells, row) => cells.map((amount, column) => [column, row, amount])),
      label: {
        show: columns.length * LABELLED_COLUMN_WIDTH <= theme.width!,
        // The cells are light in every theme.
        color: LIGHT.text,
        formatter: ({ value }: Cell) => numberText(value[2]),
      },
    },
  };
}

function tableOption({ columns, rows }: Table): EChartsCoreOption {
  const graphic = columns.map((name, column) => ({
    type: 'text',
    x: 20 + (column * (WIDTH - 40)) / columns.length,
    y: 40,
    style: { text: [name, ...rows.map((row) => row[column])].join('\n'), lineHeight: ROW_HEIGHT },
  }));
  return { graphic };
}

function plotHeight(chart: ChartSpec, width: number): number {
  if ('rows' in chart) return 80 + ROW_HEIGHT * chart.rows.length;
  if (chart.kind === 'tree') return Math.min(600, 190 + 60 * Math.max(...assignLanes(chart)));
  return chart.kind === 'map' ? Math.min(540, 1.2 * width) : 330;
}

/** ECharts wraps a legend, but reserves no space for it. */
function countLegendRows(names: readonly string[], width: number): number {
  let rows = 0;
  let free = 0;
  for (const name of names) {
    const itemWidth = 28 + 7.2 * name.length;
    if (itemWidth > free) [rows, free] = [rows + 1, width];
    free -= itemWidth;
  }
  return rows;
}

function plotOption(chart: ChartSpec, theme: Theme): EChartsCoreOption {
  if (chart.kind === 'map') return mapOption(chart, theme);
  if (chart.kind === 'tree') return treeOption(chart, theme);
  if (chart.kind === 'xy') return xyOption(chart, theme);
  if (chart.kind === 'intervals') return intervalOption(chart, theme);
  return chart.kind === 'table' ? tableOption(chart) : heatMapOption(chart, theme);
}

/** The option and pixel size of a chart. Charts with long row labels keep their full width in a narrower `room`. */
export function layOutChart(title: string, chart: ChartSpec, room = WIDTH, theme = LIGHT) {
  const width = 'rows' in chart ? WIDTH : Math.min(WIDTH, Math.max(MIN_WIDTH, room));
  const entries = chart.kind === 'xy' ? chart.series : 'groups' in chart ? chart.groups : [];
  const names = entries.length > 1 ? entries.map(({ name }) => name) : [];
  const legendTop = 12 + 18 * Math.ceil((10 * title.length) / (width - 20));
  const top = legendTop + 14 + ROW_HEIGHT * countLegendRows(names, width - 10);

  const option: EChartsCoreOption = {
    ...plotOption(chart, { ...theme, width }),
    backgroundColor: theme.surface,
    textStyle: { fontFamily: 'sans-serif' },
    title: {
      text: title,
      top: 4,
      textStyle: { color: theme.text, fontSize: 15, width: width - 20, lineHeight: 18, overflow: 'break' },
    },
    legend: { data: names, top: legendTop, itemWidth: 14, itemHeight: 10, textStyle: { color: theme.text } },
    grid: { left: 12, right: 20, top, bottom: 30, outerBoundsMode: 'same' },
  };
  return { option, size: { width, height: top + plotHeight(chart, width) } };
}
