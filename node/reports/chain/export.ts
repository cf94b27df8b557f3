/** The CSV files of a running node's chain. */

import { mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { presetOf } from '../../community/configured.ts';
import { memberNames } from '../../community/file/plan.ts';
import { readManifest } from '../../community/folder.ts';
import { CONFIGURED_MARK, chainNameOf } from '../../community/genesis.ts';
import { writeFileAtomic } from '../../files/atomic-write.ts';
import { NEIGHBOURHOODS, type Neighbourhood } from '../../protocol/presets/neighbourhoods.ts';
import { PRESETS } from '../../protocol/presets/presets.ts';
import { callOf, type RpcCall } from '../../rpc/client-pool.ts';
import { collectChain } from './collect.ts';
import { blockchainCsv, prosumerCsv, type StepCalendar } from './csv.ts';

/** When the steps happen, as a node states it. */
export async function askCalendar(call: RpcCall): Promise<StepCalendar> {
  const [first, second, { tariff }] = await Promise.all([
    call('market_getStep', { step: 0 }),
    call('market_getStep', { step: 1 }),
    call('regulator_getPolicy'),
  ]);
  return {
    startMs: first.calendarMs,
    stepMs: second.calendarMs - first.calendarMs,
    ...(tariff.local && { timeZone: tariff.local.timeZone }),
  };
}

/** Neighbourhood and member names from the node's testnet, if its folder is at hand; else the shipped neighbourhoods. */
async function askNames(call: RpcCall): Promise<{ pool: readonly Neighbourhood[]; names: string[] }> {
  const { dataDir, chainName } = await call('node_info');
  const manifest = readManifest(join(dataDir, '..', '..'));
  if (manifest !== null && chainNameOf(manifest) === chainName) {
    return { pool: presetOf(manifest).community.pool, names: memberNames(manifest.community) };
  }
  const isPreset =
    PRESETS.some(({ name }) => chainName.startsWith(name)) && !chainName.includes(CONFIGURED_MARK);
  return { pool: isPreset ? NEIGHBOURHOODS : [], names: [] };
}

export interface ExportResult {
  files: string[];
  height: number;
  /** False: the node lacks the receipts of some blocks. */
  complete: boolean;
}

/** Writes both files; hash powers are unknown here and left out. Reads up to the node's final block. */
export async function exportCsv(
  url: string,
  options: { folder: string; steps: number | null },
): Promise<ExportResult> {
  const call = callOf({ url });
  const { finalHeight: height } = await call('chain_getInfo');
  const calendar = await askCalendar(call);
  const steps = options.steps ?? Number.POSITIVE_INFINITY;
  const data = await collectChain({ name: url, url }, { height, steps });
  const authors = [...new Set(data.blocks.map((block) => block.author))].sort();
  const miners = authors.map((member) => ({ member, hashPower: null }));
  const { pool, names } = await askNames(call);
  const folder = resolve(options.folder);
  mkdirSync(folder, { recursive: true });
  const contents = {
    'prosumer_stats.csv': prosumerCsv(data, calendar, pool, { names }),
    'blockchain_stats.csv': blockchainCsv(data, calendar, miners),
  };
  const files = Object.entries(contents).map(([name, content]) => {
    const path = join(folder, name);
    writeFileAtomic(path, content);
    return path;
  });
  return { files, height, complete: data.complete };
}
