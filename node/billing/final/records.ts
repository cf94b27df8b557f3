/** The official data of each settlement that a node's operator signed, in `final/YYYY-MM/` of the billing folder. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import type { OfficialData } from '../../accounting/final-settlement.ts';
import { createFiles, writeFileAtomic } from '../../files/atomic-write.ts';
import { MAX_BYTES, readTextFile } from '../../files/read-file.ts';
import { WattmeshError } from '../../util/errors.ts';
import type { Issue } from '../invoices/invoice.ts';
import type { MonthPricing } from '../invoices/issue.ts';
import type { Period } from '../period.ts';

const values = () => z.array(z.int().nullable());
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
});
const Stored = z.strictObject({
  format: z.literal('wattmesh-final-settlement'),
  version: z.literal(1),
  sha256: z.string(),
  content: z.unknown(),
});

export interface SettlementRecord {
  readonly root: string;
  /** Of its postings. It counts once the chain holds one of them, or at once if there are none. */
  readonly references: readonly string[];
  readonly official: OfficialData;
}

type Month = Pick<Period, 'month' | 'genesisHash'>;

export const finalFolder = (billingDir: string, month: string): string => join(billingDir, 'final', month);
const checksumOf = (content: unknown): string =>
  createHash('sha256').update(JSON.stringify(content)).digest('hex');

function recordFiles(folder: string): string[] {
  return (existsSync(folder) ? readdirSync(folder) : []).filter((name) => /^\d{4}\.json$/.test(name)).sort();
}

function storedText(content: unknown): string {
  const stored = { format: 'wattmesh-final-settlement', version: 1, sha256: checksumOf(content), content };
  return `${JSON.stringify(stored)}\n`;
}

function readStored<T>(path: string, schema: z.ZodType<T>, otherRemedy: string): T {
  try {
    const { sha256, content } = Stored.parse(JSON.parse(readTextFile(path, MAX_BYTES.records)));
    if (checksumOf(content) !== sha256) throw new Error('wrong checksum');
    return schema.parse(content);
  } catch (cause) {
    throw new WattmeshError({
      code: 'BILLING_FILE',
      message: `${path} is edited or damaged`,
      remedy: `restore it, or ${otherRemedy}`,
      cause,
    });
  }
}

/** Oldest first; none without a folder. Throws BILLING_FILE, BILLING_MISMATCH. */
export function readRecords(billingDir: string | null, { month, genesisHash }: Month): SettlementRecord[] {
  if (billingDir === null) return [];
  const folder = finalFolder(billingDir, month);
  return recordFiles(folder).map((name) => {
    const { root, references, members, prices, ...content } = readStored(
      join(folder, name),
      Content,
      "move its folder away and give all of the month's files again",
    );
    if (content.genesisHash === genesisHash)
      return { root, references, official: { members: new Map(members), prices } };
    throw new WattmeshError({
      code: 'BILLING_MISMATCH',
      message: `${folder} holds the settlement of another community`,
      remedy: 'choose another folder with --books',
    });
  });
}

export function writeRecord(
  billingDir: string,
  { month, genesisHash }: Month,
  record: SettlementRecord,
): void {
  const folder = finalFolder(billingDir, month);
  const { root, references, official } = record;
  const content = { genesisHash, root, references, members: [...official.members], prices: official.prices };
  const number = Number.parseInt(recordFiles(folder).at(-1) ?? '0', 10) + 1;
  mkdirSync(folder, { recursive: true });
  const path = join(folder, `${String(number).padStart(4, '0')}.json`);
  createFiles([{ path, text: storedText(content), mode: 0o600 }]);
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
  mkdirSync(finalFolder(billingDir, month), { recursive: true });
  writeFileAtomic(pricingPath(billingDir, month), storedText({ terms, supplyVat }), { mode: 0o600 });
}
