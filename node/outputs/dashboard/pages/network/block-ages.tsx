/** The age of other miners' blocks when they reach this node. Only a testnet knows when a block was found. */
import { AccountLink, Await, HashLink } from '../../app/parts.tsx';
import { countAxis, DURATION_AXIS } from '../../charts/axis.ts';
import { Chart } from '../../charts/chart.tsx';
import { Lines } from '../../charts/lines.tsx';
import { count, duration } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { DETAILS_PACE } from './details-pace.ts';

const text = messages.network;

export function BlockAges() {
  const ages = useRpc('net_propagation', {}, DETAILS_PACE);
  return (
    <Await query={ages}>
      {({ blocks, medianMs, slowestMs }) => {
        if (medianMs === null || slowestMs === null) return <p className="quiet">{text.noArrivals}</p>;
        return (
          <Chart
            caption={text.arrivals(duration(medianMs), duration(slowestMs))}
            rows={blocks}
            columns={[
              { title: text.height, numeric: true, cell: ({ height }) => count(height) },
              { title: messages.ledger.hash, cell: ({ hash }) => <HashLink what="block" hash={hash} /> },
              { title: messages.ledger.author, cell: ({ author }) => <AccountLink account={author} /> },
              { title: text.age, numeric: true, cell: ({ delayMs }) => duration(delayMs) },
            ]}
          >
            <Lines
              label={text.ages}
              series={[
                {
                  name: text.age,
                  colour: 'var(--tone-3)',
                  shape: 'dots',
                  points: blocks.map(({ height, delayMs }) => ({ x: height, y: delayMs })).reverse(),
                },
              ]}
              x={countAxis(text.height)}
              y={DURATION_AXIS}
              zero
            />
          </Chart>
        );
      }}
    </Await>
  );
}
