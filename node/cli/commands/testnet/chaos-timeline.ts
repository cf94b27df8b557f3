/** Draws a scenario's timeline as one SVG: the faults, the top and final heights, the running miners, and a lane for each node. */
import type { NodeState, Period, Timeline } from '../../../../testnet/chaos/timeline.ts';
import { describeCount } from '../../../daemon/testnet-support/quorum.ts';
import { escapeMarkup } from '../../../platform/util/text.ts';

/** In pixels. */
const WIDTH = 900;
const PLOT = { left: 48, right: 826, height: 170 };
const MINERS_HEIGHT = 72;
const ROW = 18;
const CHARACTER = 7;
/** Like faults that are closer than this share a label. */
const NEAR = 24;

const MAX_LABEL_ROWS = 8;
const MAX_LABEL_LENGTH = 60;

const STATES: Record<NodeState, string> = {
  tip: 'at the tip',
  behind: 'behind',
  forked: 'on another branch',
  down: 'down or paused',
  silent: 'no answer yet',
};

const STYLE = `.timeline{min-width:44rem;font-size:12px}.timeline text{fill:var(--ink)}
.timeline .end{text-anchor:end}.timeline .middle{text-anchor:middle}.timeline .inside{fill:#fff}
.timeline path{fill:none}.grid{stroke:var(--line)}.fault{stroke:var(--quiet);stroke-dasharray:3 3}
.top{stroke:var(--quiet);stroke-width:1.5}.final{stroke:var(--auction);stroke-width:2.5}.stall{fill:var(--warn-ground)}
.miners{stroke:var(--ink);stroke-width:2}.quorum{stroke:var(--loss);stroke-width:1.5;stroke-dasharray:6 3}.shortage{fill:var(--loss);opacity:.18}
.tip{fill:var(--shared);opacity:.3}.behind{fill:var(--solar)}.forked{fill:var(--load)}.down{fill:var(--loss)}.silent{fill:var(--reference)}
.timeline .label{paint-order:stroke;stroke:var(--surface);stroke-width:4}`;

/** Gives the x of a time. */
type Scale = (ms: number) => number;

interface Label {
  x: number;
  text: string;
}

const round = (pixels: number): number => Math.round(10 * pixels) / 10;
const formatTime = (ms: number): string => `${Math.round(ms / 1000)} s`;

function drawText(x: number, y: number, text: string, style = ''): string {
  return `<text x="${round(x)}" y="${round(y)}" class="${style}">${escapeMarkup(text)}</text>`;
}

function drawPeriod(
  toX: Scale,
  { fromMs, untilMs }: Period,
  box: { y: number; height: number; style: string; title: string },
): string {
  const width = round(Math.max(1, toX(untilMs) - toX(fromMs)));
  const title = escapeMarkup(`${box.title} from ${formatTime(fromMs)} to ${formatTime(untilMs)}`);
  return `<rect x="${toX(fromMs)}" y="${box.y}" width="${width}" height="${box.height}" class="${box.style}"><title>${title}</title></rect>`;
}

/** Lists round whole numbers in a range, with at most `most` gaps between them. */
function listTicks(low: number, high: number, most: number): number[] {
  const least = Math.max(1, (high - low) / most);
  const step = [1, 2, 5, 10].map((n) => n * 10 ** Math.floor(Math.log10(least))).find((n) => n >= least)!;

  const ticks: number[] = [];
  for (let tick = Math.ceil(low / step) * step; tick <= high; tick += step) ticks.push(tick);
  return ticks;
}

/** Gives a series of one action on several nodes a single label, such as "kill 9 nodes". */
function labelFaults({ faults }: Timeline, toX: Scale): Label[] {
  const series: { x: number; lastX: number; action: string; nodes: string[] }[] = [];
  for (const fault of faults) {
    const { atMs, text, action = text } = fault;
    const nodes = fault.action === undefined ? [] : [fault.node!];
    const x = toX(atMs);
    const last = series.at(-1);

    if (last?.action === action && x - last.lastX < NEAR) {
      last.lastX = x;
      last.nodes.push(...nodes);
    } else series.push({ x, lastX: x, action, nodes });
  }

  return series.map(({ x, action, nodes }) => {
    const text = `${action} ${nodes.length > 3 ? `${nodes.length} nodes` : nodes.join(', ')}`.trim();
    return { x, text: text.length > MAX_LABEL_LENGTH ? `${text.slice(0, MAX_LABEL_LENGTH)}…` : text };
  });
}

