/** What a block did to each balance, and the statement lines behind it. */
import { partyOf } from '../../../../chain/accounting/statement-kinds.ts';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { AccountLink, Await, Panel, Table } from '../../app/parts.tsx';
import { count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';

const text = messages.ledger.balances;

type Changes = NonNullable<Result<'chain_getBlock'>['balanceChanges']>;

/** It has its own query: a block's changes stay the same, and they wait for a node that is still summing its chain. */
export function BalanceChanges({ hash }: { hash: string }) {
  const block = useRpc('chain_getBlock', { hash, balanceChanges: true }, { fresh: 'never' });

  return (
    <Panel title={text.title}>
      <Await query={block}>
        {(data) => data.hash === hash && <Accounts changes={data.balanceChanges ?? []} />}
      </Await>
    </Panel>
  );
}

function Accounts({ changes }: { changes: Changes }) {
  if (changes.length === 0) return <p className="quiet">{text.none}</p>;
  const lines = changes.flatMap(({ account, lines }) => lines.map((line) => ({ account, ...line })));

  return (
    <>
      <p className="quiet">{text.hint}</p>
      <Table
        caption={text.title}
        rows={changes}
        keyOf={({ account }) => account}
        columns={[
          { title: messages.ledger.account, cell: ({ account }) => <AccountLink account={account} /> },
          { title: text.change, unit: '€', value: ({ amountNanoEur }) => amountNanoEur },
        ]}
      />
      {lines.length > 0 && (
        <>
          <h3>{text.lines}</h3>
          <Table
            caption={text.lines}
            rows={lines}
            keyOf={(_row, place) => place}
            columns={[
              { title: messages.market.member, cell: ({ account }) => <AccountLink account={account} /> },
              { title: messages.app.step, numeric: true, cell: ({ step }) => count(step) },
              { title: messages.member.what, cell: ({ kind }) => messages.member.lineKinds[kind] },
              { title: messages.member.with, cell: (row) => <AccountLink account={partyOf(row)} /> },
              { title: messages.live.energy, unit: 'kWh', value: ({ energyWh }) => energyWh || undefined },
              { title: messages.member.amount, unit: '€', value: ({ amountNanoEur }) => amountNanoEur },
            ]}
          />
        </>
      )}
    </>
  );
}
