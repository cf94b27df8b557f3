/** The official data of each settlement that a node's operator signed, in `final/YYYY-MM/` of the billing folder. */
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import {
  type Basis,
  type Calculation,
  FIRST_BASIS,
  LATEST_CALCULATION,
} from '../../../chain/accounting/calculations.ts';
import type { Closing } from '../../../chain/accounting/carry.ts';
import type { OfficialData } from '../../../chain/accounting/final-settlement.ts';
import { nanoEur } from '../../../daemon/rpc/schema/common.ts';
import { createFiles } from '../../../platform/files/atomic-write.ts';
import { MAX_BYTES, readTextFile } from '../../../platform/files/read-file.ts';
import type { WattmeshError } from '../../../platform/util/errors.ts';
import { billingError } from '../errors.ts';
import type { MonthPricing } from '../invoices/issue.ts';
import type { Issue } from '../model/invoice.ts';
import type { Period } from '../period.ts';
import { listFiles, readStoredJson, sha256, storePrivateFile } from '../stored-files.ts';
import { parseCheck } from './member-check.ts';

const values = () => z.array(z.int().nullable());
const amount = () => nanoEur().transform((text) => BigInt(text));

const StoredCarry = z.strictObject({
  fundNanoEur: amount(),
  outages: z.array(
    z.strictObject({
      member: z.int(),
      importWh: z.int(),
      exportWh: z.int(),
      estimatedWh: z.int(),
      estimatedNanoEur: amount(),
      levyNanoEur: amount(),
    }),
  ),
});
const StoredClosing = StoredCarry.extend({ silentMembers: z.array(z.int()), lateMembers: z.array(z.int()) });

/** Version 2 adds `basis` and `closing`. */
const RECORD_VERSION = 2;
const Content = z.strictObject({
  genesisHash: z.string(),
  root: z.string(),
  references: z.array(z.string()),
  members: z.array(
    z.tuple([
      z.int(),
      z
        .strictObject({
          import: values(),
          export: values(),
          received: values(),
          supplied: values(),
          spreadMs: values(),
        })
        .partial(),
    ]),
  ),
  prices: values(),
  basis: z.strictObject({ calculation: z.int().min(1), opening: StoredCarry }).optional(),
  closing: StoredClosing.optional(),
});
const Stored = z.strictObject({
  format: z.literal('wattmesh-final-settlement'),
  version: z.int().min(1),
  sha256: z.string(),
  content: z.unknown(),
});

export interface SettlementRecord {
  readonly root: string;
  /** Of its postings. It counts once the chain holds one of them, or at once if there are none. */
  readonly references: readonly string[];
  readonly official: OfficialData;
  readonly basis: Basis;
  /** Absent in version 1, and if the month had not ended. */
  readonly closing: Closing | undefined;
}

type Month = Pick<Period, 'month' | 'genesisHash'>;

export const finalFolder = (billingDir: string, month: string): string => join(billingDir, 'final', month);
const toJson = (content: unknown): string =>
  JSON.stringify(content, (_, value) => (typeof value === 'bigint' ? String(value) : value));
const checksumOf = (content: unknown): string => sha256(toJson(content));

const recordFiles = (folder: string): string[] => listFiles(folder, /^\d{4}\.json$/);

export const listRecordedMonths = (billingDir: string | null): string[] =>
  billingDir === null ? [] : listFiles(join(billingDir, 'final'), /^\d{4}-\d\d$/);

/** The root in the folder's check files, if those cover the whole month. Every release writes them at a close. */
export function readCheckedRoot(billingDir: string | null, { month, untilStep }: Period): string | null {
  if (billingDir === null) return null;
  const folder = finalFolder(billingDir, month);
  const [name] = listFiles(folder, /^p-\d+\.json$/);
  if (name === undefined) return null;

  const path = join(folder, name);
  const { root, community, own } = parseCheck(readTextFile(path, MAX_BYTES.settings), path);
  return community.fromStep + own.sources.length === untilStep ? root : null;
}

export const hasWholeChecks = (billingDir: string | null, period: Period): boolean =>
  readCheckedRoot(billingDir, period) !== null;

export const hasRecords = (billingDir: string, month: string): boolean =>
  recordFiles(finalFolder(billingDir, month)).length > 0;

const fromNewerRelease = (path: string): WattmeshError =>
  billingError(
    'BILLING_MISMATCH',
    `${path} was written by a newer release, whose calculation this one cannot repeat`,
    'upgrade wattmesh',
  );

function storedText(content: unknown, version = 1): string {
  const stored = { format: 'wattmesh-final-settlement', version, sha256: checksumOf(content), content };
  return `${toJson(stored)}\n`;
}

