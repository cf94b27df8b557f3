/** Keeps the records of simulated homes on disk during a run, so that they take no memory. */

import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { openDecisionFile } from '../../../daemon/roles/member/decision-file.ts';
import type { HouseholdNode } from '../../simulation/engine/members.ts';
import { outFolderError } from '../market/files.ts';

export interface SimulatedRecords {
  /** The run's output folder. */
  readonly folder: string;
  /** By member id; filled by `attach`. */
  readonly paths: ReadonlyMap<string, string>;
  /** Makes a node record its decisions, if it has a home. */
  attach(node: HouseholdNode): HouseholdNode;
}

function makeScratchFolder(folder: string): string {
  try {
    return mkdtempSync(join(folder, '.decisions-'));
  } catch (cause) {
    throw outFolderError(folder, cause);
  }
}

/** The records exist while `work` runs. Without an output folder, none are kept. Throws OUT_FOLDER. */
export async function withSimulatedRecords<T>(
  folder: string | undefined,
  work: (records: SimulatedRecords | null) => Promise<T>,
): Promise<T> {
  if (folder === undefined) return work(null);

  const scratch = makeScratchFolder(folder);
  const paths = new Map<string, string>();

  const attach = (node: HouseholdNode): HouseholdNode => {
    const { member, household } = node.config;
    if (member === null || household === null) return node;

    const path = join(scratch, `${member}.jsonl`);
    paths.set(accountName(member), path);
    const onLost = (cause: unknown): never => {
      throw outFolderError(folder, cause);
    };
    return { ...node, decisions: openDecisionFile(path, { onLost }) };
  };

  try {
    return await work({ folder, paths, attach });
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}
