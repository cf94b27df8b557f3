/** The statement. Each line links to its block and receipt, and the total links to the balance. */

import { Link } from 'wouter';
import { isSharingKind, partyOf } from '../../../../chain/accounting/statement-kinds.ts';
import { AccountLink, Await, Figure, Figures, HashLink, Table } from '../../app/parts.tsx';
import { ledgerHref, settlementHref } from '../../app/urls.ts';
import { calendar, count, money } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useStatement } from './use-statement.ts';

const text = messages.member;

export function Statement({ id }: { id: string }) {
  const statement = useStatement(id);
  return (
    <Await query={statement}>
      {(data) => (
        <>
          <p className="steps">
            <span>{text.stepRange(count(data.fromStep), count(data.toStep))}</span>
            <Link href={`/billing?id=${id}`}>{text.monthly}</Link>
          </p>
          <Figures source={ledgerHref('account', id)}>
            <Figure label={text.opening} value={money(data.openingNanoEur)} />
            <Figure
              label={text.lines}
              value={money(data.totals.amountNanoEur)}
              hint={text.linesCounted(count(data.lines.length))}
            />
            <Figure label={text.closing} value={money(data.closingNanoEur)} />
            <Figure
              label={messages.app.books}
              value={data.residualNanoEur === '0' ? messages.app.balanced : messages.app.unbalanced}
              hint={data.residualNanoEur === '0' ? text.sound : text.unsound(money(data.residualNanoEur))}
              bad={data.residualNanoEur !== '0'}
            />
          </Figures>
          {data.simulated && <p className="quiet">{messages.app.simulated}</p>}
          <Table
            caption={text.statement}
            rows={[...data.lines].reverse()}
            keyOf={(row) => `${row.receiptId}/${row.kind}/${row.step}/${row.amountNanoEur}`}
            columns={[
              { title: messages.app.step, numeric: true, cell: ({ step }) => count(step) },
              { title: text.begin, cell: ({ calendarMs }) => calendar(calendarMs) },
              { title: text.what, cell: ({ kind }) => text.lineKinds[kind] },
              { title: text.with, cell: (row) => <AccountLink account={partyOf(row)} /> },
              { title: messages.live.energy, unit: 'kWh', value: ({ energyWh }) => energyWh },
              { title: messages.market.price, unit: 'ct/kWh', value: (row) => row.priceMicroEurPerKwh },
              { title: text.fee, unit: '€', value: ({ feeNanoEur }) => feeNanoEur },
              { title: text.bonus, unit: '€', value: ({ bonusNanoEur }) => bonusNanoEur },
              { title: text.amount, unit: '€', value: ({ amountNanoEur }) => amountNanoEur },
              {
                title: text.evidence,
                cell: (row) => (
                  <>
                    {isSharingKind(row.kind) ? (
                      <Link href={settlementHref(row.step, id)} title={row.receiptId}>
                        <code>{row.receiptId.slice(0, 8)}</code>
                      </Link>
                    ) : row.posting ? null : (
                      <HashLink what={row.kind === 'deposit' ? 'tx' : 'trade'} hash={row.receiptId} />
                    )}{' '}
                    <Link href={ledgerHref('block', row.blockHash)}>{count(row.blockHeight)}</Link>
                  </>
                ),
              },
            ]}
          />
        </>
      )}
    </Await>
  );
}
