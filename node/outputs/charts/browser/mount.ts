/** Attaches an interactive chart to a DOM element. */
import { connect, type EChartsCoreOption, init } from 'echarts/core';

type Size = { width: number; height: number };

export interface MountedChart {
  /** Replaces the data and keeps the zoomed range. */
  update(option: EChartsCoreOption, size?: Size): void;
  dispose(): void;
}

type Zoom = Record<'start' | 'end' | 'startValue' | 'endValue', number>;

/** Without `size`, the chart follows the size of `element`. The charts of a `group` share zoom and pointer. */
export function mountChart(
  element: HTMLElement,
  { size, group }: { size?: Size; group?: string | undefined } = {},
): MountedChart {
  const chart = init(element, null, { renderer: 'svg', ...size });
  if (group !== undefined) {
    chart.group = group;
    connect(group);
  }

  const observer = new ResizeObserver(() => chart.resize());
  if (size === undefined) observer.observe(element);
  // ECharts consumes every wheel event; the page must still scroll unless Ctrl is held.
  const listeners = new AbortController();
  for (const type of ['wheel', 'mousewheel']) {
    const filter = (event: Event) => (event as WheelEvent).ctrlKey || event.stopPropagation();
    element.addEventListener(type, filter, { capture: true, passive: true, signal: listeners.signal });
  }
  // Stored as axis values: ECharts keeps percentages, which drift as live data arrives.
  let range: Partial<Zoom> = {};
  chart.on('datazoom', () => {
    const { start, end, startValue, endValue } = (chart.getOption().dataZoom as Zoom[])[0]!;
    range = end - start > 99.9 ? { start: 0, end: 100 } : { startValue, endValue };
  });
  chart.getZr().on('dblclick', () => chart.dispatchAction({ type: 'dataZoom', start: 0, end: 100 }));
  return {
    update(option, newSize) {
      if (newSize !== undefined) chart.resize(newSize);
      const dataZoom = (option.dataZoom as object[]).map((control) => ({ ...control, ...range }));
      chart.setOption({ ...option, dataZoom }, { replaceMerge: 'series' });
    },
    dispose() {
      listeners.abort();
      observer.disconnect();
      chart.dispose();
    },
  };
}
