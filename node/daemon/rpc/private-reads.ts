/** Which reads a caller without the read key or the token is refused. */
import { WattmeshError } from '../../platform/util/errors.ts';
import type { Exposure, PrivateReads } from './schema/method.ts';

export function isWithheld(withheld: PrivateReads, exposes: Exposure = 'community'): boolean {
  if (exposes === 'nothing') return false;
  return withheld === 'all' || (withheld === 'readings' && exposes === 'readings');
}

/** `subject` is a method, a topic or a path. */
export function readKeyRequired(subject: string): WattmeshError {
  return new WattmeshError({
    code: 'RPC_UNAUTHORISED',
    message: `${subject} requires the node's read key`,
    remedy: 'send "Authorization: Bearer KEY"; KEY is in the file "read-key" in the data folder',
    details: { access: 'read' },
  });
}
