/** Shows that verification detects one changed digit in the proof of a recent trade. */
import { useState } from 'react';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { useDisplayName } from '../../app/names.ts';
import { Await } from '../../app/parts.tsx';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { ProofCheck } from './proof-check.tsx';

const text = messages.ledger;

export function Tamper() {
  // The first trade that is found stays, or each new one would clear the verdict.
  const [trade, setTrade] = useState<Result<'market_listTrades'>['items'][number]>();
  const trades = useRpc('market_listTrades', { limit: 1 }, { enabled: trade === undefined });
  const displayName = useDisplayName();

  const newest = trades.data?.items[0];
  if (trade === undefined && newest !== undefined) setTrade(newest);
  if (trade === undefined)
    return <Await query={trades}>{() => <p className="quiet">{messages.live.noTradesYet}</p>}</Await>;

  return (
    <>
      <p>{text.tamperIntro(trade.step, displayName(trade.seller), displayName(trade.buyer))}</p>
      <ProofCheck asked={{ tradeId: trade.id }} />
      <p className="quiet">{text.tamperMore}</p>
    </>
  );
}
