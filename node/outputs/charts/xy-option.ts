/** ECharts options for line, bar, area and scatter charts, shared by the dashboard and reports. */
import { tzOffset } from '@date-fns/tz';
import { LineChart, ScatterChart } from 'echarts/charts';
import { DataZoomComponent, GridComponent, MarkLineComponent, TooltipComponent } from 'echarts/components';
import { type EChartsCoreOption, use } from 'echarts/core';
import { SVGRenderer } from 'echarts/renderers';
import type { Axis, Band, Series, XyChart } from './spec.ts';
import { tooltipHtml, valuesAt, valueText } from './text.ts';

use([
  SVGRenderer,
  LineChart,
  ScatterChart,
  GridComponent,
  TooltipComponent,
  DataZoomComponent,
  MarkLineComponent,
]);

/** Colours may be CSS variables. */
export interface Theme {
  readonly text: string;
  readonly line: string;
  readonly surface: string;
  readonly fontSize: number;
  /** Of the chart in pixels, where it is known. */
  readonly width?: number;
}

const TICK = new Intl.NumberFormat('en-GB', { maximumFractionDigits: 6 });

/** Labels midnight with the day, and other ticks with the time of day. */
function timeLabel(timeZone: string, shiftMs: number): (value: number) => string {
  const day = new Intl.DateTimeFormat('en-GB', { timeZone, weekday: 'short', day: 'numeric' });
  const clock = new Intl.DateTimeFormat('en-GB', { timeZone, timeStyle: 'medium' });
  return (value) => {
    const time = clock.format(value - shiftMs).replace(/:00$/, '');
    return time === '00:00' ? day.format(value - shiftMs) : time;
  };
}

export function axisOption(axis: Axis, { text, line, fontSize }: Theme, shiftMs = 0) {
  const { name, categories, timeZone, divisor = 1 } = axis;
  const tick = timeZone ? timeLabel(timeZone, shiftMs) : (value: number) => TICK.format(value / divisor);
  return {
    type: categories ? 'category' : timeZone ? 'time' : 'value',
    data: categories,
    name,
    nameLocation: 'middle',
    nameGap: 2.2 * fontSize,
    nameTextStyle: { color: text, fontSize },
    minInterval: axis.integer ? 1 : undefined,
    axisLabel: { color: text, fontSize, hideOverlap: true, formatter: categories ? undefined : tick },
    axisLine: { onZero: false, lineStyle: { color: line } },
    splitLine: { lineStyle: { color: line } },
  };
}

/** Slants long category names, of which ECharts would otherwise omit every second. Crowded ones stand upright. */
function turnLabels(names: readonly string[], { width, fontSize }: Theme) {
  if (width === undefined) return {};

  const room = width / names.length / fontSize;
  if (!names.some(({ length }) => length > 6 && length > 1.05 * room)) return {};
  return { rotate: room < 3 ? 90 : 30, interval: room < 1.4 ? 'auto' : 0 };
}

export function xAxisOption(axis: Axis, theme: Theme, shiftMs = 0) {
  const option = axisOption(axis, theme, shiftMs);
  const axisLabel = { ...option.axisLabel, ...turnLabels(axis.categories ?? [], theme) };
  const [min, max] = [axis.bounds?.min, axis.bounds?.max].map((end) =>
    end === undefined ? null : end + shiftMs,
  );
  return { ...option, axisLabel, min, max, scale: true, splitLine: { show: false } };
}

/** Layout, zoom controls and tooltip style common to all charts with axes. */
export function baseOption({ text, line, surface, fontSize }: Theme, tooltip: object) {
  return {
    animation: false,
    useUTC: true,
    grid: { left: 8, right: 20, top: 2 * fontSize, bottom: 30, outerBoundsMode: 'same' },
    tooltip: {
      className: 'chart-tooltip',
      confine: true,
      extraCssText: 'white-space:normal',
      backgroundColor: surface,
      borderColor: line,
      textStyle: { color: text, fontSize },
      ...tooltip,
    },
    dataZoom: [
      { type: 'inside', filterMode: 'none', preventDefaultMouseMove: false },
      {
        type: 'slider',
        filterMode: 'none',
        bottom: 8,
        height: 14,
        borderColor: line,
        showDetail: false,
        showDataShadow: false,
        brushSelect: false,
      },
    ],
  };
}

function seriesOption({ name, colour, points, shape = 'line', dashed }: Series, shiftMs: number) {
  const isIsolated = (i: number) => points[i - 1]?.y == null && points[i + 1]?.y == null;
  return {
    type: { line: 'line', area: 'line', dots: 'scatter', bar: 'bar', stack: 'bar' }[shape],
    name,
    color: colour,
    data: points.map((point, i) => ({
      value: [point.x + shiftMs, point.y],
      // A point without neighbours has no line segment to make it visible.
      symbol: shape === 'dots' || isIsolated(i) ? 'circle' : 'none',
      itemStyle: { color: point.colour },
    })),
    symbol: 'circle',
    symbolSize: shape === 'dots' ? 10 : 6,
    showAllSymbol: true,
    lineStyle: { type: dashed ? 'dashed' : 'solid' },
    // ECharts cannot derive a highlight colour from a CSS variable.
    emphasis: { disabled: true },
    ...(shape === 'stack' && { stack: 'total', barCategoryGap: '15%' }),
    ...(shape === 'area' ? { stack: 'total', areaStyle: { opacity: 0.9 } } : {}),
  };
}

/** Fills the outline that runs along the upper edge and back along the lower edge. */
function bandOption({ colour, points }: Band, shiftMs: number) {
  const edge = (side: 'low' | 'high') => points.map((point) => [point.x + shiftMs, point[side]]);
  return {
    type: 'line',
    data: [...edge('high'), ...edge('low').reverse()],
    symbol: 'none',
    lineStyle: { width: 0 },
    areaStyle: { color: colour, opacity: 0.18 },
    emphasis: { disabled: true },
  };
}

export function xyOption(chart: XyChart, theme: Theme): EChartsCoreOption {
  const { x, y, series, bands = [], marks = [] } = chart;
  // ECharts has no time zones. A constant shift puts its UTC ticks on local hours; labels undo the shift.
  const first = series.flatMap(({ points }) => points)[0]?.x ?? 0;
  const shiftMs = x.timeZone ? tzOffset(x.timeZone, new Date(first)) * 60_000 : 0;
  const formatter = ([nearest]: { value: [number, number] }[]) => {
    const at = nearest!.value[0] - shiftMs;
    const heading = x.format ? x.format(at) : `${x.name}: ${valueText(x, at)}`;
    return tooltipHtml(
      heading,
      valuesAt(chart, at).filter(([, value]) => value !== ''),
    );
  };
  const markLine = {
    silent: true,
    symbol: 'none',
    lineStyle: { color: theme.text },
    label: { color: theme.text, fontSize: theme.fontSize },
    data: marks.map((mark) => ({ xAxis: mark.x + shiftMs, label: { formatter: () => mark.label } })),
  };
  return {
    ...baseOption(theme, { trigger: 'axis', formatter }),
    ...(x.bounds && { dataZoom: [] }),
    xAxis: xAxisOption(x, theme, shiftMs),
    yAxis: { ...axisOption(y, theme), scale: !chart.zero, splitNumber: 4 },
    series: [
      // The first series is the main one and stays visible where lines coincide.
      ...series.map((each, i) => ({
        ...seriesOption(each, shiftMs),
        z: i === 0 || each.shape === 'dots' ? 4 : 3,
      })),
      ...bands.map((band) => bandOption(band, shiftMs)),
      { type: 'line', data: [], markLine },
    ],
  };
}
