/** Shows that verification detects one changed digit in the proof of the newest trade. */
import { useDisplayName } from '../../app/names.ts';
import { Await } from '../../app/parts.tsx';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { ProofCheck } from './proof-check.tsx';

const text = messages.ledger;

export function Tamper() {
  // It keeps one trade, so that a verdict stays on the screen.
  const trades = useRpc('market_listTrades', { limit: 1 }, { fresh: 'never' });
  const displayName = useDisplayName();

  return (
    <Await query={trades}>
      {({ items }) =>
        items[0] === undefined ? (
          <p className="quiet">{messages.app.noData}</p>
        ) : (
          <>
            <p>
              {text.tamperIntro(items[0].step, displayName(items[0].seller), displayName(items[0].buyer))}
            </p>
            <ProofCheck asked={{ tradeId: items[0].id }} />
            <p className="quiet">{text.tamperMore}</p>
          </>
        )
      }
    </Await>
  );
}
