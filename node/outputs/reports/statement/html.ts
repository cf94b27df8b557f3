/** Renders a statement as one self-contained HTML page without scripts, for screen and print. */

import { currencyOf, DEFAULT_LOCALE } from '../../../chain/protocol/locale.ts';
import { listStatementNotes } from '../../../daemon/rpc/statement-text.ts';
import { escapeMarkup } from '../../../platform/util/text.ts';
import { kwhText, moneyText } from '../format.ts';
import { type Cell, fieldList, number, pageStart, row, table, writeTableCss } from './markup.ts';
import { outcomeFields } from './outcome.ts';
import {
  balanceFields,
  cellsOf,
  formatTitle,
  minuteText,
  notesOf,
  outcomeCells,
  partsOf,
  printedLines,
  SIMULATED_TEXT,
  type Statement,
  sourceText,
} from './rows.ts';

const STYLE = `
body { font: 14px/1.45 system-ui, sans-serif; margin: 2rem auto; max-width: 75rem; padding: 0 1rem; color: #1a1a1a; background: #fff; }
h1 { font-size: 1.4rem; } h2 { font-size: 1.1rem; margin-top: 2rem; }
${writeTableCss()}
th.n, td.n { text-align: right; white-space: nowrap; }
tr.parts td { border-bottom: 1px solid #ddd; color: #555; font-size: 12px; padding-top: 0; }
tr.has-parts td { border-bottom: 0; }
dl { display: grid; grid-template-columns: max-content 1fr; gap: .2rem 1.5rem; } dd { margin: 0; }
code { font-size: 11px; overflow-wrap: anywhere; } small { color: #555; }
@media print { body { margin: 0; max-width: none; font-size: 10px; } a { color: inherit; text-decoration: none; }
  thead { display: table-header-group; } tr { break-inside: avoid; } }
`;

/** A link to the block in the list at the end of the page. */
function blockLink(height: number): Cell {
  return [`<a href="#block-${height}">${height}</a>`, true];
}

const lineTitles = (currency: string, timeZone = DEFAULT_LOCALE.timeZone): (string | Cell)[] => [
  number('step'),
  `begin (${escapeMarkup(timeZone)})`,
  'line',
  'with',
  ...['kWh', `${currency}/kWh`, 'value', 'fee', 'bonus', 'penalty', currency, 'block'].map(number),
  'remark',
];

function lineRows(statement: Statement): string[] {
  const { lines, timeZone } = statement;
  return printedLines(lines).flatMap((printed) => {
    const { line } = printed;
    const [kind, counterparty, ...amounts] = cellsOf(statement, printed);
    const cells = [
      number(String(line.step)),
      escapeMarkup(minuteText(line.calendarMs, timeZone)),
      escapeMarkup(kind!),
      escapeMarkup(counterparty!),
      ...amounts.map(number),
      blockLink(line.blockHeight),
      `${escapeMarkup(notesOf(line))} <small title="receipt ${escapeMarkup(line.receiptId)}">${escapeMarkup(line.receiptId.slice(0, 8))}</small>`,
    ];
    if (line.tariff === null) return [row('td', cells)];
    const parts = partsOf(line.tariff).map(([name, amount]) => `${escapeMarkup(name)} ${moneyText(amount)}`);
    return [
      row('td', cells, 'has-parts'),
      `<tr class="parts"><td colspan="2"></td><td colspan="${cells.length - 2}">${parts.join(' · ')}</td></tr>`,
    ];
  });
}

function readingTable({ readings }: Statement, currency: string): string {
  const titles = [
    number('step'),
    ...[
      'import kWh',
      'export kWh',
      'bought kWh',
      'sold kWh',
      'corrected kWh',
      'shared kWh',
      `metered saving ${currency}`,
    ].map(number),
    'reading',
    number('block'),
    'reason counted',
  ];
  const rows = readings.map((reading) =>
    row('td', [
      number(String(reading.step)),
      ...[reading.importWh, reading.exportWh, reading.boughtWh, reading.soldWh, reading.correctedWh].map(
        (wh) => number(kwhText(wh)),
      ),
      ...outcomeCells(reading).map(number),
      sourceText(reading),
      blockLink(reading.blockHeight),
      escapeMarkup(reading.reasons.join(', ')),
    ]),
  );
  return table(titles, rows);
}

function blockTable({ lines, readings }: Statement): string {
  const blocks = new Map([...lines, ...readings].map((held) => [held.blockHeight, held]));
  const rows = [...blocks.values()]
    .sort((a, b) => a.blockHeight - b.blockHeight)
    .map(({ blockHeight, blockHash, final }) =>
      row('td', [
        [`<span id="block-${blockHeight}">${blockHeight}</span>`, true],
        `<code>${escapeMarkup(blockHash)}</code>`,
        final ? 'final' : 'not final yet',
      ]),
    );
  return table([number('height'), 'hash', ''], rows);
}

/** The whole page. */
export function statementHtml(statement: Statement): string {
  const { genesisHash, totals, asOf } = statement;
  const currency = currencyOf(statement);
  const title = escapeMarkup(formatTitle(statement));
  const tariff =
    totals.tariff === null
      ? ''
      : `<h2>Grid tariff</h2>${fieldList(
          partsOf(totals.tariff).map(([name, amount]) => [name, `${moneyText(amount)} ${currency}`]),
        )}`;
  const notes = listStatementNotes(statement).map((note) => `<p>${escapeMarkup(note)}</p>`);
  return `${pageStart(title, STYLE)}
<h1>${title}</h1>${statement.simulated ? `\n<p><strong>${SIMULATED_TEXT}</strong></p>` : ''}
${fieldList(outcomeFields(statement.outcome, currency))}
<h2>Balance</h2>
${fieldList(balanceFields(statement))}
<h2>Lines</h2>
${table(lineTitles(currency, statement.timeZone), lineRows(statement))}
${notes.join('\n')}
${tariff}
<h2>Readings</h2>
${readingTable(statement, currency)}
<h2>Blocks</h2>
${blockTable(statement)}
<p><small>Chain <code>${escapeMarkup(genesisHash)}</code>, read at block ${asOf.height} <code>${escapeMarkup(asOf.hash)}</code>. Amounts in ${escapeMarkup(currency)}, rounded to four decimals; credits are positive, debits negative.</small></p>
</body></html>
`;
}
