/** A statement as text and as comma-separated values. */

import { TARIFF_PARTS } from '../../../chain/accounting/statement-tariff.ts';
import { currencyOf, DEFAULT_LOCALE } from '../../../chain/protocol/locale.ts';
import { listStatementNotes } from '../../../daemon/rpc/statement-text.ts';
import { csvText } from '../../../platform/files/csv-output.ts';
import { kwhText, moneyText } from '../format.ts';
import { measureText, terminalWidth, wrapText } from '../terminal/paragraph.ts';
import { fieldLines, tableLines } from '../terminal/table.ts';
import { outcomeFields } from './outcome.ts';
import {
  balanceFields,
  cellsOf,
  formatAccount,
  formatTitle,
  type Line,
  minuteText,
  notesOf,
  outcomeCells,
  type Parts,
  partsOf,
  printedLines,
  SIMULATED_TEXT,
  type Statement,
  sourceText,
} from './rows.ts';

const lineTitles = (currency: string, timeZone = DEFAULT_LOCALE.timeZone) => [
  'STEP',
  `>${timeZone}`,
  'LINE',
  'WITH',
  '>kWh',
  `>${currency}/kWh`,
  '>VALUE',
  '>FEE',
  '>BONUS',
  '>PENALTY',
  `>${currency}`,
];

/** The parts of a tariff stand below their entry, or in its notes if the table must be rearranged to fit. */
function entryLines(statement: Statement, width: number): string[] {
  const printed = printedLines(statement.lines);
  if (printed.length === 0) return ['no entries in these steps'];

  const titles = [...lineTitles(currencyOf(statement), statement.timeZone), '>BLOCK', ''];
  const parts = printed.map(({ line }) => (line.tariff === null ? '' : partsText(line.tariff)));
  const rows = printed.map((row) => [
    String(row.line.step),
    minuteText(row.line.calendarMs, statement.timeZone),
    ...cellsOf(statement, row),
    String(row.line.blockHeight),
    notesOf(row.line),
  ]);

  const whole = tableLines(titles, rows, Number.POSITIVE_INFINITY);
  if (whole.every((line) => measureText(line) <= width)) {
    return whole.flatMap((line, i) => (parts[i - 1] ? [line, `      ${parts[i - 1]}`] : [line]));
  }

  // The amount takes the place of the time, so that it stays beside its entry if the table continues below.
  const amount = titles.indexOf('>BLOCK') - 1;
  const swapColumns = (row: string[]): string[] => row.with(1, row[amount]!).with(amount, row[1]!);
  const annotated = rows.map((row, i) => row.with(-1, [row.at(-1), parts[i]].filter(Boolean).join('; ')));
  return tableLines(swapColumns(titles), annotated.map(swapColumns), width);
}

/** The statement as lines of plain text. */
export function statementLines(statement: Statement, width = terminalWidth()): string[] {
  const { readings, totals } = statement;
  const outcome = outcomeFields(statement.outcome, currencyOf(statement));

  return [
    formatTitle(statement),
    ...(statement.simulated ? [SIMULATED_TEXT] : []),
    ...(outcome.length === 0 ? [] : ['', ...fieldLines(outcome, width)]),
    '',
    ...entryLines(statement, width),
    ...listStatementNotes(statement).flatMap((note) => ['', ...wrapText(note, width)]),
    '',
    ...fieldLines(balanceFields(statement), width),
    ...(totals.tariff === null ? [] : ['', `grid tariff: ${partsText(totals.tariff)}`]),
    ...(readings.length === 0 ? [] : ['', ...readingLines(readings, width)]),
  ];
}

function partsText(parts: Parts): string {
  return partsOf(parts)
    .map(([name, amount]) => `${name} ${moneyText(amount)}`)
    .join(', ');
}

function readingLines(readings: Statement['readings'], width: number): string[] {
  return tableLines(
    [
      '>STEP',
      '>IMPORT',
      '>EXPORT',
      '>BOUGHT',
      '>SOLD',
      '>CORRECTED',
      '>SHARED',
      '>METERED SAVING',
      'READING',
      '>BLOCK',
      'REASON COUNTED',
    ],
    readings.map((reading) => [
      String(reading.step),
      kwhText(reading.importWh),
      kwhText(reading.exportWh),
      kwhText(reading.boughtWh),
      kwhText(reading.soldWh),
      reading.correctedWh === 0 ? '-' : kwhText(reading.correctedWh),
      ...outcomeCells(reading),
      sourceText(reading),
      String(reading.blockHeight),
      reading.reasons.join(' '),
    ]),
    width,
  );
}

/** The CSV columns in order; amounts are nanoEUR, times are UTC. */
const COLUMNS: readonly (readonly [string, (line: Line) => string | number | boolean | null])[] = [
  ['step', (line) => line.step],
  ['beginUtc', (line) => new Date(line.calendarMs).toISOString()],
  ['kind', (line) => line.kind],
  ['counterparty', (line) => line.counterparty],
  ['energyWh', (line) => line.energyWh],
  ['priceMicroEurPerKwh', (line) => line.priceMicroEurPerKwh],
  ['valueNanoEur', (line) => line.valueNanoEur],
  ['feeNanoEur', (line) => line.feeNanoEur],
  ['bonusNanoEur', (line) => line.bonusNanoEur],
  ['penaltyNanoEur', (line) => line.penaltyNanoEur],
  ['amountNanoEur', (line) => line.amountNanoEur],
  ...TARIFF_PARTS.map(
    (part) =>
      [
        `tariff${part[0]!.toUpperCase()}${part.slice(1)}`,
        (line: Line) => line.tariff?.[part] ?? null,
      ] as const,
  ),
  ['substituted', (line) => line.substituted],
  ['corrected', (line) => line.corrected],
  ['receiptId', (line) => line.receiptId],
  ['blockHeight', (line) => line.blockHeight],
  ['blockHash', (line) => line.blockHash],
  ['final', (line) => line.final],
];

/**
 * One row per line. A step without an actual reading takes the `simulated` label of the whole statement. A step's
 * outcome is on its first row only, so that those columns can be summed.
 */
export function statementCsv(statement: Statement): string {
  const { lines, readings, simulated } = statement;
  const byStep = new Map(
    readings.filter(({ substituted }) => !substituted).map((reading) => [reading.step, reading.simulated]),
  );
  const outcomes = new Map(readings.map(({ step, outcome }) => [step, outcome]));
  return csvText(
    [
      ...COLUMNS.map(([name]) => name),
      'simulated',
      'stepSavingNanoEur',
      'stepStandAloneNanoEur',
      'stepSharedWh',
      'counterpartyName',
    ],
    lines.map((line, i) => {
      const outcome = lines[i - 1]?.step === line.step ? undefined : outcomes.get(line.step);
      return [
        ...COLUMNS.map(([, value]) => value(line)),
        byStep.get(line.step) ?? simulated ?? null,
        outcome?.savingNanoEur ?? null,
        outcome?.standAloneNanoEur ?? null,
        outcome?.sharedWh ?? null,
        formatAccount(statement, line.counterparty),
      ];
    }),
  );
}
