/** Collects each step's trades from consecutive blocks, until a block settles the step. */
import type { Receipts, SettlementLine, Trade } from '../../../chain/protocol/receipts.ts';

export interface StepReceipts {
  readonly step: number;
  readonly lines: SettlementLine[];
  /** Undefined if the step cleared before the first block that was read. */
  readonly trades: Trade[] | undefined;
}

/** The reader returns the steps that a block settles. A block replaces those read before at its height and above. */
export function createStepReader(): (receipts: Receipts, height: number) => StepReceipts[] {
  const parts = new Map<number, { height: number; trades: Trade[] }[]>();

  return (receipts, height) => {
    for (const [step, read] of parts) {
      const kept = read.filter((part) => part.height < height);
      if (kept.length > 0) parts.set(step, kept);
      else parts.delete(step);
    }

    for (const { step } of receipts.clearings) parts.set(step, [{ height, trades: [] }]);
    for (const [step, trades] of Map.groupBy(receipts.trades, (trade) => trade.step))
      parts.get(step)?.push({ height, trades });

    return Array.from(
      Map.groupBy(receipts.settlements, (line) => line.step),
      ([step, lines]) => {
        const trades = parts.get(step)?.flatMap((part) => part.trades);
        parts.delete(step);
        return { step, lines, trades };
      },
    );
  };
}

/** The readings and trades of a step. Most reorganisations repeat them in another block. */
export function fingerprintStep({ lines, trades }: StepReceipts): string {
  return JSON.stringify([
    lines.map(({ member, importWh, exportWh, flags }) => [member, importWh, exportWh, flags]),
    trades
      ?.map((trade) => [trade.seller, trade.buyer, trade.energyWh, trade.priceMicroEurPerKwh].join())
      .sort(),
  ]);
}
