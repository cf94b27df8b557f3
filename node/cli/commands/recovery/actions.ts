/** Implements `wattmesh recovery`. */
import { existsSync } from 'node:fs';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { checkpointText, readCheckpointFile } from '../../../daemon/store/recovery/files.ts';
import { fieldLines } from '../../../outputs/reports/terminal/table.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { writeText } from '../../document-files.ts';
import type { NodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';
import { findNode } from '../../target.ts';
import { minerChangeLines } from '../regulator/authorities.ts';

type Inspection = Result<'recovery_inspectFile'>;
type FileArguments = NodeOptions & { file: string };
type Confirmation = { confirmMinersLost: boolean | undefined };

const NEXT: Record<Inspection['status'], string> = {
  'partly-signed': 'The next regulator runs: wattmesh recovery sign FILE',
  signed:
    'If the removed miners are gone for good, run on every node, the new miners last: wattmesh recovery accept FILE',
  accepted: 'Accepted. It takes effect with the first block of a new miner.',
  'in-force': 'These miner changes are in force. Keep the file for nodes that join later.',
};

function print(args: NodeOptions, inspection: Inspection): void {
  const { file, status, height, finalHeight, changes, signedBy, missing } = inspection;
  printResult(args.json, inspection, () => [
    ...fieldLines([
      ['checkpoint', file.blockHash],
      ['height', `${height ?? 'unknown to this node'} (last final block: ${finalHeight})`],
      ['signatures', `${signedBy.length} valid (${missing === 0 ? 'complete' : `${missing} more needed`})`],
      ...signedBy.map((key): [string, string] => ['signed by', key]),
    ]),
    ...minerChangeLines(changes),
    '',
    NEXT[status],
  ]);
}

export async function createFile(args: NodeOptions & Confirmation & { out: string }): Promise<void> {
  if (existsSync(args.out)) throw usageError(`${args.out} already exists`, 'name a new file with --out');
  const created = await (await findNode(args)).client.call('recovery_createFile', {
    confirmMinersLost: args.confirmMinersLost,
  });
  writeText(args.out, checkpointText(created.file));
  print(args, created);
}

export async function signFile(args: FileArguments & Confirmation): Promise<void> {
  const file = readCheckpointFile(args.file);
  const signed = await (await findNode(args)).client.call('recovery_signFile', {
    file,
    confirmMinersLost: args.confirmMinersLost,
  });
  writeText(args.file, checkpointText(signed.file));
  print(args, signed);
}

export async function inspectFile(args: FileArguments): Promise<void> {
  const file = readCheckpointFile(args.file);
  print(args, await (await findNode(args)).client.call('recovery_inspectFile', { file }));
}

export async function acceptFile(args: FileArguments & { trust: string | undefined }): Promise<void> {
  const file = readCheckpointFile(args.file);
  print(args, await (await findNode(args)).client.call('recovery_acceptFile', { file, trust: args.trust }));
}
