/** The one palette of the dashboard and the reports. */

const GREEN = '#009e73';

/** Colours of data, by meaning. Each has a contrast of at least 3:1 on light pages, dark pages and paper. */
export const COLOURS = {
  /** Solar output, and what a home covers by itself. */
  solar: '#bd8800',
  load: '#9467d6',
  battery: '#1a9db5',
  /** Energy between members, and its price. Where it is split by kind of trade, P2P keeps the colour. */
  shared: GREEN,
  p2p: GREEN,
  /** The auction, or the local market as a whole. */
  auction: '#2f7fd1',
  netting: '#d55e00',
  gridImport: '#6f7885',
  gridExport: '#b08968',
  forecast: '#cc6fa5',
  /** What a result is compared with: a capacity, an expected share, a run without the policy. */
  reference: '#8f8f8f',
  /** A loss, or a limit that was exceeded. */
  loss: '#d9403a',
} as const;

/** Colours of text and backgrounds. */
export const PAGE_COLOURS = {
  ground: { light: '#f6f7f4', dark: '#101614' },
  surface: { light: '#ffffff', dark: '#18211d' },
  ink: { light: '#15211c', dark: '#e8efeb' },
  quiet: { light: '#52605a', dark: '#a3b2ab' },
  line: { light: '#d5dcd7', dark: '#33413b' },
  accent: { light: '#08694d', dark: '#5fd3ab' },
  'accent-ink': { light: '#ffffff', dark: '#08130e' },
  'warn-ground': { light: '#fff3d6', dark: '#3a3013' },
  bad: { light: '#a3231f', dark: '#ff9a93' },
  'bad-ground': { light: '#fde7e5', dark: '#3d1a18' },
} as const;

/** A style sheet with every colour as a variable, such as `--ink` or `--gridImport`. It follows the reader's mode. */
export function writePaletteCss(): string {
  const page = Object.entries(PAGE_COLOURS).map(
    ([name, { light, dark }]) => `--${name}:light-dark(${light},${dark})`,
  );
  const data = Object.entries(COLOURS).map(([name, colour]) => `--${name}:${colour}`);

  return `:root{color-scheme:light dark;${[...page, ...data].join(';')}}`;
}
