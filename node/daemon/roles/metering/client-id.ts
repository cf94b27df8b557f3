/** The node's client id at an external broker, which keeps the node's session under it. */
import { existsSync } from 'node:fs';
import { brokerPassword } from '../../../home/metering/credentials.ts';
import type { ExternalOptions } from '../../../home/metering/external.ts';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { MAX_BYTES, readTextFile } from '../../../platform/files/read-file.ts';

interface ClientIdOptions {
  /** The file that records the id. */
  readonly path: string;
  readonly nodeName: string;
  readonly secret: Uint8Array;
  readonly hasReadings: boolean;
}

/**
 * The id is derived from the node's key. Earlier releases used the node's name: such a node keeps that id, with the
 * messages queued under it, until another client turns out to use it too.
 */
export function chooseClientId(
  options: ClientIdOptions,
): Pick<ExternalOptions, 'clientId' | 'replaceClientId'> {
  const { path, nodeName, secret, hasReadings } = options;
  const recorded = existsSync(path) ? readTextFile(path, MAX_BYTES.secret).trim() : null;
  if (recorded !== null && /^[ -~]+$/.test(recorded)) return { clientId: recorded };

  const recordUniqueId = (): string => {
    // No user name contains a space, so this is nobody's password. Every broker accepts 23 characters.
    const clientId = `wattmesh-${brokerPassword(secret, 'client id').slice(0, 14)}`;
    writeFileAtomic(path, `${clientId}\n`);
    return clientId;
  };

  // A damaged file held this same id.
  if (recorded !== null || !hasReadings) return { clientId: recordUniqueId() };
  return { clientId: `wattmesh-${nodeName}`, replaceClientId: recordUniqueId };
}
