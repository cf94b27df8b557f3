/** Script embedded in HTML reports: adds an interactive chart in front of each static SVG. */
import { figureLayout } from '../figure-option.ts';
import type { ChartSpec } from '../spec.ts';
import { mountChart } from './mount.ts';

for (const holder of document.querySelectorAll<HTMLElement>('[data-chart]')) {
  const { title, chart } = JSON.parse(holder.dataset.chart!) as { title: string; chart: ChartSpec };
  const { option, size } = figureLayout(title, chart, document.body.querySelector('h1')!.clientWidth);
  const plot = Object.assign(document.createElement('div'), { role: 'img', ariaLabel: title, tabIndex: 0 });
  holder.prepend(plot);
  mountChart(plot, size).update(option);
  // Set last: this class hides the static SVG on screen.
  plot.className = 'plot';
}
