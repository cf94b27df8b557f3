/** The daily load of the Prosumers project's homes, for `polito-2025` and `--config`. */
import { createRng, deriveSeed } from '../../platform/util/rng.ts';

/** That project's factors on a home's base load, each with the last local hour in which it applies. */
const BANDS = [
  { lastHour: 5, factor: 0.3 },
  { lastHour: 8, factor: 1.2 },
  { lastHour: 16, factor: 0.7 },
  { lastHour: 21, factor: 1.5 },
  { lastHour: 23, factor: 0.8 },
];

/** Mean power by local hour: a base of 500 to 1,500 W, times the hour's factor, within 10 %. Every day is the same. */
export function drawSeedLoad(seed: bigint, member: number): number[] {
  const rng = createRng(deriveSeed(seed, `daily load ${member}`));
  const baseW = 500 + 1000 * rng.next();

  return Array.from({ length: 24 }, (_, hour) => {
    const { factor } = BANDS.find(({ lastHour }) => hour <= lastHour)!;
    return Math.round(baseW * factor * (0.9 + 0.2 * rng.next()));
  });
}
