/** The latest trades. Back returns to the rows that were left, which `trades` in the address names by the first. */
import { useQuery } from '@tanstack/react-query';
import { Link } from 'wouter';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { Button } from '../../app/button.tsx';
import { AccountLink, Await, HashLink, Table } from '../../app/parts.tsx';
import { setQuery, usePageQuery } from '../../app/urls.ts';
import { count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { call, type RpcFailure } from '../../rpc/client.ts';

const text = messages.live;
const ROWS = 6;
/** The most that the node lists in one answer. */
const SEARCHED_TRADES = 500;

type Trades = Result<'market_listTrades'>['items'];

/** The rows from a trade on; the latest ones if none is named, or if it is no longer among the searched ones. */
async function readRows(firstId: string | null): Promise<Trades> {
  const { items } = await call('market_listTrades', { limit: firstId === null ? ROWS : SEARCHED_TRADES });
  const first = Math.max(
    0,
    items.findIndex(({ id }) => id === firstId),
  );
  return items.slice(first, first + ROWS);
}

export function NewestTrades() {
  const firstId = usePageQuery().get('trades');
  const trades = useQuery<Trades, RpcFailure>({
    queryKey: [firstId === null ? 'block' : 'never', 'newest trades', firstId],
    queryFn: () => readRows(firstId),
  });

  return (
    <Await query={trades}>
      {(rows) => (
        <div data-rows={rows[0] && `?trades=${rows[0].id}`}>
          <Table
            caption={text.recent}
            rows={rows}
            keyOf={(trade) => trade.id}
            empty={text.noTradesYet}
            columns={[
              { title: messages.app.step, numeric: true, cell: (trade) => count(trade.step) },
              { title: text.from, cell: (trade) => <AccountLink account={trade.seller} /> },
              { title: text.to, cell: (trade) => <AccountLink account={trade.buyer} /> },
              { title: text.energy, unit: 'kWh', value: (trade) => trade.energyWh },
              { title: text.price, unit: 'ct/kWh', value: (trade) => trade.priceMicroEurPerKwh },
              { title: messages.market.receipt, cell: (trade) => <HashLink what="trade" hash={trade.id} /> },
            ]}
          />
          {rows.length > 0 && (
            <p className="steps pager">
              <Button isAvailable={firstId !== null} onClick={() => setQuery({ trades: null }, 'replace')}>
                {text.followTrades}
              </Button>
              <Link href={`/market?step=${rows.at(-1)!.step}`}>{text.olderTrades}</Link>
            </p>
          )}
        </div>
      )}
    </Await>
  );
}
