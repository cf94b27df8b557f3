/** What the simulated homes of a testnet tell of themselves, step by step; none of it is on the chain. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { METERS, processFolder } from '../../community/folder.ts';
import type { ChainData } from './collect.ts';
import type { FlowsOf } from './steps.ts';
import type { Check } from './verdict.ts';

const wh = z.int().min(0);
/** Since step 0 began, but for the battery's charge: whole Wh, each rounded down. */
const HomeCounters = z.object({ loadWh: wh, pvWh: wh, storedWh: wh, lossWh: wh });
/** All homes at the end of a step, by member: a line of the file. */
const HomesLine = z.object({ step: wh, homes: z.record(z.string(), HomeCounters) });
export type HomesLine = z.infer<typeof HomesLine>;

/** In the folder where simulated meters keep their state: a line for each step, the same again where they were restarted. */
export function homesPath(folder: string): string {
  return join(folder, 'homes.jsonl');
}

/** What the homes did in each step; null for a member that has none, and for a step that none told of. */
export function readHomes(dir: string): FlowsOf {
  const path = homesPath(processFolder(dir, METERS));
  const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
  // What follows the last line's end is still being written.
  const lines = text.split('\n').slice(0, -1);
  const steps = new Map(
    lines.map((line) => {
      const { step, homes } = HomesLine.parse(JSON.parse(line));
      return [step, homes] as const;
    }),
  );
  return (member, step) => {
    const after = steps.get(step)?.[member];
    const before =
      step === 0 ? { loadWh: 0, pvWh: 0, storedWh: 0, lossWh: 0 } : steps.get(step - 1)?.[member];
    if (before === undefined || after === undefined) return null;
    return {
      loadWh: after.loadWh - before.loadWh,
      pvWh: after.pvWh - before.pvWh,
      storedWh: after.storedWh,
      chargedWh: after.storedWh + after.lossWh - before.storedWh - before.lossWh,
    };
  };
}

/**
 * Counters are rounded down: load, charge, loss and export on one side of a home's balance, PV and import on the other, at
 * both ends of a step.
 */
const ROUNDING_WH = 4;

/**
 * Load + charge - PV of a home is what its meter showed, import - export. Only steps are judged whose begin and end were
 * read, so that nothing is caught up. On a busy computer a meter may be read a little before the end: a step may fail, most
 * may not.
 */
export function homesCheck({ settlements }: Pick<ChainData, 'settlements'>, flowsOf: FlowsOf): Check {
  const read = new Set(
    settlements.flatMap(({ member, step, substituted }) => (substituted ? [] : [`${member} ${step}`])),
  );
  const gapsWh = settlements.flatMap(({ member, step, importWh, exportWh }) => {
    const isWhole = read.has(`${member} ${step}`) && (step === 0 || read.has(`${member} ${step - 1}`));
    const flows = isWhole ? flowsOf(member, step) : null;
    if (flows?.chargedWh === undefined) return [];
    return [Math.abs(flows.loadWh + flows.chargedWh - flows.pvWh - (importWh - exportWh))];
  });
  const apart = gapsWh.filter((gapWh) => gapWh > ROUNDING_WH).length;
  return {
    name: 'load, sun and battery of the homes agree with their meters in most steps',
    ok: 2 * apart <= gapsWh.length,
    detail: `readings compared: ${gapsWh.length}${apart === 0 ? '' : `, more than ${ROUNDING_WH} Wh apart: ${apart}`}`,
  };
}
