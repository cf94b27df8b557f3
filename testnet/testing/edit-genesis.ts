/** For tests only: changes the genesis of a development node before its first start. */
import { readFileSync, writeFileSync } from 'node:fs';
import { genesisFromJson } from '../../node/chain/protocol/genesis-file.ts';
import type { Genesis } from '../../node/chain/protocol/types.ts';
import { genesisFileText } from '../../node/daemon/setup/node-folder.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';

export function editGenesis(dataDir: string, edit: (genesis: Genesis) => Genesis): void {
  const path = dataFolder(dataDir).genesis;
  const { genesis } = genesisFromJson(readFileSync(path, 'utf8'));
  writeFileSync(path, genesisFileText(edit(genesis), { development: true }));
}

/**
 * Lengthens the order and reading windows by a step, for a test that needs one particular transaction in a block.
 * Block times are exponential: the demo's 12 s window has no block once in 400 times (e^-6), and a window of 24 s
 * once in 160,000.
 */
export function withWideWindows(genesis: Genesis): Genesis {
  const { params } = genesis;
  const windows = {
    firstStepDelayMs: params.firstStepDelayMs + params.stepMs,
    orderWindowMs: params.orderWindowMs + params.stepMs,
    readingWindowMs: params.readingWindowMs + params.stepMs,
  };
  return { ...genesis, params: { ...params, ...windows } };
}
