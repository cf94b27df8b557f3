/** The statement. Each line links to its block and receipt, and the total links to the balance. */

import { Link } from 'wouter';
import { isSharingKind, partyOf } from '../../../../chain/accounting/statement-kinds.ts';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { isLateReading, isMemberTrade, listStatementNotes } from '../../../../daemon/rpc/statement-text.ts';
import { AccountLink, Await, Figure, Figures, HashLink, Table } from '../../app/parts.tsx';
import { useRange } from '../../app/range.tsx';
import { ledgerHref, setQuery, settlementHref, stepOf, usePageQuery } from '../../app/urls.ts';
import { calendar, count, money } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useStatement } from './use-statement.ts';

const text = messages.member;

/** Names the steps that are shown. A link with `step` arrives here, and shows that step alone. */
function ShownSteps(given: { id: string; fromStep: number; toStep: number; isLinked: boolean }) {
  const { id, fromStep, toStep, isLinked } = given;
  return (
    <p
      className="steps"
      data-arrival={isLinked || undefined}
      data-rows={isLinked ? undefined : `/member?steps=${fromStep}-${toStep}`}
    >
      <span>
        {fromStep === toStep
          ? `${messages.app.step} ${count(fromStep)}`
          : text.stepRange(count(fromStep), count(toStep))}
      </span>
      {isLinked && (
        <button type="button" onClick={() => setQuery({ step: null })}>
          {messages.range.showAll}
        </button>
      )}
      <Link href={`/billing?id=${id}`}>{text.monthly}</Link>
    </p>
  );
}

type Given = Result<'prosumer_getStatement'>;

function describeLine({ kind, step }: Given['lines'][number], readings: Given['readings']): string {
  const isLate =
    kind.startsWith('aggregator-') &&
    readings.some((reading) => reading.step === step && isLateReading(reading));
  return isLate ? text.lateReading(text.lineKinds[kind]) : text.lineKinds[kind];
}

function Evidence({ id, row }: { id: string; row: Given['lines'][number] }) {
  return (
    <>
      {isSharingKind(row.kind) ? (
        <Link href={settlementHref(row.step, id)} title={row.receiptId}>
          <code>{row.receiptId.slice(0, 8)}</code>
        </Link>
      ) : row.posting ? null : (
        <HashLink what={row.kind === 'deposit' ? 'tx' : 'trade'} hash={row.receiptId} />
      )}{' '}
      <Link href={ledgerHref('block', row.blockHash)}>
        {isMemberTrade(row) ? text.clearedIn(count(row.blockHeight)) : count(row.blockHeight)}
      </Link>
    </>
  );
}

export function Statement({ id }: { id: string }) {
  const step = stepOf(usePageQuery(), useRange()?.latest ?? 0);
  const statement = useStatement(id, step);
  return (
    <Await query={statement}>
      {(data) => (
        <>
          <ShownSteps id={id} fromStep={data.fromStep} toStep={data.toStep} isLinked={step !== null} />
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
            empty={text.noLines}
            keyOf={(row) => `${row.receiptId}/${row.kind}/${row.step}/${row.amountNanoEur}`}
            columns={[
              { title: messages.app.step, numeric: true, cell: ({ step }) => count(step) },
              { title: text.begin, cell: ({ calendarMs }) => calendar(calendarMs) },
              { title: text.what, cell: (row) => describeLine(row, data.readings) },
              { title: text.with, cell: (row) => <AccountLink account={partyOf(row)} /> },
              { title: messages.live.energy, unit: 'kWh', value: ({ energyWh }) => energyWh },
              { title: messages.market.price, unit: 'ct/kWh', value: (row) => row.priceMicroEurPerKwh },
              { title: text.fee, unit: '€', value: ({ feeNanoEur }) => feeNanoEur },
              { title: text.bonus, unit: '€', value: ({ bonusNanoEur }) => bonusNanoEur },
              { title: text.amount, unit: '€', value: ({ amountNanoEur }) => amountNanoEur },
              {
                title: text.evidence,
                cell: (row) => <Evidence id={id} row={row} />,
              },
            ]}
          />
          {listStatementNotes(data).map((note) => (
            <p key={note} className="quiet">
              {note}
            </p>
          ))}
        </>
      )}
    </Await>
  );
}
