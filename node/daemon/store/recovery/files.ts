/** Checkpoint files, and the list of accepted ones in a data folder. */
import { existsSync } from 'node:fs';
import * as z from 'zod';
import type { Chain } from '../../../chain/core/chain.ts';
import { readJsonFile } from '../../../inputs/config/json-file.ts';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { type CheckpointFile, checkpointFile } from '../../rpc/schema/authorities.ts';

function read<T>(path: string, schema: z.ZodType<T>, remedy: string): T {
  try {
    return readJsonFile(path, schema);
  } catch (cause) {
    const { message } = cause as Error;
    if (cause instanceof WattmeshError && cause.code === 'CONFIG_MISSING') {
      throw new WattmeshError({ code: 'FILE_NOT_FOUND', message, remedy: 'check the path', cause });
    }

    throw new WattmeshError({
      code: 'RECOVERY_FILE',
      message: `cannot read the checkpoint: ${message}`,
      remedy,
      cause,
    });
  }
}

/** Checks the format only. Throws FILE_NOT_FOUND or RECOVERY_FILE. */
export function readCheckpointFile(path: string): CheckpointFile {
  return read(path, checkpointFile(), 'check the path, or get an unmodified copy from the regulator');
}

export const checkpointText = (value: CheckpointFile | CheckpointFile[]): string =>
  `${JSON.stringify(value, null, 2)}\n`;

/** Throws RECOVERY_FILE. */
export function readAccepted(path: string): CheckpointFile[] {
  if (!existsSync(path)) return [];
  return read(
    path,
    z.array(checkpointFile()),
    `delete ${path}, start the node, and accept the checkpoints again`,
  );
}

/** Signatures were checked on acceptance; the regulator keys may have changed since. */
export function loadAccepted(path: string, chain: Chain): void {
  for (const { blockHash } of readAccepted(path)) chain.checkpoints.accept(fromHex(blockHash)!);
}

/** Takes effect only once it is on disk. */
export function storeAccepted(path: string, chain: Chain, file: CheckpointFile): void {
  const others = readAccepted(path).filter(({ blockHash }) => blockHash !== file.blockHash);
  writeFileAtomic(path, checkpointText([...others, file]));
  chain.checkpoints.accept(fromHex(file.blockHash)!);
}
