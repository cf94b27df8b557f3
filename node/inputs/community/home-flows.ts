/** Load, PV and battery of the simulated homes of a testnet, by step. None of it is on the chain. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { accountFromName } from '../../chain/protocol/accounts.ts';
import type { HomeModel } from '../../home/household/model.ts';
import { batteryOf } from './file/member-model.ts';
import { METERS, nodeFolder, processFolder } from './folder.ts';
import { startsWarm } from './home-models.ts';
import type { Manifest } from './manifest.ts';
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
  shortfallWh: wh.optional(),
  /** The meter's totals; files of earlier releases lack them. */
  importRegisterWh: wh.optional(),
  exportRegisterWh: wh.optional(),
});
/** One line of the file: the counters of all homes at the end of a step, by member. */
const HomesLine = z.object({ step: wh, homes: z.record(z.string(), HomeCounters) });
export type HomesLine = z.infer<typeof HomesLine>;

/** The file in the simulated meters' state folder. It has one line per step; a restart may repeat lines. */
export function homesPath(folder: string): string {
  return join(folder, 'homes.jsonl');
}

/** From `fromStep` until before `steps`. */
export interface StepRange {
  fromStep: number;
  steps: number;
}

/** The lines of some steps, from the meters' state folder; default: all. */
export function readHomesText(folder: string, range?: StepRange): string {
  const path = homesPath(folder);
  const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
  if (range === undefined) return text;

  const isWanted = (line: string) => {
    const step = Number(/^\{"step":(\d+)/.exec(line)?.[1]);
    return step >= range.fromStep && step < range.steps;
  };
  return text
    .split(/(?<=\n)/)
    .filter(isWanted)
    .join('');
}

/** Skips any text after the last newline: it is still being written. */
export function parseHomeLines(text: string): HomesLine[] {
  return text
    .split('\n')
    .slice(0, -1)
    .map((line) => HomesLine.parse(JSON.parse(line)));
}

/** A battery's charge before step 0. */
export function initialChargeWh(
  { community }: Manifest,
  member: number,
  readModel: () => HomeModel | undefined,
): number {
  if (community === undefined) return readModel()?.start?.stores.storedWh ?? 0;

  const listed = community.file.members[member];
  return (listed && batteryOf(listed, community.file.currency)?.initialWh) ?? 0;
}

/** As `combineHomeLines`, for the local testnet in `dir`. */
export function readHomes(dir: string) {
  const lines = parseHomeLines(readHomesText(processFolder(dir, METERS)));
  const manifest = lines.length === 0 ? null : readManifest(dir);

  return combineHomeLines(lines, (name) => {
    const node = manifest?.nodes.find(({ member }) => member === accountFromName(name));
    if (manifest === null || node === undefined) return 0;
    const feeds = startsWarm(manifest, node) ? { homeModel: HOME_MODEL_FILE } : {};
    return initialChargeWh(manifest, node.member!, () => readHomeModel(nodeFolder(dir, node.name), feeds));
  });
}

/** Returns a lookup of a home's flows in a step; null for a member without a home or a step without a record. */
export function combineHomeLines(lines: readonly HomesLine[], initialWh: (member: string) => number) {
  const steps = new Map(lines.map(({ step, homes }) => [step, homes]));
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
      ...(after.shortfallWh && { shortfallWh: after.shortfallWh - (before.shortfallWh ?? 0) }),
      storedWh: after.storedWh,
      chargedWh: after.storedWh + after.lossWh - before.storedWh - before.lossWh,
    };
  };
}
