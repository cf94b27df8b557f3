/** The readings and prices that a test has set. They are part of the manifest, so they outlast restarts and copies. */
import { statSync } from 'node:fs';
import * as z from 'zod';
import { manifestPath, readManifestAs } from './folder.ts';

const count = z.int().min(0);

/** Each entry applies from its step on, and outranks those before it. */
export const Stated = z.strictObject({
  meters: z.array(z.strictObject({ fromStep: count, member: count, importWh: count, exportWh: count })),
  prices: z.array(z.strictObject({ fromStep: count, microEurPerKwh: z.int() })),
});
export type Stated = z.infer<typeof Stated>;

const StatedPart = z.object({ stated: Stated.optional() });

/** A member's energy in a step; undefined: that of its simulated home. */
export function findStatedEnergy(
  stated: Stated | undefined,
  member: number,
  step: number,
): Stated['meters'][number] | undefined {
  return stated?.meters.findLast((entry) => entry.member === member && entry.fromStep <= step);
}

/** The wholesale price of a step; undefined: that of the oracles' usual source. */
export function findStatedPrice(stated: Stated | undefined, step: number): number | undefined {
  return stated?.prices.findLast(({ fromStep }) => fromStep <= step)?.microEurPerKwh;
}

/** Returns a function that reads the manifest in `dir` whenever it has changed. That throws MANIFEST_DAMAGED. */
export function followStated(dir: string): () => Stated | undefined {
  let known: { version: string; stated: Stated | undefined } | undefined;

  return () => {
    const file = statSync(manifestPath(dir), { throwIfNoEntry: false });
    const version = `${file?.ino} ${file?.size} ${file?.mtimeMs}`;
    if (version !== known?.version) known = { version, stated: readManifestAs(StatedPart, dir)?.stated };
    return known.stated;
  };
}
