/** Miners, oracles and regulator keys, and recovery checkpoints. */
import * as z from 'zod';
import { accountParam, asOf, hash, hashParam, text, uint, uint32 } from './common.ts';
import { method } from './method.ts';
import { SAMPLE_AS_OF, SAMPLE_HASH, SAMPLE_ID } from './samples.ts';

const key = () => hashParam().describe('ed25519 public key');

/** Actions of `regulator_propose`. Giving both `remove` and `add` replaces one by the other. */
export function authorityProposals() {
  const keys = { remove: key().optional(), add: key().optional() };
  return [
    z.strictObject({
      kind: z.literal('changeMiner'),
      remove: accountParam().optional(),
      add: accountParam().optional(),
      key: key().optional().describe("mining key of the added member; default: the member's account key"),
    }),
    z.strictObject({ kind: z.literal('changeOracle'), ...keys }),
    z.strictObject({
      kind: z.literal('changeRegulator'),
      ...keys,
      threshold: uint(255).optional().describe('signatures needed afterwards; default: unchanged'),
      force: z.boolean().optional().describe('proceed although no quorum is possible without the new key'),
    }),
  ] as const;
}
export type AuthorityProposal = z.infer<ReturnType<typeof authorityProposals>[number]>;

export function checkpointFile() {
  return z.strictObject({
    format: z.literal('wattmesh-checkpoint'),
    genesisHash: hash(),
    blockHash: hash().describe('the block of the last miner change to apply'),
    signatures: z.array(z.string().regex(/^[0-9a-f]{128}$/, 'expected 128 lower-case hex digits')).max(255),
  });
}
export type CheckpointFile = z.infer<ReturnType<typeof checkpointFile>>;

const miner = () => z.strictObject({ member: text(32), key: hash() });
const minerChange = () =>
  z.strictObject({ height: uint32(), removed: miner().nullable(), added: miner().nullable() });
export type MinerChangeRow = z.infer<ReturnType<typeof minerChange>>;

function inspection() {
  return z.strictObject({
    file: checkpointFile(),
    status: z.enum(['partly-signed', 'signed', 'accepted', 'in-force']),
    height: uint32().nullable().describe('null: this node does not have the block'),
    finalHeight: uint32(),
    changes: z.array(minerChange()).describe('pending changes that the checkpoint applies'),
    signedBy: z.array(hash()).describe('signers among the regulators that this node knows'),
    missing: uint(255).describe('signatures still needed'),
    asOf: asOf(),
  });
}

const file: CheckpointFile = {
  format: 'wattmesh-checkpoint',
  genesisHash: SAMPLE_HASH,
  blockHash: SAMPLE_HASH,
  signatures: [SAMPLE_ID.repeat(2)],
};
const SAMPLE_MINER = { member: 'p-0003', key: SAMPLE_ID };
const result = {
  file,
  status: 'signed' as const,
  height: 30,
  finalHeight: 4,
  changes: [{ height: 30, removed: SAMPLE_MINER, added: { member: 'p-0010', key: SAMPLE_HASH } }],
  signedBy: [SAMPLE_ID],
  missing: 0,
  asOf: SAMPLE_AS_OF,
};
const fileParams = () => z.strictObject({ file: checkpointFile() });

const confirmation = () => ({
  confirmMinersLost: z
    .boolean()
    .optional()
    .describe('sign although the missing miners could form a quorum: they will never run again'),
});

export const authorityMethods = {
  regulator_getAuthorities: method({
    summary: 'Returns the miners in force, pending miner changes, and the oracle and regulator keys',
    access: 'read',
    light: true,
    result: () =>
      z.strictObject({
        miners: z.array(
          miner().extend({ lastHeight: uint32().nullable().describe('its newest block among the last 720') }),
        ),
        quorum: uint32(),
        pendingMiners: z.array(minerChange()).describe('changes that await finality, oldest first'),
        oracles: z.array(z.strictObject({ oracle: uint32(), key: hash() })),
        regulators: z.array(hash()),
        regulatorThreshold: uint(255),
        asOf: asOf(),
      }),
    example: () => ({
      params: {},
      result: {
        miners: [{ ...SAMPLE_MINER, lastHeight: 42 }],
        quorum: 1,
        pendingMiners: [],
        oracles: [{ oracle: 0, key: SAMPLE_ID }],
        regulators: [SAMPLE_ID],
        regulatorThreshold: 1,
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  recovery_createFile: method({
    summary: "Creates a checkpoint for all pending miner changes, signed with the node's regulator key",
    access: 'regulator',
    light: false,
    params: () => z.strictObject(confirmation()),
    result: inspection,
    example: () => ({ params: {}, result }),
  }),
  recovery_signFile: method({
    summary: "Adds the signature of the node's regulator key to a checkpoint",
    access: 'regulator',
    light: false,
    params: () => fileParams().extend(confirmation()),
    result: inspection,
    example: () => ({ params: { file }, result }),
  }),
  recovery_inspectFile: method({
    summary: 'Verifies a checkpoint against this chain',
    access: 'read',
    light: true,
    params: fileParams,
    result: inspection,
    example: () => ({ params: { file }, result }),
  }),
  recovery_acceptFile: method({
    summary: 'Accepts a fully signed checkpoint and stores it in the data folder',
    access: 'admin',
    light: true,
    params: () =>
      fileParams().extend({
        trust: hashParam()
          .optional()
          .describe("the checkpoint's block hash, for a light node or one that has not synced up to it"),
      }),
    result: inspection,
    example: () => ({ params: { file }, result: { ...result, status: 'accepted' as const } }),
  }),
};
