/** Offers, responses and rejections of this node's agent, newest first. */

import { useQuery } from '@tanstack/react-query';
import { formatTerm } from '../../../../chain/protocol/display-terms.ts';
import { formatReason } from '../../../../platform/util/reason-prices.ts';
import { AccountLink, Await, Table } from '../../app/parts.tsx';
import { useHasToken } from '../../app/token.tsx';
import { cents, clockCell, communityFormats, count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { readOf } from '../../rpc/queries.ts';

const text = messages.member;
const LIMIT = 96;
const POLL_MS = 3000;

/** An agent's reason, with its prices in the unit of the columns beside it. */
export const describeReason = ({ reason }: { reason: string }): string =>
  formatReason(reason, { format: cents, unit: communityFormats().priceUnit });

/** Polls the agent's decisions. Requires the node's token. */
export function useDecisions() {
  const enabled = useHasToken();
  return useQuery(
    readOf('prosumer_getDecisions', { limit: LIMIT }, { fresh: { everyMs: POLL_MS }, enabled }),
  );
}

/** Negotiations for one step, or for all steps. */
export function Negotiations({ step }: { step?: number }) {
  return (
    <Await query={useDecisions()}>
      {({ negotiations }) => (
        <Table
          caption={text.negotiations}
          rows={negotiations.filter((row) => step === undefined || row.step === step).reverse()}
          keyOf={(_row, place) => place}
          empty={step === undefined ? text.noNegotiations : messages.market.noTalks}
          columns={[
            { title: `${messages.ledger.time} (UTC)`, cell: ({ atMs }) => clockCell(atMs) },
            { title: messages.app.step, numeric: true, cell: (row) => count(row.step) },
            { title: text.act, cell: ({ kind }) => formatTerm(kind) },
            {
              title: text.partner,
              cell: ({ partner }) => (partner === null ? '–' : <AccountLink account={partner} />),
            },
            { title: messages.live.energy, unit: 'kWh', value: ({ energyWh }) => energyWh },
            { title: messages.market.price, unit: 'ct/kWh', value: (row) => row.priceMicroEurPerKwh },
            { title: text.reason, wrap: true, cell: describeReason },
          ]}
        />
      )}
    </Await>
  );
}
