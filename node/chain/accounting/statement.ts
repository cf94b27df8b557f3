/** Computes a statement from its lines: their totals, and their reconciliation with the ledger's balance. */

import { LINE_KINDS } from './statement-kinds.ts';
import type { Line } from './statement-lines.ts';
import { TARIFF_PARTS, type TariffParts } from './statement-tariff.ts';

type Amount = 'valueNanoEur' | 'feeNanoEur' | 'bonusNanoEur' | 'penaltyNanoEur' | 'amountNanoEur';

interface KindTotals {
  kind: Line['kind'];
  lines: number;
  energyWh: number;
  amountNanoEur: bigint;
}

interface StatementTotals extends Record<Amount, bigint> {
  /** The kinds that have lines, in the order of `LINE_KINDS`. */
  kinds: KindTotals[];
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

/** Sums lines one at a time, so that a long period need not keep them. */
export class LineTally {
  readonly #amounts = {
    valueNanoEur: 0n,
    feeNanoEur: 0n,
    bonusNanoEur: 0n,
    penaltyNanoEur: 0n,
    amountNanoEur: 0n,
  };
  readonly #kinds = new Map<Line['kind'], KindTotals>();
  #tariff: TariffParts | null = null;

  add(line: Line): void {
    const { kind, tariff } = line;
    const amounts = this.#amounts;
    amounts.valueNanoEur += line.valueNanoEur;
    amounts.feeNanoEur += line.feeNanoEur;
    amounts.bonusNanoEur += line.bonusNanoEur;
    amounts.penaltyNanoEur += line.penaltyNanoEur;
    amounts.amountNanoEur += line.amountNanoEur;

    const ofKind = this.#kinds.getOrInsertComputed(kind, createKindTotals);
    ofKind.lines++;
    ofKind.energyWh += line.energyWh;
    ofKind.amountNanoEur += line.amountNanoEur;

    if (tariff === null) return;
    if (this.#tariff === null) this.#tariff = { ...tariff };
    else for (const part of TARIFF_PARTS) this.#tariff[part] += tariff[part];
  }

  /** Call it after the last line. */
  finish(): StatementTotals {
    const kinds = LINE_KINDS.flatMap((kind) => this.#kinds.get(kind) ?? []);
    return { ...this.#amounts, kinds, tariff: this.#tariff };
  }
}

function createKindTotals(kind: Line['kind']): KindTotals {
  return { kind, lines: 0, energyWh: 0, amountNanoEur: 0n };
}

export function sumLines(lines: readonly Line[]): StatementTotals {
  const tally = new LineTally();
  for (const line of lines) tally.add(line);
  return tally.finish();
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
