/**
 * `--request-id` for commands that compute their action from the chain. A repetition would compute another action, or be
 * refused because of the first, so it is recognised by what the user gave.
 */

import { createHash } from 'node:crypto';
import { createReadStream, existsSync, statSync } from 'node:fs';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { hasCode } from '../../../platform/util/errors.ts';
import { printNote } from '../../output.ts';
import type { Target } from '../../target.ts';

export interface CommandInputs {
  /** The command's name, and the options that decide its action. */
  readonly values: readonly unknown[];
  /** Files count by their content, anything else by its name. */
  readonly paths: readonly (string | undefined)[];
}

async function hashInputs({ values, paths }: CommandInputs): Promise<string> {
  const hash = createHash('sha256').update(JSON.stringify(values));

  for (const path of paths) {
    const isFile = path !== undefined && existsSync(path) && statSync(path).isFile();
    if (isFile) for await (const chunk of createReadStream(path)) hash.update(chunk);
    else hash.update(path ?? '');
    hash.update('\0');
  }

  return hash.digest('hex');
}

/** Whether the node has answered a request with this id, and so will sign nothing for it. */
export async function isIdUsed(client: Target['client'], id: string | undefined): Promise<boolean> {
  if (id === undefined) return false;

  // No request has this hash, so a used id gives a conflict.
  try {
    await client.call('regulator_getAnswer', { id, inputHash: '0'.repeat(64) });
    return false;
  } catch (error) {
    if (hasCode(error, 'REQUEST_ID_CONFLICT')) return true;
    throw error;
  }
}

/** Returns the first answer if the command is a repetition, and the hash to sign with. Throws REQUEST_ID_CONFLICT. */
export async function findRepeat(
  client: Target['client'],
  id: string | undefined,
  inputs: CommandInputs,
): Promise<{ answer: Result<'regulator_propose'> | null; inputHash?: string }> {
  if (id === undefined) return { answer: null };

  const inputHash = await hashInputs(inputs);
  const { answer } = await client.call('regulator_getAnswer', { id, inputHash });
  if (answer !== null) printNote(`This is the first answer to request ${id}; nothing new was signed.`);
  return { answer, inputHash };
}
