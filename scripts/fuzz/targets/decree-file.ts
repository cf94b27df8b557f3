/** The files that regulators pass to each other for signing. */

import { createTestGenesis } from '../../../node/chain/market/testing/helpers.ts';
import { createBody } from '../../../node/chain/protocol/codec.ts';
import {
  decodeDecreeFile,
  encodeDecreeFile,
  NO_BASIS,
} from '../../../node/daemon/api/regulator/decree-file.ts';
import { fromHex } from '../../../node/platform/util/bytes.ts';
import { WattmeshError } from '../../../node/platform/util/errors.ts';
import { invariant, orRefused, type Target } from '../interface.ts';

function seeds(): Uint8Array[] {
  const payload = { policy: createTestGenesis().policy, fromStep: 9 };
  const body = createBody({ kind: 'policy', step: 1, account: 0, sequence: 0, payload });
  const one = { body, signatures: [new Uint8Array(64)] };
  return [
    { transactions: [one], earlier: [], basis: NO_BASIS },
    { transactions: [one, one], earlier: [one], basis: new Uint8Array(32) },
  ].map((file) => fromHex(encodeDecreeFile(file))!);
}

function run(input: Uint8Array): string {
  invariant(decodeDecreeFile(input.toHex()).transactions.length > 0, 'the file has nothing to sign');
  return 'read';
}

export const decreeFileTarget: Target = {
  name: 'decree-file',
  about: 'partly signed regulator actions: refused, or read with a transaction to sign',
  maxBytes: 2048,
  briefRuns: 200,
  mustReach: ['read', 'refused'],
  open: () => ({ seeds: seeds(), words: [], run: orRefused(WattmeshError, run) }),
};
