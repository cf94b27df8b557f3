/** The official data of each settlement that a node's operator signed, in `final/YYYY-MM/` of the billing folder. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import type { OfficialData } from '../../accounting/final-settlement.ts';
import { createFiles } from '../../files/atomic-write.ts';
import { MAX_BYTES, readTextFile } from '../../files/read-file.ts';
import { WattmeshError } from '../../util/errors.ts';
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

function readContent(path: string): z.infer<typeof Content> {
  try {
    const { sha256, content } = Stored.parse(JSON.parse(readTextFile(path, MAX_BYTES.records)));
    if (checksumOf(content) !== sha256) throw new Error('wrong checksum');
    return Content.parse(content);
  } catch (cause) {
    throw new WattmeshError({
      code: 'BILLING_FILE',
      message: `${path} is edited or damaged`,
      remedy: "restore it, or move its folder away and give all of the month's files again",
      cause,
    });
  }
}

/** Oldest first; none without a folder. Throws BILLING_FILE, BILLING_MISMATCH. */
export function readRecords(billingDir: string | null, { month, genesisHash }: Month): SettlementRecord[] {
  if (billingDir === null) return [];
  const folder = finalFolder(billingDir, month);
  return recordFiles(folder).map((name) => {
    const { root, references, members, prices, ...content } = readContent(join(folder, name));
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
  const stored = { format: 'wattmesh-final-settlement', version: 1, sha256: checksumOf(content), content };
  const number = Number.parseInt(recordFiles(folder).at(-1) ?? '0', 10) + 1;
  mkdirSync(folder, { recursive: true });
  const path = join(folder, `${String(number).padStart(4, '0')}.json`);
  createFiles([{ path, text: `${JSON.stringify(stored)}\n`, mode: 0o600 }]);
}
