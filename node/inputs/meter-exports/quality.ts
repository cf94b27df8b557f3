/** Interprets the status that a file gives each value: measured, estimated, or no reading. */

import type { Table } from '../tables/layout.ts';
import { textAt, wordsOf } from '../tables/table.ts';

/** Patterns match the output of `wordsOf`. L1 to L3 are the qualities of Austria's energy data exchange. */
const ESTIMATED = /^(?:geschat|geschatzt|ersatzwert|estimad[ao]|estimated|estimee?|stimat[ao]|e|est|l2)$/;
/** Marks a value that must not be used, whatever it is. */
const UNUSABLE =
  /^(?:l3|invalid[aeo]?|no[nt]? valid[aeo]?|unusable|ungultig|gestort|ongeldig|ogiltig|ugyldig|virheellinen|neplatn\w+)$/;
/** Marks a zero that stands for no reading. */
const NO_READING =
  /^(?:missing|no (?:data|reading)|fehl(?:t|end)|mancante|manquante?|ontbre\w+|puuttuva|saknas|mangler|neznama hodnota)$/;
/** Marks a zero that was measured. */
const MEASURED =
  /^(?:valid\w*|ok|actual|measured|real|l1|[aw]|zero|idle|off|standby|sleep\w*|wait\w*|night)$|consum|consomm|usage|verbr[au]|outage|ausfall/;
const STATUS_HEADING = /stat(?:us|ut|o\b)|estado|qualit|k[vw]alit|calidad|laatu|valid|flag|^mm$/;

export const namesStatus = (heading: string): boolean => STATUS_HEADING.test(wordsOf(heading));

export const isKnownStatus = (text: string): boolean =>
  [ESTIMATED, UNUSABLE, NO_READING, MEASURED].some((pattern) => pattern.test(wordsOf(text)));

/** Whether a status says that its row has no reading. */
export const marksGap = (text: string): boolean =>
  text !== '' && [UNUSABLE, NO_READING].some((pattern) => pattern.test(wordsOf(text)));

/** Of the `texts`, the columns that may give the status of one of the `values`. */
export function findStatusColumns(
  column: number,
  values: readonly number[],
  texts: readonly number[],
): number[] {
  const isTextFirst =
    !texts.includes(values.at(-1)! + 1) && values.every((value) => texts.includes(value - 1));
  if (isTextFirst && values.length > 1) return [column - 1];

  // Text before all values is about the whole row. Any other text is about the values that it follows.
  const from = texts.find((text) => text > column) ?? Number.POSITIVE_INFINITY;
  const to = values.find((value) => value > from) ?? Number.POSITIVE_INFINITY;
  return texts.filter((text) => text < values[0]! || (text >= from && text < to));
}

/** The indexes of the rows whose `numbers` are no readings or are estimates, and what to tell the user. */
export function readQuality(
  table: Table,
  statusColumns: readonly number[],
  numbers: readonly (number | null)[],
) {
  const missing = new Set<number>();
  const estimated = new Set<number>();
  const notices: string[] = [];
  const filled = [...numbers.keys()].filter((index) => numbers[index] !== null);
  const zeroCount = numbers.filter((value) => value === 0).length;

  for (const column of statusColumns) {
    const groups = Map.groupBy(filled, (index) => textAt(table.rows[index]!, column));
    const isStatus = namesStatus(table.names[column]!);

    for (const [status, indexes] of groups) {
      const words = wordsOf(status);
      if (ESTIMATED.test(words)) {
        for (const index of indexes) estimated.add(index);
        continue;
      }

      const zeros = indexes.filter((index) => numbers[index] === 0);
      const isUnknown = isStatus && status !== '' && groups.size > 1 && !MEASURED.test(words);
      const isSuspect = isUnknown && zeros.length === indexes.length;
      // An unknown status marks a gap if the meter shows zero at no other time.
      const marksZeros = NO_READING.test(words) || (isSuspect && zeros.length === zeroCount);
      const gaps = UNUSABLE.test(words) ? indexes : marksZeros ? zeros : [];
      for (const index of gaps) missing.add(index);

      const count = (some: readonly number[]) => {
        const { line } = table.rows[some[0]!]!;
        return line > 0 ? `${some.length}, from line ${line}` : some.length;
      };
      if (gaps.length > 0) notices.push(`values marked "${status}" count as missing: ${count(gaps)}`);
      else if (isSuspect)
        notices.push(
          `zeros marked "${status}" count as readings: ${count(zeros)}; empty the cells if they are gaps`,
        );
    }
  }
  return { missing, estimated, notices };
}
