/** A month's statements and what has been paid since. The node serves no names. */

import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Link } from 'wouter';
import { findHome } from '../../../../chain/protocol/home-names.ts';
import { sumBy } from '../../../../platform/util/sums.ts';
import { addMonths } from '../../../../platform/util/time.ts';
import { centsText } from '../../../billing/cents.ts';
import { finalSteps, type Period, spanText } from '../../../billing/period.ts';
import { type Bill, isInvoiced, type MonthReading } from '../../../billing/statements/bills.ts';
import { Button } from '../../app/button.tsx';
import { useHomes } from '../../app/names.ts';
import { AccountLink, Await, Failure, Figure, Panel, Table } from '../../app/parts.tsx';
import { setQuery, usePageQuery } from '../../app/urls.ts';
import { messages } from '../../messages.ts';
import type { RpcFailure } from '../../rpc/client.ts';
import { useEnding } from '../../rpc/ended.ts';
import { queryClient, useRpc } from '../../rpc/queries.ts';
import { BillPanel } from './bill-panel.tsx';
import { type FollowedMonth, followMonth } from './follow-month.ts';
import { InvoicedMonth } from './invoiced-month.tsx';

const text = messages.billing;

export default function BillingPage() {
  const month = usePageQuery().get('month') || undefined;
  const period = useRpc('billing_getPeriod', { month });

  // Asking again cannot help with a month that the community does not have.
  if (['DATE_INVALID', 'RPC_INVALID_PARAMS'].includes(period.error?.code ?? '')) {
    return (
      <>
        <h1>{messages.pages.billing}</h1>
        <Failure failure={period.error} />
        <Link href="/billing">{text.showLatest}</Link>
      </>
    );
  }

  return (
    <>
      <h1>{messages.pages.billing}</h1>
      <Await query={period}>
        {(data) => (
          <>
            <MonthChoice period={data} />
            {data.finalUntilStep > data.fromStep ? (
              <Month key={data.month} period={data} />
            ) : (
              <p className="quiet">{text.notStarted}</p>
            )}
          </>
        )}
      </Await>
    </>
  );
}

const keyMonth = (month: string) => ['block', 'bills', month];

/** The page follows the chain by itself, but not the final savings that a command stores in the node's folder. */
function RefreshButton({ month }: { month: string }) {
  const [isBusy, setIsBusy] = useState(false);
  const readAgain = async () => {
    const queryKey = keyMonth(month);
    setIsBusy(true);
    queryClient.setQueryData<FollowedMonth>(queryKey, (known) => known && { ...known, version: '' });
    await queryClient.refetchQueries({ queryKey });
    setIsBusy(false);
  };

  return (
    <Button isAvailable={!isBusy} aria-busy={isBusy} onClick={() => void readAgain()}>
      {text.refresh}
    </Button>
  );
}

function MonthChoice({ period }: { period: Period }) {
  const hasEnded = useEnding() !== undefined;
  const move = (months: number) => setQuery({ month: addMonths(period.month, months) });
  return (
    <p className="steps">
      <Button aria-label={text.previous} isAvailable={period.fromStep > 0} onClick={() => move(-1)}>
        ◀
      </Button>
      <strong>{period.month}</strong>
      <Button
        aria-label={text.next}
        isAvailable={period.finalUntilStep >= period.untilStep}
        onClick={() => move(1)}
      >
        ▶
      </Button>
      {!hasEnded && <RefreshButton month={period.month} />}
    </p>
  );
}

function Month({ period }: { period: Period }) {
  const asked = usePageQuery().get('id');
  const id = findHome(useHomes(), asked ?? '')?.member ?? asked;
  const query = useQuery<FollowedMonth, RpcFailure>({
    queryKey: keyMonth(period.month),
    queryFn: ({ client, queryKey }) => followMonth(period.month, client.getQueryData(queryKey)),
  });
  return (
    <Await query={query}>
      {(read) => {
        if (isInvoiced(read)) return <InvoicedMonth {...read} />;

        const { billed } = read;
        const chosen = billed.bills.find(({ member }) => member === id);
        return (
          <>
            <Totals {...read} />
            <p className="quiet below">
              {spanText(billed, finalSteps(billed))} ({billed.timeZone}).{' '}
              {billed.isComplete ? text.complete : text.incomplete}{' '}
              {billed.isComplete && <code>wattmesh billing close --month {billed.month}</code>}
            </p>
            <div className="grid">
              {chosen && <BillPanel key={chosen.number} bill={chosen} currency={billed.currency} />}
              <Statements {...read} />
            </div>
          </>
        );
      }}
    </Await>
  );
}

export function Totals({ billed: { bills, currency }, paidSinceCents }: MonthReading) {
  const total = (cents: (bill: Bill) => number) =>
    `${centsText(sumBy(bills, (bill) => Math.max(0, cents(bill))))} ${currency}`;

  // A payment that exceeds its bill leaves an open amount on the other side.
  const side = (sign: number) => {
    const open = (bill: Bill) => sign * (bill.closingCents + paidSinceCents[bill.member]!);
    const overpaid = (bill: Bill) => (sign * bill.closingCents > 0 ? 0 : open(bill));
    const hasOverpaid = bills.some((bill) => overpaid(bill) > 0);
    return {
      value: total((bill) => sign * bill.closingCents),
      hint: text.open(total(open), hasOverpaid ? total(overpaid) : undefined),
    };
  };

  return (
    <dl className="figures">
      <Figure label={text.owedBy} {...side(-1)} />
      <Figure label={text.owedTo} {...side(1)} />
    </dl>
  );
}

function listRemarks({ membershipEnded, estimatedSteps }: Bill): string {
  return [membershipEnded && text.finalBill, estimatedSteps > 0 && text.estimated(estimatedSteps)]
    .filter(Boolean)
    .join('; ');
}

function Statements({ billed: { bills, currency, month }, paidSinceCents }: MonthReading) {
  const amount = (title: string, cents: (bill: Bill) => number) => ({
    title: `${title} (${currency})`,
    numeric: true,
    cell: (bill: Bill) => centsText(cents(bill)),
  });
  return (
    <Panel title={text.statements} wide>
      <Table
        caption={text.statements}
        rows={bills}
        keyOf={({ number }) => number}
        columns={[
          {
            title: text.number,
            cell: ({ number, member }) => <Link href={`/billing?month=${month}&id=${member}`}>{number}</Link>,
          },
          { title: messages.market.member, cell: ({ member }) => <AccountLink account={member} /> },
          amount(text.due, (bill) => -bill.closingCents),
          amount(text.paidSince, (bill) => paidSinceCents[bill.member]!),
          amount(text.outstanding, (bill) => -bill.closingCents - paidSinceCents[bill.member]!),
          { title: messages.member.imported, unit: 'kWh', value: ({ importWh }) => importWh },
          { title: messages.member.exported, unit: 'kWh', value: ({ exportWh }) => exportWh },
          { title: text.remark, cell: listRemarks },
        ]}
      />
      <p className="quiet">
        {text.signs} <code>wattmesh billing pay</code>
      </p>
    </Panel>
  );
}
