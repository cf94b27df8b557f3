/** Derives a meter's password from a node's keys. */

import { brokerPassword, READER } from '../../../metering/mqtt/credentials.ts';
import { METER_ID } from '../../../metering/mqtt/reading.ts';
import { meteringSecret } from '../../../services/metering/metering.ts';
import { usageError } from '../../../util/usage-error.ts';
import { openKeys } from '../key/actions.ts';

/** 64 hex digits. Throws USAGE and the errors of `openKeys`. */
export async function meterPassword(
  user: string,
  place: { dataDir: string | undefined; passwordFile: string | undefined },
): Promise<string> {
  if (user !== READER && !METER_ID.test(user)) {
    throw usageError(
      `invalid meter ID "${user}"`,
      'use letters, digits, dashes and underscores, such as p-0003',
    );
  }
  const { keys } = await openKeys(place);
  return brokerPassword(meteringSecret(keys), user);
}
