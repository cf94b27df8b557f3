/** The savings report as a table, sentences and CSV files. */
import type { Table } from '../../charts/spec.ts';
import { csvText } from '../../files/csv-output.ts';
import { eurText } from '../../reports/chain/csv.ts';
import { kwhText } from '../../reports/format.ts';
import { tableLines } from '../../reports/terminal/table.ts';
import type { SavingsReport, SavingsRow } from './types.ts';

const money = (nanoEur: string): string => (Number(nanoEur) / 1e9).toFixed(2);

/** One row per member, then the total. */
export function savingsTable({ members, total, currency }: SavingsReport): Table {
  const percent = (share: number | null, { isLoadKnown }: SavingsRow) =>
    share === null ? '-' : `${isLoadKnown ? '' : '≥ '}${Math.round(100 * share)} %`;
  const cells: Record<string, (row: SavingsRow) => string> = {
    [`stand-alone ${currency}`]: (row) => money(row.standAloneCostNanoEur),
    [`community ${currency}`]: (row) => money(row.costNanoEur),
    [`saving ${currency}`]: (row) => money(row.savingNanoEur),
    ...(total.incentiveNanoEur !== null && {
      [`incentive ${currency}`]: (row: SavingsRow) => money(row.incentiveNanoEur!),
    }),
    'self-sufficiency': (row) => percent(row.selfSufficiency, row),
    'received kWh': (row) => kwhText(row.receivedWh, { decimals: 1 }),
    'supplied kWh': (row) => kwhText(row.suppliedWh, { decimals: 1 }),
  };
  return {
    columns: ['member', ...Object.keys(cells)],
    rows: [...members, { ...total, name: 'Total' }].map((row) => [
      row.name,
      ...Object.values(cells).map((cell) => cell(row)),
    ]),
  };
}

export function savingsSentences({
  optimum,
  capture,
  total,
  currency,
  incentiveNotes,
}: SavingsReport): string[] {
  const sentences: string[] = [];
  if (optimum !== null) {
    const bound = optimum.isLowerBound ? 'at least ' : '';
    sentences.push(
      `Optimum: ${bound}${money(optimum.costNanoEur)} ${currency}, with perfect foresight and all batteries coordinated.`,
      capture === null
        ? 'Capture: undefined, as no saving is possible.'
        : `Capture: ${bound}${capture.toFixed(3)} of the possible saving.`,
    );
  }
  if (total.incentiveNanoEur !== null) {
    sentences.push(
      `Incentive: ${money(total.incentiveNanoEur)} ${currency}, in addition to the saving.`,
      ...incentiveNotes,
    );
  }
  if (!total.isLoadKnown)
    sentences.push(
      '≥ marks a lower bound: import and export data omit the PV energy that a home uses itself.',
    );
  return sentences;
}

export const savingsTitle = ({ from, to, timeZone }: SavingsReport): string =>
  `Savings from ${from} to ${to} (${timeZone})`;

/** For the terminal. */
export function savingsLines(report: SavingsReport, { listMembers }: { listMembers: boolean }): string[] {
  const { columns, rows } = savingsTable(report);
  const titles = columns.map((column, i) => (i === 0 ? column : `>${column}`));
  const printable = rows.map((row) => row.map((cell) => cell.replace(/\p{Cc}/gu, ' ')));
  const lines = [
    ...tableLines(titles, listMembers ? printable : printable.slice(-1)),
    ...savingsSentences(report),
  ];
  return [savingsTitle(report), ...lines.map((line) => `  ${line}`)];
}

const SAVINGS_COLUMNS = [
  'member',
  'name',
  'currency',
  'stand_alone_cost',
  'community_cost',
  'saving',
  'incentive',
  'self_sufficiency',
  'stand_alone_self_sufficiency',
  'load_known',
  'load_kwh',
  'pv_kwh',
  'received_kwh',
  'supplied_kwh',
];

/** Contents by file name. */
export function savingsFiles({ members, currency, sharedEnergy }: SavingsReport): Record<string, string> {
  const rows = members.map((row) => [
    row.id,
    row.name,
    currency,
    ...[row.standAloneCostNanoEur, row.costNanoEur, row.savingNanoEur, row.incentiveNanoEur].map((amount) =>
      amount === null ? null : eurText(BigInt(amount)),
    ),
    ...[row.selfSufficiency, row.standAloneSelfSufficiency].map((share) => share?.toFixed(4) ?? null),
    row.isLoadKnown,
    ...[row.loadWh, row.pvWh, row.receivedWh, row.suppliedWh].map((wh) => kwhText(wh)),
  ]);
  const shared = sharedEnergy.flatMap(({ month, byHourWh }) =>
    byHourWh.map((wh, hour) => [month, hour, kwhText(wh)]),
  );
  return {
    'savings.csv': csvText(SAVINGS_COLUMNS, rows),
    'shared_energy.csv': csvText(['month', 'hour', 'shared_kwh'], shared),
  };
}
