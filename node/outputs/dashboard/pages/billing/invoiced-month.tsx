/** A month whose clearing is on the chain. Its invoices have replaced the provisional statements. */

import { sumBy } from '../../../../platform/util/sums.ts';
import { centsText } from '../../../billing/cents.ts';
import { spanText } from '../../../billing/period.ts';
import {
  explainMissingInvoice,
  explainPartialSum,
  type MonthReading,
} from '../../../billing/statements/bills.ts';
import { AccountLink, Figure, Panel, Table } from '../../app/parts.tsx';
import { messages } from '../../messages.ts';

const text = messages.billing;

export function InvoicedMonth({ billed, invoicedCents }: MonthReading) {
  const { bills, currency, timeZone } = billed;
  const caveat = explainPartialSum({ billed, invoicedCents });
  const formatLabel = (label: string): string => (caveat === '' ? label : `${label}, ${caveat}`);
  const formatSide = (sign: number): string =>
    `${centsText(sumBy(Object.values(invoicedCents), (cents) => Math.max(0, sign * (cents ?? 0))))} ${currency}`;
  const formatTotal = (cents: number | null | undefined): string => (cents == null ? '–' : centsText(cents));

  return (
    <>
      <dl className="figures">
        <Figure label={formatLabel(text.invoicedTo)} value={formatSide(1)} />
        <Figure label={formatLabel(text.credited)} value={formatSide(-1)} />
      </dl>
      <p className="quiet below">
        {spanText(billed, billed)} ({timeZone}). {text.invoiced}
      </p>
      <div className="grid">
        <Panel title={text.invoices} wide>
          <Table
            caption={text.invoices}
            rows={bills}
            keyOf={({ member }) => member}
            columns={[
              { title: messages.market.member, cell: ({ member }) => <AccountLink account={member} /> },
              {
                title: `${text.invoicedTotal} (${currency})`,
                numeric: true,
                cell: ({ member }) => formatTotal(invoicedCents[member]),
              },
              { title: text.remark, cell: ({ member }) => explainMissingInvoice(invoicedCents[member]) },
            ]}
          />
          <p className="quiet">{text.creditSign}</p>
        </Panel>
      </div>
    </>
  );
}
