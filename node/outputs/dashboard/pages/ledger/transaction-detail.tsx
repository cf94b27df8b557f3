/** One transaction, its timeline and its proof. */
import { describeSource, describeTransaction } from '../../../../daemon/rpc/timeline-text.ts';
import { Copyable } from '../../app/copyable.tsx';
import { AccountLink, Await } from '../../app/parts.tsx';
import { count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { DetailPage } from './detail-page.tsx';
import { Fields } from './fields.tsx';
import { ProofCheck } from './proof-check.tsx';
import { Timeline, useTimelineFormats } from './timeline.tsx';
import { Values } from './values.tsx';

const text = messages.ledger;

export function TransactionDetail({ id }: { id: string }) {
  const timeline = useRpc('tx_getTimeline', { id });
  const formats = useTimelineFormats();
  return (
    <DetailPage title={text.transactionTitle(id)}>
      <Await query={timeline}>
        {(data) => {
          const { transaction } = data;
          const source = describeSource(data);
          return (
            <section className="panel">
              {source !== null && <p className="notice">{source}</p>}
              <Copyable name={text.id} value={data.id} />
              <Fields
                fields={[
                  [
                    text.sender,
                    transaction ? <AccountLink key="account" account={transaction.account} /> : '–',
                  ],
                  [messages.app.step, transaction ? count(transaction.step) : '–'],
                  [text.state, data.status],
                ]}
              />
              {transaction !== null && (
                <h2 className="timeline-title">{describeTransaction(transaction, formats)}</h2>
              )}
              <Timeline timeline={data} />
              {transaction !== null && (
                <>
                  <h2>{text.payload}</h2>
                  <Values of={transaction.payload} />
                </>
              )}
              {data.block !== null && source === null && <ProofCheck asked={{ transactionId: data.id }} />}
            </section>
          );
        }}
      </Await>
    </DetailPage>
  );
}