/** Puts each label into the first row with room. One that finds none is left out. */
function placeLabels(labels: readonly Label[], rows: number): (Label & { left: number; row: number })[] {
  const ends = new Array<number>(rows).fill(0);

  return labels.flatMap((label) => {
    const width = CHARACTER * label.text.length;
    const left = Math.min(label.x + 4, WIDTH - width);
    const row = ends.findIndex((end) => end < left);
    if (row < 0) return [];

    ends[row] = left + width + CHARACTER;
    return { ...label, left, row };
  });
}

function drawStalls({ stalls }: Timeline, toX: Scale, y: number): string[] {
  const box = { y, height: PLOT.height, style: 'stall', title: 'no new final block' };
  const labels = stalls.map(({ fromMs, untilMs, hasEnded }) => ({
    x: toX(fromMs),
    text: `finality stalls at ${formatTime(fromMs)}, ${hasEnded ? `resumes at ${formatTime(untilMs)}` : 'until the end'}`,
  }));

  return [
    ...stalls.map((stall) => drawPeriod(toX, stall, box)),
    ...placeLabels(labels, 2).map(({ left, row, text }) => drawText(left, y + 14 + ROW * row, text)),
  ];
}

function drawHeights({ heights }: Timeline, toX: Scale, y: number): string[] {
  const first = heights[0];
  const last = heights.at(-1);
  if (!first || !last) return [];

  // The two rows at the top are for the stalls' labels.
  const low = first.final;
  const high = heights.reduce((most, { top }) => Math.max(most, top), low + 1);
  const toY = (height: number) =>
    round(y + PLOT.height - ((PLOT.height - 2 * ROW) * (height - low)) / (high - low));

  const grid = listTicks(low, high, 5).flatMap((height) => [
    `<path class="grid" d="M${PLOT.left} ${toY(height)}H${PLOT.right}"/>`,
    drawText(PLOT.left - 6, toY(height) + 4, String(height), 'end'),
  ]);
  const curves = (['top', 'final'] as const).map((name) => {
    const steps = heights.map((point) => `H${toX(point.atMs)}V${toY(point[name])}`);
    return `<path class="${name}" d="M${toX(first.atMs)} ${toY(first[name])}${steps.join('')}"/>`;
  });

  return [
    ...grid,
    ...curves,
    drawText(PLOT.left - 6, y + 14, 'height', 'end'),
    drawText(PLOT.right + 5, Math.min(toY(last.top), toY(last.final) - 14) + 4, `top ${last.top}`),
    drawText(PLOT.right + 5, toY(last.final) + 4, `final ${last.final}`),
  ];
}

/** Draws the running miners against the quorum, and shades the times when they are too few. */
function drawMiners({ miners: periods }: Timeline, toX: Scale, y: number): string[] {
  const first = periods[0];
  const last = periods.at(-1);
  if (!first || !last) return [];

  // The top row is for the title.
  const most = Math.max(...periods.flatMap(({ miners, quorum }) => [miners, quorum]));
  const toY = (count: number) => round(y + MINERS_HEIGHT - ((MINERS_HEIGHT - ROW) * count) / most);

  const shortages = periods
    .filter(({ miners, quorum }) => miners < quorum)
    .map((period) =>
      drawPeriod(toX, period, {
        y: y + ROW,
        height: MINERS_HEIGHT - ROW,
        style: 'shortage',
        title: describeCount(period),
      }),
    );
  const curves = (['miners', 'quorum'] as const).map((name) => {
    const steps = periods.map((period) => `V${toY(period[name])}H${toX(period.untilMs)}`);
    return `<path class="${name}" d="M${toX(first.fromMs)} ${toY(first[name])}${steps.join('')}"/>`;
  });

  const quorumY = toY(last.quorum);
  const minersY = toY(last.miners);
  const apartY =
    last.miners < last.quorum ? Math.max(minersY, quorumY + 14) : Math.min(minersY, quorumY - 14);
  return [
    `<path class="grid" d="M${PLOT.left} ${toY(0)}H${PLOT.right}"/>`,
    ...shortages,
    ...curves,
    drawText(
      PLOT.left,
      y + 11,
      'running miners that reach each other, and the quorum that finality needs',
      'label',
    ),
    ...[0, most].map((count) => drawText(PLOT.left - 6, toY(count) + 4, String(count), 'end')),
    drawText(PLOT.right + 5, apartY + 4, `miners ${last.miners}`),
    drawText(PLOT.right + 5, quorumY + 4, `quorum ${last.quorum}`),
  ];
}

