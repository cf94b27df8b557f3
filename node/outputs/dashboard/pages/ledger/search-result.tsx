/** What the node finds for the text of the search field. A single match opens at once. */
import { useQuery } from '@tanstack/react-query';
import { Link, Redirect } from 'wouter';
import { accountFromName } from '../../../../chain/protocol/accounts.ts';
import { parseIdPrefix } from '../../../../daemon/rpc/block-names.ts';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { Await, Table } from '../../app/parts.tsx';
import { ledgerHref, settlementHref } from '../../app/urls.ts';
import { capitalise, count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { readOf, useRpc } from '../../rpc/queries.ts';
import { useTestnet } from '../../rpc/testnet.ts';
import { completeHash } from './block-holders.ts';
import { DetailPage } from './detail-page.tsx';
import { readSearch } from './read-search.ts';

const text = messages.ledger;
/** Digits beyond the typed ones, which tell the candidates apart. */
const FURTHER_DIGITS = 10;
/** No name or id is longer, and the node refuses a much longer text. */
const MAX_QUERY_LENGTH = 100;

type Found = Result<'chain_search'>;

function locateMatch({ kind, id, blockHeight, settlement }: Found['items'][number]): string {
  if (kind === 'member') return `/member?id=${id}`;
  if (kind === 'settlement') return settlementHref(settlement!.step, settlement!.member);
  if (kind === 'action') return ledgerHref('block', blockHeight!);
  return ledgerHref(kind === 'transaction' ? 'tx' : kind, id);
}

/** Needs `query` as its key, or it would open the previous match while it searches. */
export function SearchResult({ query, kind }: { query: string; kind?: 'block' }) {
  const isTooLong = query.length > MAX_QUERY_LENGTH;
  const shown = isTooLong ? `${query.slice(0, MAX_QUERY_LENGTH / 4)}…` : query;
  const wanted = readSearch(query);
  // Not cached, because `latest` soon names another block.
  const search = useQuery({
    ...readOf('chain_search', { ...wanted, ...(kind && { kind }) }, { enabled: !isTooLong }),
    gcTime: 0,
  });
  return (
    <DetailPage title={text.searchTitle(shown)}>
      {isTooLong ? (
        <NoMatch query={shown} notes="" />
      ) : (
        <Await query={search}>{(found) => <Matches query={wanted.query} found={found} />}</Await>
      )}
    </DetailPage>
  );
}

/** The page of a name that only the dashboard shows: one of the community's accounts, the regulator, or a statement's number. */
function locateName(query: string): string | undefined {
  const wanted = query.toLowerCase();
  if (wanted === 'regulator') return '/regulator';

  const [account] =
    Object.entries(messages.accounts).find((names) => names.some((name) => name.toLowerCase() === wanted)) ??
    [];
  if (account !== undefined && accountFromName(account) !== null) return ledgerHref('account', account);

  const [, month, member] = /^(\d{4}-\d\d)-(\d{4,5})$/.exec(query) ?? [];
  return month && `/billing?month=${month}&id=p-${member}`;
}

/** Explains a sender of transactions that has no page. */
function explainSender(query: string): string | undefined {
  const name = query.toLowerCase();
  if (/^oracle-\d+$/.test(name)) return text.senders.oracle(name);
  return name === 'newcomer' ? text.senders.newcomer : undefined;
}

/** Opens what the node's search does not know, such as a block that only other nodes of the testnet have, or had. */
function NoMatch({ query, notes }: { query: string; notes: string }) {
  const prefix = parseIdPrefix(query);
  const registrations = useRpc('regulator_listRegistrations', {}, { enabled: prefix !== null });
  const isRegistration = prefix !== null && registrations.data?.items.some(({ id }) => id.startsWith(prefix));
  const named = isRegistration ? '/regulator' : locateName(query);
  const { data: testnet, isLoading } = useTestnet();
  const hash = testnet && completeHash(testnet, query);
  if (named !== undefined) return <Redirect to={named} replace />;
  if (hash !== undefined) return <Redirect to={ledgerHref('block', hash)} replace />;
  if (isLoading || registrations.isLoading) return <p className="quiet">{messages.app.loading}</p>;

  return (
    <p className="notice" role="alert">
      {explainSender(query) ?? `${text.notFound(query)} ${notes || text.searchHint}`}
    </p>
  );
}

function Matches({ query, found: { items, more, limits } }: { query: string; found: Found }) {
  if (items.length === 1 && !more) return <Redirect to={locateMatch(items[0]!)} replace />;

  const notes = [...(more ? [text.moreMatches] : []), ...limits].join(' ');
  if (items.length === 0) return <NoMatch query={query} notes={notes} />;

  return (
    <section className="panel">
      <Table
        caption={text.matches(query)}
        rows={items}
        keyOf={({ kind, id }) => `${kind} ${id}`}
        columns={[
          { title: messages.live.kind, cell: ({ kind }) => capitalise(kind) },
          {
            title: text.id,
            cell: (match) => (
              <Link href={locateMatch(match)} title={match.id}>
                <code>{match.id.slice(0, query.length + FURTHER_DIGITS)}</code>
              </Link>
            ),
          },
          { title: messages.app.block, numeric: true, cell: ({ blockHeight }) => count(blockHeight) },
        ]}
      />
      <p className="quiet">{notes}</p>
    </section>
  );
}
