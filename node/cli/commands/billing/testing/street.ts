/**
 * The community of docs/guides/invoices.md with data that can be billed by hand. The roof exports 3 kW from 10:00 to 14:00;
 * the flat always takes 1 kW and the bakery 3 kW. So each day the flat receives 3 kWh and the bakery 9.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import JSON5 from 'json5';
import { onTestFinished, vi } from 'vitest';
import type { CommunityFile } from '../../../../inputs/community/file/schema.ts';
import { run } from '../../../testing/served-chain.ts';

export const GUIDE = readFileSync(
  join(import.meta.dirname, '../../../../../docs/guides/invoices.md'),
  'utf8',
);

type KwhAt = (hour: number, time: string) => number | null;

const METERS: Record<string, [direction: string, kwhAt: KwhAt]> = {
  AT0010001: ['export', (hour) => (hour >= 10 && hour < 14 ? 3 : 0)],
  AT0010002: ['import', () => 1],
  AT0010003: ['import', () => 3],
};

export function street(change: (file: CommunityFile) => void = () => {}) {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-invoices-'));
  vi.useFakeTimers({ toFake: ['Date'], now: new Date('2027-03-05T10:00Z') });
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(dir, { recursive: true });
  });
  const at = (name: string) => join(dir, name);
  const write = (name: string, text: string) => {
    writeFileSync(at(name), text);
    return at(name);
  };
  const file = JSON5.parse<CommunityFile>(/```json5\n(.*?)```/s.exec(GUIDE)![1]!);
  const edit = (editor: typeof change) => {
    editor(file);
    write('community.json5', JSON.stringify(file));
  };
  /** January and February. `kwhAt` gets the hour and the local time, and omits a row by returning null. */
  const download = (meter: string, kwhAt = METERS[meter]![1]) => {
    const rows = Array.from({ length: 59 * 24 }, (_, hour) => {
      const time = new Date(Date.UTC(2027, 0, 1, hour)).toISOString().slice(0, 16);
      const kwh = kwhAt(hour % 24, time);
      return kwh === null ? '' : `${time},${kwh}\n`;
    });

    // Mean power, because a constant column of energy may be a register.
    write(`downloads/${meter}.csv`, `start,${METERS[meter]![0]}_kw\n${rows.join('')}`);
  };
  mkdirSync(at('downloads'));
  for (const meter of Object.keys(METERS)) download(meter);
  edit((own) => {
    own.stepMinutes = 60;
    change(own);
  });
  const billing = async (verb: string, ...rest: string[]) => {
    const result = await run('billing', verb, '--community', at('community.json5'), '--json', ...rest);
    return { ...result, ...(result.out === '' ? {} : JSON.parse(result.out)) };
  };
  const month =
    (verb: string) =>
    (name: string, ...rest: string[]) =>
      billing(verb, '--month', name, '--readings', at('downloads'), ...rest);
  const read = (name: string) => readFileSync(at(name), 'utf8');
  /** An invoice page as text. */
  const page = (name: string) =>
    read(`billing/${name}.html`)
      .replace(/<style.*?<\/style>|<[^>]*>/gs, ' ')
      .replace(/\s+/g, ' ');
  return { at, write, read, page, edit, download, billing, close: month('close'), preview: month('preview') };
}

/** `entries`: date, signed amount and the XML of the transaction's details. */
export const camt = (entries: readonly [string, number, string][]) =>
  `<?xml version="1.0"?><Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.08"><BkToCstmrStmt><Stmt>${entries
    .map(
      ([date, amount, details]) =>
        `<Ntry><Amt Ccy="EUR">${Math.abs(amount)}</Amt><CdtDbtInd>${amount < 0 ? 'DBIT' : 'CRDT'}</CdtDbtInd><Sts><Cd>BOOK</Cd></Sts><BookgDt><Dt>${date}</Dt></BookgDt><NtryDtls>${details}</NtryDtls></Ntry>`,
    )
    .join('')}</Stmt></BkToCstmrStmt></Document>`;

export const purpose = (text: string, iban = '') =>
  `<TxDtls><RltdPties><DbtrAcct><Id><IBAN>${iban}</IBAN></Id></DbtrAcct></RltdPties><RmtInf><Ustrd>${text}</Ustrd></RmtInf></TxDtls>`;
