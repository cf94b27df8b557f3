/** The warnings about a nearly full, full or stalled disk, and about space that pruning could not free. */

import { NO_SPACE_REMEDY } from '../../platform/files/no-space.ts';
import type { CompactionSkip } from '../../platform/storage/interface.ts';
import { describeFullDisk } from '../access/disk-space.ts';
import type { DiskStall } from '../access/disk-stall.ts';
import type { NodeAccess, StoreName } from '../access/node-access.ts';
import type { Warning } from '../rpc/schema/warnings.ts';
import type { CausedWarning } from '../rpc/warning-cause.ts';

const CONTENTS: Record<StoreName, string> = {
  chain: 'blocks',
  outbox: 'its own transactions',
  readings: 'meter readings',
};

/** Space is low only below both limits, so that neither a small volume nor a very large one raises a false alarm. */
const LOW_SPACE = { bytes: 500e6, share: 0.1 };

function explain(skip: CompactionSkip): [cause: string, remedy: string] {
  switch (skip.reason) {
    case 'no-space':
      return [
        'the disk is nearly full',
        "free at least 100 MB on the data folder's disk; the node tries again every minute",
      ];
    case 'damaged':
      return ['the database has a corrupt part', 'restart the node: it repairs the database from its peers'];
    case 'failed':
      return [`it failed (${String(skip.error)})`, 'check the disk, then restart the node'];
  }
}

export function storageWarnings(skip: CompactionSkip | null): Warning[] {
  if (skip === null) return [];
  const [cause, remedy] = explain(skip);
  const message = `pruned blocks still take up disk space: the compaction was skipped because ${cause}`;
  return [{ code: 'COMPACTION_SKIPPED', message, remedy }];
}

function checkLowSpace({ config, store, measureDiskSpace }: NodeAccess): Warning[] {
  const space = measureDiskSpace?.() ?? null;
  if (space === null || process.env.WATTMESH_NO_DISK_WARNING === '1') return [];

  const { freeBytes, totalBytes } = space;
  if (freeBytes >= Math.min(LOW_SPACE.bytes, LOW_SPACE.share * totalBytes)) return [];

  const canPrune = !store.isLight && config.chain.keepBlocks === null;
  const pruning = canPrune ? '; to keep the chain from growing, start the node with --keep-blocks' : '';
  return [
    {
      code: 'STORE_LOW_SPACE',
      message: `the disk has only ${Math.floor(freeBytes / 1e6)} MB free; once it is full, this node stops following the chain`,
      remedy: `free space on the data folder's disk, or enlarge it${pruning}`,
    },
  ];
}

export function checkDiskSpace(access: NodeAccess): Warning[] {
  if (describeFullDisk(access) === null) return checkLowSpace(access);

  const message = 'the disk is full, so this node cannot store blocks, orders or readings';
  return [{ code: 'STORE_NO_SPACE', message, remedy: NO_SPACE_REMEDY }];
}

export function explainStall({ stores, message }: DiskStall): Warning {
  const contents = stores.map((store) => CONTENTS[store]).join(' or ');
  return {
    code: 'STORE_STALLED',
    message: `${message}, so this node cannot store ${contents}`,
    remedy:
      "check the data folder's disk, its cable and its power supply, and the system log (dmesg); the node resumes by itself once the disk responds",
  };
}

/** Whether a warning blames a meter for sending nothing. Readings count only once stored, so a stall has that effect. */
export function blamesSilentMeter({ code, cause }: CausedWarning): boolean {
  return code === 'MAIN_METER_SILENT' || cause === 'no-readings';
}
