/** One member's monthly statement, worded as on the printed page. */
import type { Bill } from '../../../billing/statements/bills.ts';
import { billFacts, billNotices, billRows, billTitle, dueText } from '../../../billing/statements/wording.ts';
import { useDisplayName } from '../../app/names.ts';
import { Panel, Table } from '../../app/parts.tsx';
import { messages } from '../../messages.ts';
import { Fields } from '../ledger/fields.tsx';

export function BillPanel({ bill, currency }: { bill: Bill; currency: string }) {
  const displayName = useDisplayName();
  return (
    <Panel title={`${billTitle(bill)} for ${displayName(bill.member)}`} wide>
      <p data-arrival>
        <strong>{dueText(bill, currency)}</strong>
      </p>
      {billNotices(bill).map((notice) => (
        <p key={notice} className="quiet">
          {notice}
        </p>
      ))}
      <Table
        caption={billTitle(bill)}
        rows={billRows(bill)}
        keyOf={(_, place) => place}
        columns={[
          {
            title: messages.billing.item,
            wrap: true,
            cell: ({ text, note }) => (note ? `${text} (${note})` : text),
          },
          { title: 'kWh', numeric: true, cell: ({ kwh }) => kwh },
          { title: currency, numeric: true, cell: ({ amount }) => amount },
        ]}
      />
      <Fields fields={billFacts(bill, currency)} />
    </Panel>
  );
}
