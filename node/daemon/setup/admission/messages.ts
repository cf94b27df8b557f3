/** The JSON messages between an applicant and a node of a members-only chain (docs/protocol/admission.md). */
import * as z from 'zod';
import { HomeConfig } from '../../../inputs/config/node-config.ts';

const hash = z.string().regex(/^[0-9a-f]{64}$/);
const hex = z.string().regex(/^(?:[0-9a-f]{2})*$/);
const step = z.int().min(0).max(0xffff_ffff);
/** Text from a peer, with control characters replaced so that it is safe to print. */
const printable = z
  .string()
  .max(512)
  .transform((text) => text.replace(/\p{Cc}/gu, '?'));

const policy = z.record(z.string(), z.unknown());

/** Everything that a non-member may learn; kept in an applicant's `terms.json`. */
export const PublicTerms = z.object({
  membersOnly: z.literal(true),
  protocolVersion: z.int(),
  name: printable,
  genesisHash: hash,
  genesisRoot: hash,
  development: z.boolean(),
  stepNominalMs: z.int(),
  /** Tariff, fees and incentives in force, as in `genesis.json`, without members' static shares. */
  policy,
  /** Policies that will replace it, in order. A stored `terms.json` may lack them. */
  scheduled: z.array(z.object({ fromMs: z.int().min(0).max(8.64e15), policy })).optional(),
  defaults: HomeConfig.pick({ latitudeMicroDeg: true, longitudeMicroDeg: true, creditLimitNanoEur: true }),
});
export type PublicTerms = z.infer<typeof PublicTerms>;

export const MAX_SHARED_SEEDS = 8;

/** Sent in one message with the public terms. */
export const SharedSeeds = z.object({
  seeds: z.array(z.string().regex(/^[\w/.:-]{1,256}$/)).max(MAX_SHARED_SEEDS),
});

export const ApplicantRequest = z.discriminatedUnion('type', [
  z.object({ type: z.enum(['status', 'genesis']), proofs: hex }),
  z.object({ type: z.literal('register'), proofs: hex, transaction: hex }),
]);

export const ApplicantStatus = z.object({
  status: z.enum(['unknown', 'submitted', 'registered', 'admitted', 'departed']),
  member: z.int().min(0).nullable(),
  registration: hash.nullable(),
  registrationUntilStep: step.nullable(),
  nextStep: step,
  /** The step to sign a registration for; null before the first order window. */
  openStep: step.nullable(),
});
export type ApplicantStatus = z.infer<typeof ApplicantStatus>;

export const Refusal = z.object({ refused: printable });

export function encodeMessage(message: object): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(message));
}

/** Null: the bytes are not a message of this type. */
export function decodeMessage<T>(schema: z.ZodType<T>, bytes: Uint8Array): T | null {
  try {
    return schema.parse(JSON.parse(new TextDecoder().decode(bytes)));
  } catch {
    return null;
  }
}
