/**
 * Four invented members. Flat and Shop pay by direct debit, Loft by transfer from an account that is not on file.
 *
 *                                     Roof   Flat   Shop   Loft
 *   November, 2026-00001 to 00004   -84.00  30.00  60.00  15.00   closed on 7 December, due on the 21st
 *   December                        -86.80  31.00  62.00  15.50   closed on 8 January
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import JSON5 from 'json5';
import { onTestFinished, vi } from 'vitest';
import type { CommunityFile } from '../../../../inputs/community/file/schema.ts';
import { appendEntry } from '../../../../outputs/billing/books/journal.ts';
import { monthFromFiles } from '../../../../outputs/billing/from-files/month.ts';
import { prepareIssue } from '../../../../outputs/billing/invoices/issue.ts';
import { listMoneyWarnings } from '../../../../outputs/billing/invoices/notices.ts';
import type { Payment } from '../../../../outputs/billing/model/totals.ts';
import { run } from '../../../testing/served-chain.ts';
import { openBooks } from '../books.ts';

export const FIXTURES = join(import.meta.dirname, '../../../../outputs/billing/payments/testing');

function meterFile(meter: string, kwh: number): string {
  const rows = Array.from({ length: 92 * 24 }, (_, hour) => {
    const isIdle = meter === 'roof' && (hour % 24 < 10 || hour % 24 >= 14);
    return `${new Date(Date.UTC(2026, 10, 1, hour)).toISOString().slice(0, 16)},${isIdle ? 0 : kwh}\n`;
  });
  return `start,${meter === 'roof' ? 'export_kwh' : 'import_kw'}\n${rows.join('')}`;
}

export const setDay = (day: string) => vi.setSystemTime(`${day}T10:00Z`);

export function testLane() {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-payments-'));
  vi.useFakeTimers({ toFake: ['Date'], now: new Date('2026-12-07T10:00Z') });
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(dir, { recursive: true });
  });

  const at = (name: string) => join(dir, name);
  const write = (name: string, content: string | Uint8Array) => {
    mkdirSync(dirname(at(name)), { recursive: true });
    writeFileSync(at(name), content);
    return at(name);
  };
  for (const [meter, kwh] of Object.entries({ roof: 10, flat: 1, shop: 2, loft: 0.5 }))
    write(`downloads/${meter}.csv`, meterFile(meter, kwh));

  const file = JSON5.parse<CommunityFile>(readFileSync(join(FIXTURES, 'community.json5'), 'utf8'));
  const community = write('community.json5', JSON.stringify(file));
  const edit = (editor: (own: CommunityFile) => void) => {
    editor(file);
    write('community.json5', JSON.stringify(file));
  };

  const billing = (...argv: string[]) => run('billing', ...argv, '--community', community);
  /** Takes options, or the name of a statement. */
  const pay = async (words: string) => {
    const path = existsSync(at(words)) ? at(words) : join(FIXTURES, 'statements', words);
    const result = await billing(
      'pay',
      '--json',
      ...(words.startsWith('--') ? words.split(' ') : ['--file', path]),
    );
    return { ...result, ...(result.out === '' ? {} : JSON.parse(result.out)) };
  };
  const payRows = (...rows: string[]) => {
    write('rows.csv', ['date,amount,iban,purpose', ...rows].join('\n'));
    return pay('rows.csv');
  };

  const close = (month: string, verb = 'close') =>
    billing(verb, '--month', month, '--readings', at('downloads'));
  /** Closes or revises a month without printing its documents. `onChain` gives a chain's payments by member. */
  const issue = async (month: string, onChain: Record<string, Payment[]> = {}) => {
    const request = openBooks({ community, json: false });
    const { totals } = await monthFromFiles(request, month, {
      readings: at('downloads'),
      from: undefined,
      estimate: undefined,
    });
    const members = totals.members.map((own) => ({ ...own, payments: onChain[own.name] ?? [] }));
    const prepared = prepareIssue(request, { ...totals, members });
    await appendEntry(request.books, prepared.issue);
    const notices = listMoneyWarnings(request.books, prepared.issue, file.billing);
    return { ...prepared.issue, warnings: prepared.warnings, notices };
  };

  return { at, write, edit, billing, pay, payRows, close, issue };
}

/** November is closed, and with `paid` its orders are confirmed. It is 8 January. */
export async function startLane(start: 'closed' | 'paid') {
  const lane = testLane();
  await lane.issue('2026-11');
  setDay('2027-01-08');
  if (start === 'paid') await lane.pay('orders.csv');
  return lane;
}
