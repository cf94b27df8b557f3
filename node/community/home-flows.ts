/** Load, PV and battery of the simulated homes of a testnet, by step. None of it is on the chain. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { accountFromName } from '../protocol/accounts.ts';
import { batteryOf } from './file/member-model.ts';
import { METERS, nodeFolder, processFolder } from './folder.ts';
import { startsWarm } from './home-models.ts';
import { readManifest } from './manifest-file.ts';
import { HOME_MODEL_FILE, readHomeModel } from './model-file.ts';

const wh = z.int().min(0);
/**
 * Cumulative since step 0, except the battery's charge; whole Wh, each rounded down. `loadWh` includes `flexibleWh`,
 * and `pvWh` excludes `curtailedWh`; absent: 0.
 */
const HomeCounters = z.object({
  loadWh: wh,
  pvWh: wh,
  storedWh: wh,
  lossWh: wh,
  flexibleWh: wh.optional(),
  curtailedWh: wh.optional(),
});
/** One line of the file: the counters of all homes at the end of a step, by member. */
const HomesLine = z.object({ step: wh, homes: z.record(z.string(), HomeCounters) });
export type HomesLine = z.infer<typeof HomesLine>;

/** The file in the simulated meters' state folder. It has one line per step; a restart may repeat lines. */
export function homesPath(folder: string): string {
  return join(folder, 'homes.jsonl');
}

/** The batteries' charge before step 0, by member. */
function readInitialCharges(dir: string): (number | undefined)[] {
  const manifest = readManifest(dir);
  if (manifest === null) return [];

  const file = manifest.community?.file;
  if (file) return file.members.map((member) => batteryOf(member, file.currency)?.initialWh);

  const chargesWh: (number | undefined)[] = [];
  for (const node of manifest.nodes.filter((each) => startsWarm(manifest, each))) {
    const model = readHomeModel(nodeFolder(dir, node.name), { homeModel: HOME_MODEL_FILE });
    chargesWh[node.member!] = model?.start?.stores.storedWh;
  }
  return chargesWh;
}

/** Returns a lookup of a home's flows in a step; null for a member without a home or a step without a record. */
export function readHomes(dir: string) {
  const path = homesPath(processFolder(dir, METERS));
  const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
  // Skip any text after the last newline: it is still being written.
  const lines = text.split('\n').slice(0, -1);
  const steps = new Map(
    lines.map((line) => {
      const { step, homes } = HomesLine.parse(JSON.parse(line));
      return [step, homes] as const;
    }),
  );
  const chargesWh = steps.size === 0 ? [] : readInitialCharges(dir);
  const initialWh = (member: string) => chargesWh[accountFromName(member)!] ?? 0;
  return (member: string, step: number) => {
    const after = steps.get(step)?.[member];
    const before: HomesLine['homes'][string] | undefined =
      step === 0
        ? { loadWh: 0, pvWh: 0, storedWh: initialWh(member), lossWh: 0 }
        : steps.get(step - 1)?.[member];
    if (before === undefined || after === undefined) return null;
    return {
      loadWh: after.loadWh - before.loadWh,
      pvWh: after.pvWh - before.pvWh,
      flexibleWh: (after.flexibleWh ?? 0) - (before.flexibleWh ?? 0),
      curtailedWh: (after.curtailedWh ?? 0) - (before.curtailedWh ?? 0),
      storedWh: after.storedWh,
      chargedWh: after.storedWh + after.lossWh - before.storedWh - before.lossWh,
    };
  };
}