function drawLane({ name, periods }: Timeline['lanes'][number], toX: Scale, y: number): string[] {
  const bars = periods.flatMap(({ state, ...period }) => {
    const bar = drawPeriod(toX, period, {
      y,
      height: ROW - 3,
      style: state,
      title: `${name}: ${STATES[state]}`,
    });

    const text = state === 'down' ? state : STATES[state];
    const hasRoom = toX(period.untilMs) - toX(period.fromMs) > CHARACTER * (text.length + 1);
    return state !== 'tip' && hasRoom ? [bar, drawText(toX(period.fromMs) + 4, y + 12, text, 'inside')] : bar;
  });
  return [drawText(PLOT.left - 6, y + 12, name, 'end'), ...bars];
}

function drawLegend(y: number): string[] {
  const parts: string[] = [];
  let x = PLOT.left;

  for (const [state, text] of Object.entries(STATES)) {
    parts.push(
      `<rect x="${x}" y="${y - 10}" width="12" height="12" class="${state}"/>`,
      drawText(x + 16, y, text),
    );
    x += 28 + CHARACTER * text.length;
  }
  return [...parts, drawText(PLOT.right, y, 'seconds of chain time', 'end')];
}

export function drawTimeline(timeline: Timeline): string {
  const { endMs, lanes } = timeline;
  const toX: Scale = (ms) => round(PLOT.left + ((PLOT.right - PLOT.left) * ms) / Math.max(1, endMs));
  const faults = labelFaults(timeline, toX);
  const labels = placeLabels(faults, MAX_LABEL_ROWS);

  const plotY = ROW * Math.max(0, ...labels.map(({ row }) => row + 1));
  const minersY = plotY + PLOT.height + 8;
  const lanesY = minersY + MINERS_HEIGHT + 12;
  const axisY = lanesY + ROW * lanes.length;

  const parts = [
    ...labels.map(({ x, row }) => `<path class="fault" d="M${x} ${ROW * row}V${plotY}"/>`),
    ...labels.map(({ left, row, text }) => drawText(left, ROW * row + 12, text, 'label')),
    ...drawStalls(timeline, toX, plotY),
    ...labels.map(({ x }) => `<path class="fault" d="M${x} ${plotY + ROW}V${lanesY}"/>`),
    ...drawHeights(timeline, toX, plotY),
    ...drawMiners(timeline, toX, minersY),
    ...lanes.flatMap((lane, i) => drawLane(lane, toX, lanesY + ROW * i)),
    ...listTicks(0, endMs / 1000, 14).map((tick) =>
      drawText(toX(1000 * tick), axisY + 12, String(tick), 'middle'),
    ),
    ...drawLegend(axisY + 2 * ROW),
  ];

  const unlabelled = faults.length - labels.length;
  const caption = `<figcaption>Faults without room for a label: ${unlabelled}. The events below list them all.</figcaption>`;
  return `<style>${STYLE}</style><figure class="wide" tabindex="0">
<svg class="timeline" viewBox="0 0 ${WIDTH} ${axisY + 2.5 * ROW}" role="img" aria-label="Timeline of the faults, the heights, the running miners and each node's state">
${parts.join('\n')}
</svg>${unlabelled > 0 ? caption : ''}</figure>`;
}
