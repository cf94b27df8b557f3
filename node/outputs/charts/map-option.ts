/** ECharts options for a map of places and their links. It has no tiles, so that reports work offline. */
import type { EChartsCoreOption } from 'echarts/core';
import type { MapChart } from './spec.ts';
import { tooltipHtml } from './text.ts';
import { axisOption, baseOption, type Theme } from './xy-option.ts';

/** Links are drawn in classes, by their share of the largest. */
const LINK_WIDTHS = [0.7, 1.5, 2.5, 4];
/** Room around the outermost places. */
const MARGIN = 1.08;

/** Each axis has its own scale, so that a long, narrow town leaves room for its links. */
export function mapOption({ groups, places, links }: MapChart, theme: Theme): EChartsCoreOption {
  const axis = (name: string, key: 'x' | 'y') => {
    const reach = MARGIN * Math.max(...places.map((place) => Math.abs(place[key]))) || 1;
    const option = axisOption({ name }, theme);
    const axisLabel = { ...option.axisLabel, showMinLabel: false, showMaxLabel: false };
    return { ...option, axisLabel, min: -reach, max: reach };
  };

  const largest = Math.max(...links.map(({ value }) => value));
  const lines = LINK_WIDTHS.map((width, i) => ({
    type: 'line',
    symbol: 'none',
    silent: true,
    lineStyle: { color: theme.text, width, opacity: 0.2 + 0.1 * i },
    data: links
      .filter(({ value }) => Math.ceil((LINK_WIDTHS.length * value) / largest) === i + 1)
      .flatMap(({ ends }) => [...ends.map((end) => [places[end]!.x, places[end]!.y]), [null, null]]),
  }));

  const dots = groups.map(({ name, colour }, i) => ({
    type: 'scatter',
    name,
    color: colour,
    z: 4,
    itemStyle: { opacity: 1, borderColor: theme.surface },
    data: places
      .filter(({ group }) => group === i)
      .map((place) => ({ name: place.name, value: [place.x, place.y], symbolSize: 5 + 8 * place.size })),
  }));

  const formatter = ({ name, seriesName }: { name: string; seriesName: string }) =>
    tooltipHtml(`${name}, ${seriesName}`, []);
  return {
    ...baseOption(theme, { formatter }),
    dataZoom: [],
    xAxis: axis('km east', 'x'),
    yAxis: axis('km north', 'y'),
    series: [...dots, ...lines],
  };
}
