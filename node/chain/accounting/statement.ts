/** Computes a statement from its lines: their totals, and their reconciliation with the ledger's balance. */

import { sumBigints, sumBy } from '../../platform/util/sums.ts';
import { LINE_KINDS } from './statement-kinds.ts';
import type { Line } from './statement-lines.ts';
import { TARIFF_PARTS, type TariffParts } from './statement-tariff.ts';

type Amount = 'valueNanoEur' | 'feeNanoEur' | 'bonusNanoEur' | 'penaltyNanoEur' | 'amountNanoEur';

interface StatementTotals extends Record<Amount, bigint> {
  /** The kinds that have lines, in the order of `LINE_KINDS`. */
  kinds: { kind: Line['kind']; lines: number; energyWh: number; amountNanoEur: bigint }[];
  /** The sums over the lines that have tariff parts; null if none has. */
  tariff: TariffParts | null;
}

/** What the reconciliation reads of a statement. Money is a decimal string, as in JSON. */
interface StatementDraft {
  lines: readonly { step: number; blockHeight: number; amountNanoEur: string }[];
  openingNanoEur: string;
  /** The sum of the lines of later steps, which the balance includes. */
  laterNanoEur: string;
  balanceNanoEur: string;
}

function sumField<Field extends string>(rows: readonly Record<Field, bigint>[], field: Field): bigint {
  return sumBigints(rows, (row) => row[field]);
}

function sumTariffParts(lines: readonly Line[]): TariffParts | null {
  const splits = lines.flatMap(({ tariff }) => tariff ?? []);
  if (splits.length === 0) return null;

  const sums = TARIFF_PARTS.map((part) => [part, sumField(splits, part)]);
  return Object.fromEntries(sums);
}

function sumByKind(lines: readonly Line[]): StatementTotals['kinds'] {
  return LINE_KINDS.flatMap((kind) => {
    const ofKind = lines.filter((line) => line.kind === kind);
    if (ofKind.length === 0) return [];

    const energyWh = sumBy(ofKind, (line) => line.energyWh);
    return { kind, lines: ofKind.length, energyWh, amountNanoEur: sumField(ofKind, 'amountNanoEur') };
  });
}

export function sumLines(lines: readonly Line[]): StatementTotals {
  return {
    valueNanoEur: sumField(lines, 'valueNanoEur'),
    feeNanoEur: sumField(lines, 'feeNanoEur'),
    bonusNanoEur: sumField(lines, 'bonusNanoEur'),
    penaltyNanoEur: sumField(lines, 'penaltyNanoEur'),
    amountNanoEur: sumField(lines, 'amountNanoEur'),
    kinds: sumByKind(lines),
    tariff: sumTariffParts(lines),
  };
}

/**
 * Sorts a statement's lines, and adds its closing balance and residual. A node calls it for a range of steps, and a
 * client for a month that it read in pages, so both have a field that is computed here.
 */
export function buildStatement<Draft extends StatementDraft>(
  draft: Draft,
): Draft & { closingNanoEur: string; residualNanoEur: string } {
  const lines = draft.lines.toSorted((a, b) => a.step - b.step || a.blockHeight - b.blockHeight);
  const summed = lines.reduce((sum, line) => sum + BigInt(line.amountNanoEur), BigInt(draft.openingNanoEur));

  // The closing balance comes from the ledger, so that the residual reveals a missing line.
  const closing = BigInt(draft.balanceNanoEur) - BigInt(draft.laterNanoEur);

  return { ...draft, lines, closingNanoEur: String(closing), residualNanoEur: String(closing - summed) };
}
