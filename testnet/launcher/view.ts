/** The live view of a testnet: pure text rendering of observations, and in-place terminal output. */
import type pc from 'picocolors';
import { currencyOf } from '../../node/chain/protocol/locale.ts';
import { kwhText, priceText } from '../../node/outputs/reports/format.ts';
import { toPrintable } from '../../node/outputs/reports/terminal/colors.ts';
import type { CommunityView, NodeView, TestnetView } from './observe.ts';

export type Colors = ReturnType<typeof pc.createColors>;

export interface ViewFrame {
  title: string;
  view: TestnetView;
  steps: number;
  /** 0 to 1. */
  progress: number;
  /** Wall time still expected. */
  /** Null while the clock's speed is unknown. */
  remainingMs: number | null;
  roles: ReadonlyMap<string, readonly string[]>;
}

const BAR_CELLS = 32;
const PROGRESS_PER_LINE = 0.1;

/** Formats a duration as m:ss. */
export function durationText(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
}

function hashRateText(hashesPerSecond: number | null): string {
  return hashesPerSecond === null ? '-' : `${(hashesPerSecond / 1000).toFixed(1)} kH/s`;
}

function nodeLine(node: NodeView, frame: ViewFrame, colors: Colors): string {
  const roles = frame.roles.get(node.name) ?? [];
  const name = node.name.padEnd(5);
  if (node.up === null) return `${name} ${node.isSlow ? colors.yellow('SLOW') : colors.red('DOWN')}`;

  const { height, hash, finalHeight, peers, hashesPerSecond } = node.up;
  const mined = node.seat && frame.view.community?.blocksPerMiner[node.seat];
  const cells = [
    String(height).padStart(7),
    hash.slice(0, 10).padStart(12),
    String(finalHeight).padStart(7),
    String(peers).padStart(6),
    String(mined ?? '-').padStart(6),
    hashRateText(hashesPerSecond).padStart(11),
  ];
  const duties = ['miner', 'oracle', 'regulator'].filter((role) => roles.includes(role));
  return `${name}${cells.join('')}  ${duties.join(' ')}`.trimEnd();
}

/** The auction's price range; empty if it matched nothing, which is usual when contracts cover the orders. */
function pricesText(community: CommunityView): string {
  if (community.prices === null) return '';

  const prices = community.prices.microEurPerKwh;
  const low = priceText(Math.min(...prices), { decimals: 3 });
  const high = priceText(Math.max(...prices), { decimals: 3 });
  const range = low === high ? low : `${low}-${high}`;
  return `auction at ${range} ${currencyOf(community)}/kWh`;
}

const formatKwh = (wh: number): string => `${kwhText(wh, { decimals: 1 })} kWh`;

function stepText(community: CommunityView, steps: number): string {
  if (community.step < 0) return `before step 0 of ${steps}`;
  return community.step < steps
    ? `step ${community.step} of 0-${steps - 1}`
    : 'waiting until the last step is final';
}

/** Why a view has no market summary. */
export function noSummaryText(isAnyUp: boolean): string {
  return isAnyUp ? 'no full node returned the market summary in time' : 'no node is reachable';
}

function communityLines(frame: ViewFrame, colors: Colors): string[] {
  const { community } = frame.view;
  if (community === null) return [colors.red(noSummaryText(frame.view.nodes.some(({ up }) => up !== null)))];

  const { step, height, finalHeight, finality, p2pWh, auctionWh, gridBuyWh, gridSellWh } = community;
  const heading = colors.bold(stepText(community, frame.steps));
  const chain = `Chain   ${height} blocks, ${finalHeight} of them final${finality ? '' : '; too few miners are active'}`;

  // The homes trade on after the last step, so these totals would exceed the summary's.
  if (step >= frame.steps) return [heading, chain];

  return [
    `${heading}   ${pricesText(community)}`.trimEnd(),
    `Trades  ${formatKwh(p2pWh)} negotiated and ${formatKwh(auctionWh)} by auction`,
    `Grid    ${formatKwh(gridBuyWh)} bought and ${formatKwh(gridSellWh)} sold`,
    chain,
  ];
}

/** The last step may become final later than expected, and the checks follow it. */
const limitProgress = (progress: number): number => Math.min(0.99, Math.max(0, progress));

function formatTimeLeft(ms: number | null): string {
  if (ms === null) return 'starting';
  return ms < 500 ? 'finishing' : `${durationText(ms)} left`;
}

