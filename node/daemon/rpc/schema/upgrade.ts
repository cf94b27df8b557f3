/** Upgrade files, which move a protocol 5 chain to protocol 6, and the version schedule. */
import * as z from 'zod';
import { asOf, hash, ms, text, uint, uint32 } from './common.ts';
import { method } from './method.ts';
import { SAMPLE_AS_OF, SAMPLE_HASH, SAMPLE_ID } from './samples.ts';

export function upgradeFile() {
  return z.strictObject({
    format: z.literal('wattmesh-upgrade'),
    genesisHash: hash(),
    version: uint32().describe('protocol version to activate'),
    fromStep: uint32().describe('first step under that version'),
    signatures: z.array(z.string().regex(/^[0-9a-f]{128}$/, 'expected 128 lower-case hex digits')).max(255),
  });
}
export type UpgradeFile = z.infer<ReturnType<typeof upgradeFile>>;

const activationMs = () => ms().describe('market clock from which blocks have the new version');

export function protocolStatus() {
  const upgrade = { version: uint32(), fromStep: uint32() };
  return z.strictObject({
    supportedVersion: uint32().describe('newest version that this software implements'),
    activated: z
      .array(z.strictObject(upgrade))
      .nullable()
      .describe('null: a light node without proven state'),
    pending: z
      .strictObject({ ...upgrade, activationMs: activationMs(), source: z.enum(['chain', 'file']) })
      .nullable(),
  });
}
export type ProtocolStatus = z.infer<ReturnType<typeof protocolStatus>>;

function inspection() {
  return z.strictObject({
    file: upgradeFile(),
    chainName: text(64),
    status: z.enum(['partly-signed', 'signed', 'installed', 'activated']),
    signedBy: z.array(hash()).describe('keys of the regulators who signed'),
    missing: uint(255).describe('signatures still needed'),
    activationMs: activationMs(),
    due: z.boolean().describe('the activation time has passed'),
    asOf: asOf(),
  });
}

const file: UpgradeFile = {
  format: 'wattmesh-upgrade',
  genesisHash: SAMPLE_HASH,
  version: 6,
  fromStep: 96,
  signatures: [SAMPLE_ID.repeat(2)],
};
const result = {
  file,
  chainName: 'demo',
  status: 'signed' as const,
  signedBy: [SAMPLE_ID],
  missing: 0,
  activationMs: 1_723_712_400_000,
  due: false,
  asOf: SAMPLE_AS_OF,
};
const fileParams = () => z.strictObject({ file: upgradeFile() });

export const upgradeMethods = {
  upgrade_createFile: method({
    summary: "Creates the upgrade file of a protocol 5 chain, signed with the node's regulator key",
    access: 'regulator',
    light: false,
    params: () => z.strictObject({ fromStep: uint32().describe('first step under protocol 6') }),
    result: inspection,
    example: () => ({ params: { fromStep: 96 }, result }),
  }),
  upgrade_signFile: method({
    summary: "Adds the signature of the node's regulator key to an upgrade file",
    access: 'regulator',
    light: false,
    params: fileParams,
    result: inspection,
    example: () => ({ params: { file }, result }),
  }),
  upgrade_inspectFile: method({
    summary: 'Verifies an upgrade file against this chain',
    access: 'read',
    light: false,
    params: fileParams,
    result: inspection,
    example: () => ({ params: { file }, result }),
  }),
  upgrade_installFile: method({
    summary: "Stores a fully signed upgrade file in a miner's data folder, replacing any earlier one",
    access: 'admin',
    light: false,
    params: fileParams,
    result: inspection,
    example: () => ({ params: { file }, result: { ...result, status: 'installed' as const } }),
  }),
};
