/** One transaction, its timeline and its proof. */
import { describeSource, describeTransaction } from '../../../../daemon/rpc/timeline-text.ts';
import { AccountLink, Await, Hash, Panel } from '../../app/parts.tsx';
import { count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { Fields } from './fields.tsx';
import { ProofCheck } from './proof-check.tsx';
import { Timeline, useTimelineFormats } from './timeline.tsx';
import { Values } from './values.tsx';

const text = messages.ledger;

export function TransactionDetail({ id }: { id: string }) {
  const timeline = useRpc('tx_getTimeline', { id });
  const formats = useTimelineFormats();
  return (
    <Panel title={text.transaction} wide>
      <Await query={timeline}>
        {(data) => {
          const { transaction } = data;
          const source = describeSource(data);
          return (
            <>
              {source !== null && <p className="notice">{source}</p>}
              <Fields
                fields={[
                  [text.id, <Hash key="id" hash={data.id} />],
                  [
                    text.account,
                    transaction ? <AccountLink key="account" account={transaction.account} /> : '–',
                  ],
                  [messages.app.step, transaction ? count(transaction.step) : '–'],
                  [text.state, data.status],
                ]}
              />
              {transaction !== null && (
                <h3 className="timeline-title">{describeTransaction(transaction, formats)}</h3>
              )}
              <Timeline timeline={data} />
              {transaction !== null && (
                <>
                  <h3>{text.payload}</h3>
                  <Values of={transaction.payload} />
                </>
              )}
              {data.block !== null && source === null && <ProofCheck asked={{ transactionId: data.id }} />}
            </>
          );
        }}
      </Await>
    </Panel>
  );
}