/** Draws a progress bar, such as `[#####-----] 42 %  3:10 left`. */
export function progressBar(progress: number, remainingMs: number | null): string {
  const share = limitProgress(progress);
  const done = Math.floor(share * BAR_CELLS);
  const percent = `${Math.floor(100 * share)} %`.padStart(5);
  return `[${'#'.repeat(done)}${'-'.repeat(BAR_CELLS - done)}] ${percent}  ${formatTimeLeft(remainingMs)}`;
}

/** The whole frame, one string per line. */
export function renderFrame(frame: ViewFrame, colors: Colors): string[] {
  // A row for every light node would push the progress bar off the screen.
  const { nodes } = frame.view;
  const shown = nodes.filter(({ name, up }) => up === null || !frame.roles.get(name)?.includes('light'));
  const hidden = nodes.length - shown.length;

  return [
    colors.bold(frame.title),
    ...communityLines(frame, colors),
    '',
    colors.dim('node  blocks      newest  final peers mined  hash rate  roles'),
    ...shown.map((node) => nodeLine(node, frame, colors)),
    ...(hidden > 0 ? [colors.dim(`and ${hidden} light nodes`)] : []),
    '',
    colors.cyan(progressBar(frame.progress, frame.remainingMs)),
  ];
}

/** One line for a log or a pipe. */
export function plainLine(frame: ViewFrame): string {
  const { community, nodes } = frame.view;
  const slow = nodes.filter((node) => node.isSlow).length;
  const up = nodes.filter((node) => node.up !== null).length + slow;
  const count = `nodes ${up}/${nodes.length}${slow > 0 ? ` (${slow} slow)` : ''}`;
  if (community === null) return `${noSummaryText(up > 0)}  ${count}`;

  const isTrading = community.step >= 0 && community.step < frame.steps;
  const isHealthy = nodes.every((node) => node.up !== null);
  return [
    `${Math.floor(100 * limitProgress(frame.progress))} %`.padStart(5),
    stepText(community, frame.steps),
    ...(isTrading ? [`${formatKwh(community.p2pWh + community.auctionWh)} traded`] : []),
    isHealthy ? `${community.finalHeight} final blocks` : count,
    formatTimeLeft(frame.remainingMs),
  ].join('  ');
}

/** Returns a function that gives a plain line for each new step, or tenth of the run without one; otherwise null. */
export function createStepLines(): (frame: ViewFrame) => string | null {
  let shownStep = Number.NEGATIVE_INFINITY;
  let shownProgress = 0;
  let isOutageShown = false;

  return (frame) => {
    const { community } = frame.view;
    if (community === null) {
      if (isOutageShown) return null;
      isOutageShown = true;
      return plainLine(frame);
    }

    const step = Math.max(-1, Math.min(community.step, frame.steps));
    if (step <= shownStep && frame.progress < shownProgress + PROGRESS_PER_LINE) return null;

    shownStep = Math.max(step, shownStep);
    shownProgress = frame.progress;
    isOutageShown = false;
    return plainLine(frame);
  };
}

/** Cuts a line to a width without counting colour sequences. */
export function fitLine(line: string, width: number): string {
  let shown = 0;
  let out = '';
  // biome-ignore lint/suspicious/noControlCharactersInRegex: colours are control sequences
  for (const part of line.split(/(\x1b\[[0-9;]*m)/)) {
    if (part.startsWith('\x1b[')) out += part;
    else {
      const kept = [...part].slice(0, Math.max(0, width - shown)).join('');
      shown += kept.length;
      out += kept;
    }
  }

  return out;
}

export interface Screen {
  draw(lines: readonly string[]): void;
  /** Leaves the last frame on the screen. */
  end(): void;
}

/** Redraws in place: moves the cursor up over the last frame, then clears each line that it writes. */
export function createScreen(out: { write(text: string): unknown; columns?: number; rows?: number }): Screen {
  let drawn = 0;
  return {
    draw(lines) {
      const rows = Math.max(1, (out.rows ?? 50) - 1);
      const visible = lines
        .slice(0, rows)
        .map((line) => fitLine(toPrintable(line), (out.columns ?? 100) - 1));

      const up = drawn > 0 ? `\x1b[${drawn}A` : '';
      out.write(`${up}${visible.map((line) => `\r\x1b[2K${line}\n`).join('')}\x1b[0J`);
      drawn = visible.length;
    },
    end() {
      drawn = 0;
    },
  };
}
