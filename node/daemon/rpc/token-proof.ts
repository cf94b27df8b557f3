import { createHmac } from 'node:crypto';

/** The answer of `rpc_proveToken`. The read key would not do, because every reader has it. */
export function computeProof(token: string, nonce: string): string {
  return createHmac('sha256', token).update(`wattmesh-token-proof:${nonce}`).digest('hex');
}
