/** The upgrade file in a miner's data folder. */
import { existsSync } from 'node:fs';
import type { Core } from '../../../chain/core/node.ts';
import type { Violation } from '../../../chain/market/violation.ts';
import type { Transaction } from '../../../chain/protocol/types.ts';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { assert, WattmeshError } from '../../../platform/util/errors.ts';
import type { UpgradeFile } from '../../rpc/schema/upgrade.ts';
import { readUpgradeFile, upgradeFileText } from './file.ts';
import { upgradeTransaction } from './signatures.ts';

export interface InstalledUpgrade {
  file(): UpgradeFile | null;
  /** Why the stored file could not be loaded. */
  problem(): WattmeshError | null;
  /** A refused file or a failed write leaves the previous file in effect. */
  install(file: UpgradeFile): Promise<void>;
}

/** Loads the stored file. An invalid one does not prevent the start: the node can follow the chain without it. */
export async function openInstalledUpgrade(
  path: string,
  core: Core,
  giveToCore: (transaction: Transaction) => Promise<{ violation: Violation | null }>,
): Promise<InstalledUpgrade> {
  let current: UpgradeFile | null = null;
  let problem: WattmeshError | null = null;

  const use = async (file: UpgradeFile, transaction: Transaction): Promise<void> => {
    const { violation } = await giveToCore(transaction);
    assert(violation === null, `the core refused a verified upgrade file: ${violation?.message}`);
    current = file;
    problem = null;
  };

  if (existsSync(path)) {
    try {
      const file = readUpgradeFile(path);
      await use(file, upgradeTransaction(core, file));
    } catch (error) {
      if (!(error instanceof WattmeshError)) throw error;
      problem = error;
    }
  }

  return {
    file: () => current,
    problem: () => problem,
    async install(file) {
      const transaction = upgradeTransaction(core, file);
      writeFileAtomic(path, upgradeFileText(file));
      await use(file, transaction);
    },
  };
}