function readStored<T>(path: string, schema: z.ZodType<T>, otherRemedy: string): T {
  return readStoredJson(path, 'edited or damaged', `restore it, or ${otherRemedy}`, (json) => {
    const stored = Stored.parse(json);
    if (stored.version > RECORD_VERSION) throw fromNewerRelease(path);
    if (checksumOf(stored.content) !== stored.sha256) throw new Error('wrong checksum');
    return schema.parse(stored.content);
  });
}

/** Oldest first; none without a folder. Throws BILLING_FILE, BILLING_MISMATCH. */
export function readRecords(billingDir: string | null, { month, genesisHash }: Month): SettlementRecord[] {
  if (billingDir === null) return [];
  const folder = finalFolder(billingDir, month);
  return recordFiles(folder).map((name) => {
    const path = join(folder, name);
    const remedy = "move its folder away and give all of the month's files again";
    const { root, references, members, prices, closing, ...content } = readStored(path, Content, remedy);
    const { calculation, opening } = content.basis ?? FIRST_BASIS;
    if (calculation > LATEST_CALCULATION) throw fromNewerRelease(path);

    const basis = { calculation: calculation as Calculation, opening };
    if (content.genesisHash === genesisHash)
      return { root, references, official: { members: new Map(members), prices }, basis, closing };
    throw billingError(
      'BILLING_MISMATCH',
      `${folder} holds the settlement of another community`,
      'choose another folder with --books',
    );
  });
}

export function writeRecord(
  billingDir: string,
  { month, genesisHash }: Month,
  record: SettlementRecord,
): void {
  const folder = finalFolder(billingDir, month);
  const { official, ...rest } = record;
  const content = { genesisHash, ...rest, members: [...official.members], prices: official.prices };
  const number = Number.parseInt(recordFiles(folder).at(-1) ?? '0', 10) + 1;
  mkdirSync(folder, { recursive: true });
  const path = join(folder, `${String(number).padStart(4, '0')}.json`);
  createFiles([{ path, text: storedText(content, RECORD_VERSION), mode: 0o600 }]);
}

const DerivedClosing = z.strictObject({ root: z.string().nullable(), closing: StoredClosing });
const closingPath = (billingDir: string, month: string): string =>
  join(finalFolder(billingDir, month), 'closing.json');

/** The closing that was derived from the blocks for the record with this root, or for none. Throws BILLING_FILE. */
export function readClosing(billingDir: string | null, month: string, root: string | null): Closing | null {
  const path = billingDir && closingPath(billingDir, month);
  const stored = path && existsSync(path) ? readStored(path, DerivedClosing, 'delete it') : null;
  return stored?.root === root ? stored.closing : null;
}

export function writeClosing(billingDir: string, month: string, root: string | null, closing: Closing): void {
  storePrivateFile(closingPath(billingDir, month), storedText({ root, closing }));
}

const RecordsPlace = z.strictObject({ books: z.string() });
const placePath = (billingDir: string, month: string): string =>
  join(finalFolder(billingDir, month), 'books.json');

/** The other books that have the month's records, if a close has noted them. Throws BILLING_FILE. */
export function readRecordsPlace(billingDir: string, month: string): string | undefined {
  const path = placePath(billingDir, month);
  return existsSync(path) ? readStored(path, RecordsPlace, 'delete it').books : undefined;
}

export function writeRecordsPlace(billingDir: string, month: string, books: string): void {
  storePrivateFile(placePath(billingDir, month), storedText({ books }));
}

/** The checksum guards the terms, as in the journal. */
const Pricing = z.strictObject({
  terms: z.custom<MonthPricing['terms']>((terms) => typeof terms === 'object' && terms !== null),
  supplyVat: z.array(z.strictObject({ account: z.string(), supplyVatBps: z.int() })),
});
const pricingPath = (billingDir: string, month: string): string =>
  join(finalFolder(billingDir, month), 'terms.json');

/** The terms under which this node last co-signed the month's clearing, if it did. Throws BILLING_FILE. */
export function readPricing(billingDir: string | null, month: string): MonthPricing | null {
  const path = billingDir && pricingPath(billingDir, month);
  return path && existsSync(path)
    ? readStored(path, Pricing, "delete it and give the community file with that month's prices")
    : null;
}

export function writePricing(billingDir: string, { month, terms, invoices }: Issue): void {
  const supplyVat = invoices.map(({ account, supplyVatBps }) => ({ account, supplyVatBps }));
  storePrivateFile(pricingPath(billingDir, month), storedText({ terms, supplyVat }));
}
