/** The tables of a block's trades and balance changes. */
import { formatTradeKind } from '../../../chain/protocol/display-terms.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import type { TimelineFormats } from '../../../daemon/rpc/timeline-text.ts';
import { kwhText, moneyText, priceText } from '../../../outputs/reports/format.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';

type Block = Result<'chain_getBlock'>;

export function tradeLines({ receipts }: Block, { name }: TimelineFormats, currency: string): string[] {
  const titles = ['~TRADE', '>STEP', 'KIND', 'SELLER', 'BUYER', '>kWh', `>${currency}/kWh`];
  const rows = (receipts?.trades ?? []).map((trade) => [
    trade.id,
    String(trade.step),
    formatTradeKind(trade.kind),
    name(trade.seller),
    name(trade.buyer),
    kwhText(trade.energyWh),
    priceText(trade.priceMicroEurPerKwh),
  ]);
  return rows.length === 0 ? [] : ['', ...tableLines(titles, rows)];
}

/** Each account's net change stands beside the first of its statement lines. */
export function balanceLines(
  { balanceChanges }: Block,
  formats: TimelineFormats,
  currency: string,
): string[] {
  const titles = ['ACCOUNT', `>CHANGE ${currency}`, '>STEP', 'STATEMENT LINE', '?>kWh', `>${currency}`];

  const rows = (balanceChanges ?? []).flatMap(({ account, amountNanoEur, lines }) => {
    const [first = [], ...others] = lines.map((line) => [
      String(line.step),
      formats.lineKind(line.kind),
      line.energyWh === 0 ? '' : kwhText(line.energyWh),
      moneyText(line.amountNanoEur),
    ]);
    return [
      [formats.name(account), moneyText(amountNanoEur), ...first],
      ...others.map((cells) => ['', '', ...cells]),
    ];
  });

  return rows.length === 0 ? [] : ['', ...tableLines(titles, rows)];
}
