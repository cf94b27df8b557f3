/** Synthetic captures in the formats of real devices, with the expected energy of each. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { PayloadMap } from '../devices.ts';
import type { Registers } from '../reading.ts';

const pathOf = (name: string) => fileURLToPath(new URL(`fixtures/${name}`, import.meta.url));
const expected: Record<string, Registers & { device: PayloadMap; timeZone: string }> = JSON.parse(
  readFileSync(pathOf('expected.json'), 'utf8'),
);

export const CAPTURES = Object.entries(expected).map(([name, { device, timeZone, ...energy }]) => ({
  name,
  path: pathOf(name),
  map: device,
  timeZone,
  energy,
}));
