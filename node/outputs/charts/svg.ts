/** Renders a chart to a standalone SVG document without a browser. */

import { init, setPlatformAPI } from 'echarts/core';
import { escapeMarkup } from '../../platform/util/text.ts';
import { layOutChart } from './report-option.ts';
import type { ChartSpec } from './spec.ts';

// ECharts' built-in estimate is too narrow for fonts such as DejaVu Sans, so labels would overlap.
setPlatformAPI({
  measureText: (text, font) => ({ width: 0.6 * text.length * Number(font?.match(/([\d.]+)px/)?.[1] ?? 12) }),
});

/** Deterministic. `id` prefixes element IDs and must be unique within a page. */
export function renderSvg(id: string, title: string, spec: ChartSpec): string {
  const { option, size } = layOutChart(title, spec);
  const chart = init(null, null, { renderer: 'svg', ssr: true, ...size });
  try {
    chart.setOption({ ...option, dataZoom: [] });
    // Hover classes and IDs are numbered per process. Text cannot match: its quotes and brackets are escaped.
    return chart
      .renderToSVGString()
      .replace(/<style[\s\S]*?<\/style>| (?:class|ecmeta_\w+)="[^"]*"/g, '')
      .replace(/(?<=id="|="url\(#)zr\d+/g, `figure-${id}`)
      .replace('<svg ', () => `<svg role="img" aria-label="${escapeMarkup(title)}" `);
  } finally {
    chart.dispose();
  }
}
