/** The file commands of `wattmesh upgrade`. */
import { existsSync } from 'node:fs';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { readUpgradeFile, upgradeFileText } from '../../../daemon/store/upgrade/file.ts';
import { timeText } from '../../../outputs/reports/format.ts';
import { fieldLines } from '../../../outputs/reports/terminal/table.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { writeText } from '../../document-files.ts';
import type { NodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';
import { findNode } from '../../target.ts';

type Inspection = Result<'upgrade_inspectFile'>;
type FileArguments = NodeOptions & { file: string };

const NEXT: Record<Inspection['status'], string> = {
  'partly-signed': 'The next regulator runs: wattmesh upgrade sign FILE',
  signed: 'Update the software on every node, then run on each miner: wattmesh upgrade install FILE',
  installed: 'Installed on this miner. Every node needs the new software before the activation.',
  activated: 'The chain already uses this version; wattmesh status shows from which step.',
};

function print(args: NodeOptions, inspection: Inspection): void {
  const { file, chainName, status, signedBy, missing, activationMs, due } = inspection;
  const overdue =
    due && status !== 'activated' ? ' (passed: a miner with this file activates it at once)' : '';
  printResult(args.json, inspection, () => [
    ...fieldLines([
      ['chain', `${chainName} ${file.genesisHash.slice(0, 16)}`],
      ['upgrade', `protocol ${file.version} from step ${file.fromStep}`],
      ['activation', `${timeText(activationMs)}${overdue}`],
      ['signatures', `${signedBy.length} (${missing === 0 ? 'complete' : `${missing} more needed`})`],
      ...signedBy.map((key): [string, string] => ['signed by', key]),
    ]),
    NEXT[status],
  ]);
}

export async function createFile(args: NodeOptions & { fromStep: number; out: string }): Promise<void> {
  if (existsSync(args.out)) throw usageError(`${args.out} already exists`, 'name a new file with --out');
  const created = await (await findNode(args)).client.call('upgrade_createFile', { fromStep: args.fromStep });
  writeText(args.out, upgradeFileText(created.file));
  print(args, created);
}

export async function signFile(args: FileArguments): Promise<void> {
  const file = readUpgradeFile(args.file);
  const signed = await (await findNode(args)).client.call('upgrade_signFile', { file });
  writeText(args.file, upgradeFileText(signed.file));
  print(args, signed);
}

export async function sendFile(
  method: 'upgrade_inspectFile' | 'upgrade_installFile',
  args: FileArguments,
): Promise<void> {
  const file = readUpgradeFile(args.file);
  print(args, await (await findNode(args)).client.call(method, { file }));
}
