/** Lets a command that changes a testnet say at once if finality has stopped. */
import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import type { FinalityStall } from '../daemon/rpc/schema/lab.ts';
import { describeStall } from '../daemon/testnet-support/quorum.ts';
import { askStall } from '../daemon/testnet-support/quorum-facts.ts';
import { manifestPath, nodeFolder } from '../inputs/community/folder.ts';
import { printResult } from './output.ts';

/** The folder of the local testnet that started the node in `dataDir`; null for any other node. */
export function findOwningTestnet(dataDir: string | null): string | null {
  if (dataDir === null) return null;

  const [root, dir] = [resolve(dataDir), resolve(dataDir, '..', '..')];
  return nodeFolder(dir, basename(root)) === root && existsSync(manifestPath(dir)) ? dir : null;
}

/** What a result gains while finality has stopped: a JSON field and a line. */
export async function askEffect(
  dir: string,
): Promise<{ fields: { finalityStall?: FinalityStall }; lines: string[] }> {
  const finalityStall = await askStall(dir);
  if (finalityStall === null) return { fields: {}, lines: [] };

  return { fields: { finalityStall }, lines: [describeStall(finalityStall)] };
}

/** Like `printResult`, with the effect on the testnet in `dir`. */
export async function printWithEffect(
  { dir }: { dir: string },
  json: boolean,
  value: object,
  lines: () => readonly string[],
): Promise<void> {
  const effect = await askEffect(dir);
  printResult(json, { ...value, ...effect.fields }, () => [...lines(), ...effect.lines]);
}
