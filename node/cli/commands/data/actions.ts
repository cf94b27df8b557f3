/** Implements `wattmesh data`; loaded on demand. */
import { existsSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { writeAsOwner } from '../../../daemon/setup/as-owner.ts';
import { type BackupContents, restoreBackup, writeBackup } from '../../../daemon/setup/backup.ts';
import { exportHousehold, folderContents } from '../../../daemon/setup/folder-data.ts';
import { deleteReadings } from '../../../home/metering/delete-readings.ts';
import { type DataFolder, dataFolder } from '../../../inputs/config/data-folder.ts';
import { forgetDatabase } from '../../../inputs/config/last-start.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { removeTemporaryFiles } from '../../../platform/files/atomic-write.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import type { FolderArguments } from '../../options.ts';
import { printResult, printWarning } from '../../output.ts';
import { defaultDataDir, resolveDataDir } from '../../paths.ts';
import { stoppedFolder } from '../lesson/folder.ts';

const folderOf = ({ dataDir }: FolderArguments): DataFolder => dataFolder(resolveDataDir(dataDir));
/** Throws NODE_RUNNING. */
export const idleFolderOf = ({ dataDir }: FolderArguments): DataFolder =>
  dataFolder(stoppedFolder({ 'data-dir': dataDir ?? defaultDataDir(), node: undefined, dir: undefined }));

export function listData(args: FolderArguments): void {
  const folder = folderOf(args);
  const rows = folderContents(folder);
  printResult(args.json, rows, () =>
    tableLines(
      ['PATH', '>BYTES', 'CONTENTS', 'RETENTION'],
      rows.map(({ path, bytes, what, kept }) => [path, String(bytes), what, kept]),
    ),
  );
}

export async function exportData(args: FolderArguments & { out: string }): Promise<void> {
  const folder = idleFolderOf(args);
  const path = resolve(args.out);
  const count = await exportHousehold(folder, path, printWarning);
  printResult(args.json, { path, readings: count }, () => [`${path}: settings, state and ${count} readings`]);
}

export function deleteData(
  args: FolderArguments & { what: 'readings' | 'log' | 'everything'; yes: boolean },
): void {
  const folder = idleFolderOf(args);
  const path = args.what === 'everything' ? folder.root : folder[args.what];
  if (args.what === 'everything' && !existsSync(folder.genesis) && !existsSync(folder.terms)) {
    throw new WattmeshError({
      code: 'DATA_NOT_FOUND',
      message: `no node data in ${path}`,
      remedy: 'specify the data directory with --data-dir',
    });
  }
  if (!args.yes) {
    throw usageError(
      `${path} would be permanently deleted`,
      `add --yes to confirm${args.what === 'everything' ? '; back up the keys first: wattmesh data backup' : ''}`,
    );
  }
  if (args.what === 'log') rmSync(folder.previousLog, { force: true });
  else {
    deleteReadings(folder.readings);
    if (args.what === 'readings') writeAsOwner(folder.root, () => forgetDatabase(folder, 'readings'));
    for (const file of [
      folder.solar,
      folder.homeSteps,
      folder.communitySteps,
      folder.mainMeterSteps,
      folder.meterNotes,
    ]) {
      removeTemporaryFiles(file);
      rmSync(file, { force: true });
    }
  }
  rmSync(path, { recursive: true, force: true });
  printResult(args.json, { deleted: path }, () => [`Deleted ${path}. On-chain data is not affected.`]);
}

function bookkeepingText({ hasRegister, billingFiles, closedMonths }: BackupContents): string {
  const span = [...new Set([closedMonths[0], closedMonths.at(-1)])].join(' to ');
  const months = closedMonths.length === 0 ? 'no closed months' : `closed months ${span}`;
  return `${hasRegister ? 'the register' : 'no register'}, ${months}, ${billingFiles} billing file(s)`;
}

const hasBookkeeping = ({ hasRegister, billingFiles }: BackupContents): boolean =>
  hasRegister || billingFiles > 0;

export function backupData(args: FolderArguments & { out: string; billing: boolean }): void {
  const folder = folderOf(args);
  const path = resolve(args.out);
  const { isEncrypted, ...contents } = writeBackup(folder, path, {
    withBilling: args.billing,
    warn: printWarning,
  });
  printResult(args.json, { path, encrypted: isEncrypted, ...contents }, () => [
    `${path} contains the member's keys: store it securely, off this computer.`,
    isEncrypted
      ? 'The keys are encrypted with the keys.json password, which is not in the backup.'
      : 'The keys are unencrypted. Run "wattmesh key encrypt", then back up again.',
    ...(hasBookkeeping(contents)
      ? [`Bookkeeping, not encrypted: ${bookkeepingText(contents)}. Back up again when it changes.`]
      : []),
  ]);
}

export function restoreData(args: FolderArguments & { file: string }): void {
  const folder = folderOf(args);
  const { isMiner, ...contents } = restoreBackup(folder, resolve(args.file));
  const start = `wattmesh start --data-dir ${shellWord(folder.root)}`;
  printResult(args.json, { path: folder.root, miner: isMiner, ...contents }, () => [
    `${folder.root} is ready. Never run two nodes with these keys.`,
    ...(hasBookkeeping(contents)
      ? [
          `Bookkeeping: ${bookkeepingText(contents)}.`,
          'Changes to the register and months closed after this backup are missing: add them again.',
        ]
      : []),
    ...(isMiner
      ? [
          'This node was a miner and the backup has no record of the blocks it signed: sync before mining.',
          `${start} --set mining.enabled=false`,
          `wattmesh mine start --data-dir ${shellWord(folder.root)}    # when "wattmesh status" says ready`,
        ]
      : [start]),
  ]);
}
