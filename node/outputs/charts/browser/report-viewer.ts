/** Script embedded in HTML reports: adds an interactive chart in front of each static SVG. */
import { layOutChart } from '../report-option.ts';
import type { ChartSpec } from '../spec.ts';
import { mountChart } from './mount.ts';

/** The page's colours, which follow the reader's light or dark mode. */
const THEME = { text: 'var(--ink)', line: 'var(--line)', surface: 'var(--surface)', fontSize: 12 };

const heading = document.querySelector('h1')!;

/** Returns the function that lays the chart out for a width. */
function mountReportChart(holder: HTMLElement): (room: number) => void {
  const { title, chart } = JSON.parse(holder.dataset.chart!) as { title: string; chart: ChartSpec };
  const plot = Object.assign(document.createElement('div'), { role: 'img', ariaLabel: title, tabIndex: 0 });
  holder.prepend(plot);

  // Charts with the same x axis, such as the hours of the run, zoom together.
  const group = chart.kind === 'xy' ? JSON.stringify(chart.x) : undefined;
  const mounted = mountChart(plot, { size: layOutChart(title, chart).size, group });

  return (room) => {
    const { option, size } = layOutChart(title, chart, room, THEME);
    mounted.update(option, size);
    // Set last: this class hides the static SVG on screen.
    plot.className = 'plot';
  };
}

const charts = Array.from(document.querySelectorAll<HTMLElement>('[data-chart]'), mountReportChart);
let shownWidth = 0;

function layOut(): void {
  if (heading.clientWidth === shownWidth) return;

  shownWidth = heading.clientWidth;
  for (const draw of charts) draw(shownWidth);
}

layOut();
addEventListener('resize', layOut);
