/** A member's mined transactions, newest first. The kind and the page are in the address. */
import { Link } from 'wouter';
import { MEMBER_KINDS } from '../../../../chain/protocol/kinds.ts';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { describeOwnTransaction } from '../../../../daemon/rpc/timeline-text.ts';
import { Button } from '../../app/button.tsx';
import { useDraft } from '../../app/draft.ts';
import { useDisplayName } from '../../app/names.ts';
import { Await, HashLink, Table } from '../../app/parts.tsx';
import { ledgerHref, setQuery, usePageQuery } from '../../app/urls.ts';
import { count, inWords } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { DetailPage } from './detail-page.tsx';
import { useTimelineFormats } from './timeline.tsx';

const text = messages.ledger;
const PAGE = 25;

type Page = Result<'prosumer_listTransactions'>;

export function MemberTransactions({ id }: { id: string }) {
  const query = usePageQuery();
  const kind = MEMBER_KINDS.find((known) => known === query.get('kind'));
  const cursor = query.get('cursor') ?? undefined;
  const page = useRpc('prosumer_listTransactions', { id, kind, limit: PAGE, cursor });
  const name = useDisplayName()(page.data?.member ?? id);
  const nextCursor = page.data?.nextCursor ?? null;

  return (
    <DetailPage
      title={text.ofMember.title(name)}
      neighbours={
        <nav className="neighbours">
          <Link href={`/member?id=${encodeURIComponent(id)}`}>{text.ofMember.open}</Link>
        </nav>
      }
    >
      <section className="panel">
        <p className="steps">
          <KindChoice kind={kind ?? ''} />
          <Button isAvailable={cursor !== undefined} onClick={() => setQuery({ cursor: null })}>
            {text.newest}
          </Button>
          <Button isAvailable={nextCursor !== null} onClick={() => setQuery({ cursor: nextCursor })}>
            {text.older}
          </Button>
        </p>
        <Await query={page}>{(data) => <Rows page={data} />}</Await>
      </section>
    </DetailPage>
  );
}

function KindChoice(given: { kind: string }) {
  const [kind, setKind] = useDraft(given.kind);
  const choose = (chosen: string) => {
    setKind(chosen);
    setQuery({ kind: chosen || null, cursor: null });
  };

  return (
    <label>
      {messages.live.kind}{' '}
      <select value={kind} onChange={({ target }) => choose(target.value)}>
        <option value="">{text.ofMember.allKinds}</option>
        {MEMBER_KINDS.map((each) => (
          <option key={each} value={each}>
            {inWords(each)}
          </option>
        ))}
      </select>
    </label>
  );
}

function Rows({ page: { member, items, nextHeight, firstHeight } }: { page: Page }) {
  const formats = useTimelineFormats();

  return (
    <>
      <Table
        caption={text.transactions}
        rows={items}
        keyOf={({ id }) => id}
        empty={text.ofMember.none}
        columns={[
          { title: text.id, cell: ({ id }) => <HashLink what="tx" hash={id} /> },
          {
            title: messages.app.block,
            numeric: true,
            cell: (row) => <Link href={ledgerHref('block', row.blockHash)}>{count(row.blockHeight)}</Link>,
          },
          { title: messages.app.step, numeric: true, cell: ({ step }) => count(step) },
          { title: text.content, wrap: true, cell: (row) => describeOwnTransaction(row, member, formats) },
        ]}
      />
      {nextHeight !== null && items.length < PAGE && (
        <p className="quiet">{text.ofMember.searchOn(count(nextHeight))}</p>
      )}
      {nextHeight === null && firstHeight > 0 && (
        <p className="quiet">{text.ofMember.notKept(count(firstHeight))}</p>
      )}
    </>
  );
}
