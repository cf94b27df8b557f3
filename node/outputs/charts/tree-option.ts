/** ECharts options for a tree drawn from left to right, in which every branch has a lane of its own. */
import type { EChartsCoreOption } from 'echarts/core';
import type { TreeChart } from './spec.ts';
import { tooltipHtml } from './text.ts';
import { axisOption, baseOption, type Theme } from './xy-option.ts';

/** By node. The child that reaches furthest stays in its parent's lane; later forks lie nearer, so no links cross. */
export function assignLanes({ nodes }: TreeChart): number[] {
  const reach = nodes.map(({ x }) => x);
  const children = nodes.map((): number[] => []);
  for (let node = nodes.length - 1; node > 0; node--) {
    const parent = nodes[node]!.parent!;
    reach[parent] = Math.max(reach[parent]!, reach[node]!);
    children[parent]!.push(node);
  }

  const lanes = nodes.map(() => 0);
  const waiting = [0];
  let lane = 0;
  for (let node = waiting.pop(); node !== undefined; node = waiting.pop()) {
    lanes[node] = lane;
    if (children[node]!.length === 0) lane++;
    waiting.push(...children[node]!.sort((a, b) => reach[a]! - reach[b]!));
  }
  return lanes;
}

export function treeOption(chart: TreeChart, theme: Theme): EChartsCoreOption {
  const { nodes, groups, columns, unit } = chart;
  const lanes = assignLanes(chart);
  const lastLane = Math.max(...lanes);
  const width = Math.max(...nodes.map(({ x }) => x)) || 1;
  const isDense = lastLane > 20;

  const links = groups.map(({ colour }, group) => ({
    type: 'line',
    symbol: 'none',
    silent: true,
    z: 2 + group,
    lineStyle: { color: colour, width: (isDense ? 1 : 2) + group, cap: 'round' },
    data: nodes.flatMap(({ parent, x, linkGroup }, node) => {
      if (parent === null || linkGroup !== group) return [];
      const start = nodes[parent]!.x;
      const lane = lanes[node];
      return [
        [start, lanes[parent]],
        [start, lane],
        [x, lane],
        [null, null],
      ];
    }),
  }));

  const dots = groups.map(({ name, colour }, i) => ({
    type: 'scatter',
    name,
    color: colour,
    z: 6,
    itemStyle: { opacity: 1, borderColor: theme.surface },
    labelLayout: { hideOverlap: true },
    data: nodes.flatMap(({ x, group, symbol, label }, node) => {
      if (symbol === null || group !== i) return [];
      const align = x < 0.1 * width ? 'left' : x > 0.9 * width ? 'right' : 'center';
      return {
        value: [x, lanes[node], node],
        symbol,
        symbolSize: symbol === 'rect' ? 16 : isDense ? 8 : 12,
        label: {
          show: label !== '',
          formatter: () => label,
          position: symbol === 'rect' ? 'bottom' : 'top',
          lineHeight: 15,
          align,
          color: theme.text,
        },
      };
    }),
  }));

  const formatter = ({ value }: { value: number[] }) => {
    const [name, ...cells] = nodes[value[2]!]!.cells;
    return tooltipHtml(
      name!,
      cells.map((cell, i) => [columns[i + 1]!, cell]),
    );
  };
  const margin = Math.max(0.8, 0.1 * lastLane);
  return {
    ...baseOption(theme, { formatter }),
    dataZoom: [],
    xAxis: { ...axisOption({ name: unit }, theme), splitLine: { show: false } },
    yAxis: { type: 'value', show: false, inverse: true, min: -margin, max: lastLane + margin },
    series: [...dots, ...links],
  };
}
