/** Checks exact energy conservation and the list limits of receipts; runs on every block in production. */

import { assert } from '../../platform/util/errors.ts';
import { AGGREGATOR, accountName } from '../protocol/accounts.ts';
import { type Receipts, TRADE_KINDS } from '../protocol/receipts.ts';
import { checkReceiptBounds } from './limits.ts';

/**
 * Checks that every settled member's injection minus consumption equals its sales minus its purchases, and that total
 * sales between members equal total purchases. Throws if a receipt violates this or a receipt list exceeds its limit.
 */
export function checkEnergyConservation(receipts: Receipts): void {
  checkReceiptBounds(receipts);

  const auctionWh = new Map<number, number>();
  const gridWh = new Map<string, number>();
  for (const trade of receipts.trades) {
    assert(trade.energyWh > 0 && trade.seller !== trade.buyer, 'a trade of nothing, or with oneself');

    const kind = TRADE_KINDS[trade.kind];
    if (kind === 'GRID_BUY' || kind === 'GRID_SELL') {
      const member = kind === 'GRID_BUY' ? trade.buyer : trade.seller;
      assert(
        (kind === 'GRID_BUY' ? trade.seller : trade.buyer) === AGGREGATOR,
        'a grid trade without the aggregator',
      );
      const signedWh = kind === 'GRID_BUY' ? trade.energyWh : -trade.energyWh;
      gridWh.set(`${trade.step}/${member}`, (gridWh.get(`${trade.step}/${member}`) ?? 0) + signedWh);
    } else {
      auctionWh.set(trade.step, (auctionWh.get(trade.step) ?? 0) + trade.energyWh);
    }
  }

  for (const clearing of receipts.clearings) {
    assert(
      (auctionWh.get(clearing.step) ?? 0) === clearing.tradedWh,
      `step ${clearing.step}: fills are not the traded Wh`,
    );
  }

  const perStep = new Map<number, { boughtWh: number; soldWh: number }>();
  for (const line of receipts.settlements) {
    const sums = perStep.get(line.step) ?? { boughtWh: 0, soldWh: 0 };
    const boughtWh = line.boughtWh + (line.sharing?.nettedBoughtWh ?? 0);
    const soldWh = line.soldWh + (line.sharing?.nettedSoldWh ?? 0);
    sums.boughtWh += boughtWh;
    sums.soldWh += soldWh;
    perStep.set(line.step, sums);

    const grid = gridWh.get(`${line.step}/${line.member}`) ?? 0;
    const residualWh = line.importWh - line.exportWh - line.correctedWh - (boughtWh - soldWh) - grid;
    if (residualWh !== 0)
      assert(false, `step ${line.step}, ${accountName(line.member)}: ${residualWh} Wh without a trade`);
  }

  for (const [step, sums] of perStep)
    assert(sums.boughtWh === sums.soldWh, `step ${step}: bought is not sold`);
}
