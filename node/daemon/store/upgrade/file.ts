/** Reads and writes upgrade files. */
import { readJsonFile } from '../../../inputs/config/json-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { type UpgradeFile, upgradeFile } from '../../rpc/schema/upgrade.ts';

/** Checks the format only. Throws FILE_NOT_FOUND or UPGRADE_FILE. */
export function readUpgradeFile(path: string): UpgradeFile {
  try {
    return readJsonFile(path, upgradeFile());
  } catch (cause) {
    if (cause instanceof WattmeshError && cause.code === 'CONFIG_MISSING') {
      throw new WattmeshError({
        code: 'FILE_NOT_FOUND',
        message: cause.message,
        remedy: 'check the path',
        cause,
      });
    }
    throw new WattmeshError({
      code: 'UPGRADE_FILE',
      message: `cannot read the upgrade file: ${(cause as Error).message}`,
      remedy: 'check the path, or get an unmodified copy from the regulator',
      cause,
    });
  }
}

export const upgradeFileText = (file: UpgradeFile): string => `${JSON.stringify(file, null, 2)}\n`;
