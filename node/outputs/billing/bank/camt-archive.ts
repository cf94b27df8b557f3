/** Reads a zip archive of CAMT files as one statement, in which each entry appears once. */

import { cleanText, TableError } from '../../../inputs/tables/table.ts';
import type { Zip } from '../../../inputs/tables/zip.ts';
import { decodeText } from '../../../platform/files/read-file.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { type CamtEntry, type CamtFile, joinEntries, parseCamtFile } from './camt.ts';
import type { BankStatement } from './transaction.ts';

/** Folders, hidden files, and copies for reading. */
const NO_DATA = /\/$|^__MACOSX\/|(?:^|\/)(?:\.|readme)[^/]*$|\.(?:pdf|html?|xslt?|xsd|css|png)$/i;

function readMember(zip: Zip, name: string): CamtFile {
  const xml = decodeText(zip.read(name)).text.trim();
  if (!xml.startsWith('<'))
    throw new TableError(
      0,
      `the archive holds several files, and "${cleanText(name)}" is not a CAMT statement`,
      'unpack it, and book its statements one by one',
    );

  try {
    return parseCamtFile(xml);
  } catch (error) {
    if (!(error instanceof TableError)) throw error;
    const place = `${cleanText(name)}${error.line > 0 ? `, line ${error.line}` : ''}`;
    throw new TableError(0, `${place}: ${error.message}`, error.remedy);
  }
}

/** Equal entries within a file are separate payments; in another file they are repeats. */
function dropRepeats(files: readonly CamtFile[]): CamtEntry[] {
  const distinct = new Map<string, CamtEntry>();
  for (const { entries } of files) {
    const counts = new Map<string, number>();
    for (const entry of entries) {
      const key = JSON.stringify(entry);
      counts.set(key, (counts.get(key) ?? 0) + 1);
      distinct.set(`${key}/${counts.get(key)}`, entry);
    }
  }
  return [...distinct.values()];
}

/** Keeps a day's entries from its most complete kind of file. The other kinds only itemise collective entries. */
function mergeKinds(day: readonly CamtEntry[]): CamtEntry[] {
  const best = day.reduce((rank, entry) => Math.min(rank, entry.rank), Number.POSITIVE_INFINITY);
  const kept = day.filter(({ rank }) => rank === best);

  for (const itemised of day.filter(({ rank, transactions }) => rank > best && transactions.length > 1)) {
    const equal = kept.filter(({ cents }) => cents === itemised.cents);
    const same =
      equal.length === 1 ? equal : equal.filter(({ reference }) => reference === itemised.reference);
    if (same.length === 1 && same[0]!.transactions.length === 1) kept[kept.indexOf(same[0]!)] = itemised;
  }
  return kept;
}

/** Throws TableError. */
export function parseCamtArchive(zip: Zip): BankStatement {
  const names = zip.names.filter((name) => !NO_DATA.test(name)).sort();
  const files = names.map((name) => readMember(zip, name));

  const days = Map.groupBy(dropRepeats(files), ({ date, account }) => `${date}/${account}`);

  return joinEntries({
    accounts: files.flatMap(({ accounts }) => accounts),
    entries: [...days.keys()].sort().flatMap((day) => mergeKinds(days.get(day)!)),
    pending: sumBy(files, ({ pending }) => pending),
  });
}
