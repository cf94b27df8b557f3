/** Derives a meter's password from a node's keys. */

import { requireNode } from '../../../../testnet/launcher/locate.ts';
import { findTestnet } from '../../../../testnet/launcher/state.ts';
import { meteringSecret, meterSources } from '../../../daemon/roles/metering/metering.ts';
import { brokerPassword, READER, SHORT_PASSWORD_CHARS } from '../../../home/metering/credentials.ts';
import { METER_ID } from '../../../home/metering/reading.ts';
import { nodeFolder } from '../../../inputs/community/folder.ts';
import { readNodeConfig } from '../../../inputs/config/layers.ts';
import { listOf } from '../../../inputs/tables/table.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { printNote } from '../../output.ts';
import { openKeys } from '../key/actions.ts';

/** The folder of a testnet's node, running or not, or else the given one. Throws USAGE, NODE_UNKNOWN. */
export function selectDataDir(
  given: Record<'dataDir' | 'node' | 'dir', string | undefined>,
): string | undefined {
  const { dataDir, node, dir } = given;
  if (node === undefined && dir === undefined) return dataDir;

  // Another node's password would look just as valid.
  if (node === undefined || dataDir !== undefined) {
    throw usageError(
      'the options do not select one node',
      'use either --data-dir, or --node with an optional --dir',
    );
  }

  const testnet = findTestnet(dir);
  return nodeFolder(testnet.dir, requireNode(testnet, node).name);
}

/** Why the settings at `path` may not let the user log in; null if they do. */
function loginProblem(user: string, path: string): string | null {
  try {
    const { config } = readNodeConfig({ path, env: process.env, settings: [] });
    const { metering } = config;
    if (metering?.broker !== 'embedded')
      return `this node runs no built-in broker, so the password has no use; see metering in ${path}`;

    const ids = meterSources(config, metering, null).map(({ meterId }) => meterId);
    if (user === READER || ids.includes(user)) return null;
    if (config.member === null && metering.meters.length === 0 && /^p-\d{4,5}$/.test(user))
      return `the password works only if this node's member is admitted as ${user}; its meter is "${ids[0]}"`;
    return `meter "${user}" is not configured and cannot log in; use ${listOf(ids)}, or add it to metering.meters in ${path} and restart the node`;
  } catch (error) {
    if (!(error instanceof WattmeshError)) throw error;
    return `cannot check whether "${user}" is configured: ${error.message}`;
  }
}

/** 64 hex digits, or the first 16. Notes on stderr if the user cannot log in. Throws USAGE and the errors of `openKeys`. */
export async function meterPassword(
  user: string,
  place: { dataDir: string | undefined; passwordFile: string | undefined; short?: boolean },
): Promise<string> {
  if (user !== READER && !METER_ID.test(user)) {
    throw usageError(
      `invalid meter ID "${user}"`,
      'use letters, digits, dashes and underscores, such as p-0003',
    );
  }
  const { keys, folder } = await openKeys(place);
  const problem = loginProblem(user, folder.config);
  if (problem !== null) printNote(`note: ${problem}`);

  const password = brokerPassword(meteringSecret(keys), user);
  return place.short ? password.slice(0, SHORT_PASSWORD_CHARS) : password;
}
