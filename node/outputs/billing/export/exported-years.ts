/** Remembers the closing balances of each exported year in `DIR/exported/`, and notices when they change. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { listOf } from '../../../inputs/tables/table.ts';
import type { Community } from '../books/journal.ts';
import { buildLedger, nameAccount } from '../books/ledger.ts';
import { centsText } from '../cents.ts';
import { listFiles, storePrivateFile } from '../stored-files.ts';
import { collectYear, type Year } from './year.ts';

const balanceLines = ({ members }: Year): string[] =>
  members
    .filter(({ closingCents }) => closingCents !== 0)
    .map(({ account, closingCents }) => `${centsText(closingCents)} ${account}`);

export function rememberExport(dir: string, year: Year): void {
  storePrivateFile(join(dir, 'exported', `${year.year}.txt`), balanceLines(year).join('\n'));
}

export function changedYearWarnings(request: Community): string[] {
  const folder = join(request.books.dir, 'exported');
  return listFiles(folder, /^\d{4}\.txt$/).flatMap((name) => {
    const year = name.slice(0, 4);
    const exported = readFileSync(join(folder, name), 'utf8').split(/\r?\n/).filter(Boolean);
    const present = balanceLines(collectYear(request, year));
    const changed = [...exported, ...present]
      .filter((line) => exported.includes(line) !== present.includes(line))
      .map((line) => line.slice(line.indexOf(' ') + 1));
    if (changed.length === 0) return [];

    const ledger = buildLedger(request.books);
    const names = [...new Set(changed)].map((key) => nameAccount(ledger, key));
    return `${year} has changed since its export, in the closing balance of ${listOf(names)}: run "billing export --year ${year}" again, and replace the files that you handed on`;
  });
}
