/** Supply and demand by price, and the point where the auction cleared. */

import { COLOURS } from '../../../charts/palette.ts';
import type { Series } from '../../../charts/spec.ts';
import { AccountLink, Await, HashLink } from '../../app/parts.tsx';
import { ENERGY_AXIS, PRICE_AXIS } from '../../charts/axis.ts';
import { Chart } from '../../charts/chart.tsx';
import { Lines } from '../../charts/lines.tsx';
import { energy, price } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { stairs } from './stairs.ts';

const text = messages.market;

export function MeritOrder({ step }: { step: number }) {
  const book = useRpc('market_getOrders', { step });
  const rules = useRpc('market_compareRules', { step }, { fresh: 'step' });
  return (
    <Await query={book}>
      {({ orders, cleared, exact }) => {
        if (orders.length === 0) return <p className="quiet">{cleared ? text.noOrders : text.noOrdersYet}</p>;
        const inForce = cleared ? rules.data?.rules.find((rule) => rule.inForce) : undefined;
        const clearing = inForce?.meanPriceMicroEurPerKwh ?? null;
        const series: Series[] = [
          { name: text.demand, colour: COLOURS.load, points: stairs(orders, 'buy') },
          { name: text.supply, colour: COLOURS.solar, points: stairs(orders, 'sell') },
        ];
        if (inForce !== undefined && clearing !== null) {
          const point = { x: inForce.tradedWh, y: clearing };
          series.push(
            { name: text.clearing, colour: COLOURS.auction, shape: 'dots', points: [point] },
            {
              name: text.meanPrice,
              colour: COLOURS.auction,
              dashed: true,
              points: [{ ...point, x: 0 }, point],
            },
          );
        }
        return (
          <>
            <Chart
              caption={
                clearing === null
                  ? cleared
                    ? text.noMatch
                    : text.notCleared
                  : `${text.clearing}: ${energy(inForce?.tradedWh ?? 0)}, ${price(clearing)}. ${text.feeOnTop}`
              }
              rows={orders}
              columns={[
                { title: text.member, cell: ({ account }) => <AccountLink account={account} /> },
                { title: text.side, cell: ({ side }) => text.sides[side] },
                { title: messages.live.energy, unit: 'kWh', value: ({ energyWh }) => energyWh },
                { title: text.limit, unit: 'ct/kWh', value: (order) => order.limitMicroEurPerKwh },
                { title: text.filled, unit: 'kWh', value: ({ filledWh }) => filledWh },
                {
                  title: text.order,
                  cell: ({ transaction }) => <HashLink what="tx" hash={transaction} />,
                },
              ]}
            >
              <Lines key={step} label={text.meritOrder} series={series} x={ENERGY_AXIS} y={PRICE_AXIS} />
            </Chart>
            {!exact && <p className="notice">{text.inexact}</p>}
          </>
        );
      }}
    </Await>
  );
}
