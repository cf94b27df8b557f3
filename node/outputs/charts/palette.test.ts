import { expect, it } from 'vitest';
import { COLOURS, PAGE_COLOURS } from './palette.ts';

/** Relative luminance, as WCAG 2 defines it. */
function measureLuminance(hex) {
  const [red, green, blue] = [1, 3, 5]
    .map((at) => Number.parseInt(hex.slice(at, at + 2), 16) / 255)
    .map((value) => (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4));
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

it.each(['light', 'dark'])('gives every colour of data a contrast of 3:1 on a %s page', (mode) => {
  for (const [name, colour] of Object.entries(COLOURS)) {
    const ratio = (measureLuminance(colour) + 0.05) / (measureLuminance(PAGE_COLOURS.surface[mode]) + 0.05);
    expect(Math.max(ratio, 1 / ratio), name).toBeGreaterThanOrEqual(3);
  }
});
