/** The files that founders exchange: signed requests, and the founding file built from them. */
import { createHash } from 'node:crypto';
import * as z from 'zod';
import { MAX_ORACLES, MAX_REGULATORS } from '../../../chain/protocol/authority-types.ts';
import { MAX_SIGNATURES } from '../../../chain/protocol/types.ts';
import { CommunityFile } from '../../../inputs/community/file/schema.ts';
import { JsonTextError, readJsonText } from '../../../inputs/config/json-text.ts';
import { HomeConfig } from '../../../inputs/config/node-config.ts';
import { MAX_BYTES, readTextFile } from '../../../platform/files/read-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { parseAddress } from './address.ts';

/** The terms that all founders agree on: the community file without its members, study data and invoice details. */
export const Terms = z.object(CommunityFile.shape).omit({
  $schema: true,
  description: true,
  members: true,
  period: true,
  prices: true,
  weather: true,
  billing: true,
  variants: true,
  planning: true,
});
export type Terms = z.infer<typeof Terms>;

export const KEY_NAMES = ['account', 'meter', 'oracle', 'regulator'] as const;

const hex = (bytes: number) =>
  z.string().regex(new RegExp(`^[0-9a-f]{${2 * bytes}}$`), `expected ${2 * bytes} hexadecimal digits`);

const name = () => z.string().regex(/^\P{Cc}+$/u, 'expected a name without control characters');

export const FoundingRequest = z.strictObject({
  format: z.literal('wattmesh-founding-request'),
  version: z.literal(1),
  name: name(),
  terms: Terms.strict(),
  home: HomeConfig,
  mines: z.boolean(),
  address: z
    .string()
    .refine((text) => parseAddress(text) !== null, 'expected /ip4/ADDRESS/tcp/PORT or /dns4/HOST/tcp/PORT')
    .nullable(),
  keys: z.record(z.enum(KEY_NAMES), hex(32)),
  signatures: z.record(z.enum(KEY_NAMES), hex(64)),
});
export type FoundingRequest = z.infer<typeof FoundingRequest>;

const instant = z.int().min(0).max(Date.UTC(2100, 0));

/** The choices of `genesis build`. Roles are positions in the list of requests, which are member numbers. */
const Plan = z.strictObject({
  timeMs: instant,
  calendarStartMs: instant,
  rehearsal: z
    .strictObject({ stepMs: z.uint32(), spacingMs: z.uint32(), firstStepDelayMs: z.uint32() })
    .nullable(),
  sealedOrders: z.boolean(),
  regulators: z.array(z.uint32()).max(MAX_REGULATORS),
  regulatorThreshold: z.int().min(1).max(MAX_SIGNATURES),
  oracles: z.array(z.uint32()).max(MAX_ORACLES),
  /** Members that sign no request. Their numbers follow the founders'. */
  withoutNode: z.array(z.strictObject({ name: name(), home: HomeConfig })).optional(),
  /** The protocol version of the genesis. Defaults to 6, because that release did not write this field. */
  protocol: z.int().min(6).optional(),
  /** The quotas are lowered so that this many members can ever be admitted. Absent: they only fit the founders. */
  memberRoom: z.int().min(1).optional(),
});
export type Plan = z.infer<typeof Plan>;

/** In the order of their member numbers. */
export const memberNames = (
  requests: readonly FoundingRequest[],
  { withoutNode = [] }: Plan,
): { name: string }[] => [...requests, ...withoutNode].map((member) => ({ name: member.name }));

/** Contains no genesis: each founder derives it, so the builder cannot add anything that `accept` does not show. */
export const FoundingFile = z
  .strictObject({
    format: z.literal('wattmesh-founding'),
    version: z.literal(1),
    genesisHash: hex(32),
    plan: Plan,
    requests: z.array(FoundingRequest).min(1),
  })
  .refine(({ plan, requests }) => [...plan.regulators, ...plan.oracles].every((i) => i < requests.length), {
    path: ['plan'],
    message: 'a regulator or oracle is not a founder',
  });
export type FoundingFile = z.infer<typeof FoundingFile>;

/** SHA-256 of JSON with sorted keys and no white space, so reformatting a file changes nothing. */
export function digestOf(value: unknown): Buffer {
  const sorted = (_: string, inner: unknown) =>
    typeof inner === 'object' && inner !== null && !Array.isArray(inner)
      ? Object.fromEntries(Object.entries(inner).sort(([a], [b]) => (a < b ? -1 : 1)))
      : inner;
  return createHash('sha256')
    .update(JSON.stringify(value ?? null, sorted))
    .digest();
}

export const isSame = (a: unknown, b: unknown): boolean => digestOf(a).equals(digestOf(b));

export const documentText = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;

function malformed(path: string, problem: string): WattmeshError {
  return new WattmeshError({
    code: 'FOUNDING_FILE',
    message: `${path}: ${problem}`,
    remedy:
      '"genesis build" takes the unchanged files of "genesis request", and "genesis accept" the file of "genesis build"',
    details: { path },
  });
}

/** Checks the form, not the signatures. Throws FOUNDING_FILE. */
export function parseDocument<T>(path: string, text: string, schema: z.ZodType<T>): T {
  try {
    return schema.parse(readJsonText(text).value);
  } catch (error) {
    if (error instanceof JsonTextError)
      throw malformed(path, `line ${error.line}: not JSON: ${error.message}`);
    if (!(error instanceof z.ZodError)) throw error;

    const issue = error.issues[0]!;
    const field = issue.path.join('.');
    throw malformed(
      path,
      field === 'format' ? 'wrong kind of file' : `${field || 'content'}: ${issue.message}`,
    );
  }
}

/** Throws FOUNDING_FILE. */
export function readDocument<T>(path: string, schema: z.ZodType<T>): T {
  let text: string;
  try {
    text = readTextFile(path, MAX_BYTES.settings);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw malformed(path, code === 'ENOENT' ? 'file not found' : message);
  }

  return parseDocument(path, text, schema);
}
