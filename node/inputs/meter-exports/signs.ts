/** Decides which sign of a column's values is which direction. */
import { sumBy } from '../../platform/util/sums.ts';
import { TableError } from '../tables/table.ts';
import { ChoiceError } from './choices.ts';
import type { Column, ProfileFile } from './file.ts';
import { isReversedNet, isSolar, numbersOf } from './relations.ts';
import type { Channel } from './series.ts';
import type { ProfileSource } from './source.ts';

export interface SignRequest extends Pick<ProfileSource, 'importSign' | 'direction' | 'importColumn'> {
  readonly channel: Channel;
  /** Whether the user gave the file for this channel, which implies that it holds energy. */
  readonly isRequested?: boolean | undefined;
  /** The same column in the meter's other files. A register runs on to the next of them. */
  readonly sequels?: readonly Column[];
  notify(notice: string): void;
}

/** Positive values up to this share of the negative ones may be corrections, and do not show a net flow. */
const STRAY_SHARE = 0.01;

function isNegativeThroughout(columns: readonly Column[]): boolean {
  const sum = (sign: number) =>
    sumBy(columns, (column) =>
      numbersOf(column).reduce((all, value) => all + Math.max(0, sign * value || 0), 0),
    );
  return sum(1) <= STRAY_SHARE * sum(-1);
}

/** The sign of import in a column that has negative values from `line` on. Throws ChoiceError. */
function inferImportSign(file: ProfileFile, column: Column, request: SignRequest, line: number): number {
  const { channel, notify, sequels = [] } = request;
  if (isReversedNet(file, column)) {
    notify(
      `"${column.name}" is read as a net flow: positive is export, because it follows the sun, and negative is import`,
    );
    return -1;
  }

  if (isNegativeThroughout([column, ...sequels]) && !isSolar(file, column)) {
    if (request.direction === 'import' || request.importColumn !== undefined) return -1;
    if (request.isRequested && channel === 'export' && column.role === 'unnamed') return 1;
    throw new ChoiceError(
      line,
      `"${column.name}" is negative throughout and does not follow the sun, so it may be import or export`,
      (nameOf) =>
        `set ${nameOf('importSign')} to negative if it is consumption, or to positive if it is generation`,
    );
  }

  notify(
    `"${column.name}" is read as a net flow: positive is import, negative (from line ${line}) is export`,
  );
  return 1;
}

/** The factor that makes the channel's energy positive; the other sign counts as zero. Throws TableError. */
export function findSign(file: ProfileFile, column: Column, request: SignRequest): number {
  const { channel, importSign, notify } = request;
  const values = numbersOf(column);
  const negative = values.findIndex((value) => value < 0);
  const line = column.timeline.line[negative] ?? 0;

  const isErrorCode = /^-9{3,}$/.test(String(values[negative])) && /^k/.test(column.unit ?? 'k');
  if (isErrorCode || (negative >= 0 && channel === 'load' && importSign !== 'negative')) {
    const problem = `"${column.name}" has the negative value ${values[negative]}`;
    if (!isErrorCode && isNegativeThroughout([column]))
      throw new ChoiceError(
        line,
        problem,
        (nameOf) => `if consumption is negative, set ${nameOf('importSign')} to negative`,
      );
    throw new TableError(line, problem, 'correct or empty the cell; read a net flow as import and export');
  }

  if (column.isSigned && channel !== 'pv' && column.role !== 'export' && column.role !== 'pv') {
    const chosen = importSign && (importSign === 'negative' ? -1 : 1);
    const sign = chosen ?? (negative < 0 ? 1 : inferImportSign(file, column, request, line));
    return channel === 'export' ? -sign : sign;
  }
  if (negative < 0) return 1;

  const sign = values.reduce((sum, value) => sum + (value || 0), 0) < 0 ? -1 : 1;
  notify(
    `"${column.name}" has negative values (from line ${line}); only the ${sign < 0 ? 'negative' : 'positive'} ones count as ${channel}`,
  );
  return sign;
}
