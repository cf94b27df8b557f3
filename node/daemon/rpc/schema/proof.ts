/** Schemas of a proof up to the block hash, and of the request for one. */

import * as z from 'zod';
import { ACTION_KINDS } from '../../../chain/protocol/action-kinds.ts';
import { PROOF_SUBJECTS } from '../../../chain/protocol/proof-subjects.ts';
import { accountParam, asOf, hash, hashParam, heightParam, hexBytes, uint, uint32 } from './common.ts';
import { SAMPLE_AS_OF, SAMPLE_HASH, SAMPLE_HEADER, SAMPLE_ID, SAMPLE_PARENT } from './samples.ts';
import { header } from './shared.ts';

/** Headers that a proof may carry besides its own. */
const MAX_PROOF_HEADERS = 500;

const PROOF_OF = ['tradeId', 'transactionId', 'settlement', 'balance', 'action', 'policy'] as const;

export function proofParams() {
  const height = () =>
    heightParam()
      .optional()
      .describe(
        'state height, from the final block and at most 720 below the tip; default: the final block if in range, else the tip',
      );
  return z
    .strictObject({
      tradeId: hashParam().optional(),
      transactionId: hashParam().optional(),
      settlement: z.strictObject({ step: uint32(), member: accountParam() }).optional(),
      balance: z.strictObject({ account: accountParam(), height: height() }).optional(),
      action: z
        .strictObject({
          id: hashParam().optional().describe('root of the receipt, or of the body that ordered it'),
          kind: z.enum(ACTION_KINDS).optional(),
          member: accountParam().optional(),
        })
        .refine((given) => given.id !== undefined || given.kind !== undefined, {
          message: 'specify id or kind',
        })
        .optional()
        .describe('selects the latest matching action'),
      policy: z.strictObject({ height: height() }).optional(),
      headers: uint(MAX_PROOF_HEADERS).default(0).describe('number of confirming headers'),
      finality: z.boolean().default(true).describe('include the headers that show the block to be final'),
    })
    .refine((given) => PROOF_OF.filter((subject) => given[subject] !== undefined).length === 1, {
      message: `specify exactly one of ${PROOF_OF.join(', ')}`,
    });
}

export function proof() {
  return z.strictObject({
    subject: z.enum(PROOF_SUBJECTS),
    leaf: hash().describe('SSZ root of the subject: the id of a trade or transaction'),
    encoded: hexBytes().describe('SSZ bytes of the subject'),
    gindex: z
      .string()
      .regex(/^[1-9][0-9]{0,39}$/)
      .describe('generalised index of the leaf under the block hash, decimal'),
    branch: z.array(hash()).describe('siblings from the leaf up'),
    blockHash: hash(),
    blockHeight: uint32().describe('balances and policies are those after this block'),
    header: header(),
    following: z.array(header()).describe('headers above the block, lowest first'),
    genesisRoot: hash(),
    miners: z
      .array(
        z.strictObject({
          index: uint32().describe('index in the genesis miner list'),
          encoded: hexBytes().describe('SSZ bytes of the miner: member and key'),
          branch: z.array(hash()).describe('siblings up to the genesis root'),
        }),
      )
      .describe('authors of the headers, under the genesis root'),
    minerChanges: z
      .array(hexBytes())
      .optional()
      .describe('SSZ bytes of the signed headers that added later authors'),
    finality: z
      .strictObject({
        miners: hexBytes().describe('SSZ bytes of the founding miners'),
        minersBranch: z.array(hash()),
        depth: uint32().describe('finalityDepth of the genesis'),
        depthBranch: z.array(hash()),
        headers: z.array(hexBytes()).describe('SSZ bytes of signed headers, lowest first'),
      })
      .optional()
      .describe('shows the block to be final; of several proofs of one block, only the first has it'),
    finalityMissing: z
      .enum(['not-final', 'headers-not-kept', 'too-long'])
      .optional()
      .describe('why this node cannot show the block to be final'),
    confirmations: uint32(),
    final: z.boolean(),
    asOf: asOf(),
  });
}

export const SAMPLE_PROOF = {
  subject: 'trade' as const,
  leaf: SAMPLE_ID,
  encoded: '00',
  gindex: '2490368',
  branch: [SAMPLE_HEADER.minersRoot],
  blockHash: SAMPLE_HASH,
  blockHeight: 42,
  header: SAMPLE_HEADER,
  following: [],
  genesisRoot: SAMPLE_PARENT,
  miners: [{ index: 3, encoded: '00', branch: [SAMPLE_HEADER.minersRoot] }],
  confirmations: 1,
  final: false,
  asOf: SAMPLE_AS_OF,
};
