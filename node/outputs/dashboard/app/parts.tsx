/** Shared UI components. */

import type { UseQueryResult } from '@tanstack/react-query';
import { createContext, type ReactNode, useContext } from 'react';
import { Link } from 'wouter';
import { findHome } from '../../../chain/protocol/home-names.ts';
import { cents, communityFormats, euros, kilowattHours, toSentence } from '../format.ts';
import { StepField } from '../forms/fields.tsx';
import { messages } from '../messages.ts';
import type { RpcFailure } from '../rpc/client.ts';
import { useEnding } from '../rpc/ended.ts';
import { Button } from './button.tsx';
import { type Column, classifyColumn, dropEmptyColumns, fitsPhone } from './columns.ts';
import { useDraft } from './draft.ts';
import { LightNote } from './light-note.tsx';
import { nameOf, useHomes } from './names.ts';
import { findPage, type PageChoice, type TablePage, usePageChoice } from './paging.ts';
import { TokenNote } from './token.tsx';
import { ledgerHref, setQuery } from './urls.ts';

/** A titled part of a page. */
export function Panel({
  title,
  children,
  wide = false,
  tall = false,
}: {
  title: string;
  children: ReactNode;
  /** Spans the full width on a typical screen. */
  wide?: boolean;
  /** Spans the height of two panels. */
  tall?: boolean;
}) {
  return (
    <section className={`panel${wide ? ' wide' : ''}${tall ? ' tall' : ''}`}>
      <h2>{title}</h2>
      {children}
    </section>
  );
}

const Source = createContext<string | null>(null);

/** A row of figures. `source` is the block they come from, or the URL of their proof. */
export function Figures(given: { source: { readonly hash: string } | string; children: ReactNode }) {
  const { source, children } = given;
  return (
    <Source value={typeof source === 'string' ? source : ledgerHref('block', source.hash)}>
      <dl className="figures">{children}</dl>
    </Source>
  );
}

/** A labelled figure. Links to the row's source, or with `href` to its underlying data. */
export function Figure(given: {
  label: ReactNode;
  value: ReactNode;
  hint?: string;
  href?: string;
  bad?: boolean;
}) {
  const { label, value, hint, bad } = given;
  const source = useContext(Source);
  const href = given.href ?? source ?? undefined;
  return (
    <div className={bad === true ? 'figure bad' : 'figure'}>
      <dt>{label}</dt>
      <dd>
        {href === undefined ? value : <Link href={href}>{value}</Link>}
        {hint !== undefined && <small>{hint}</small>}
      </dd>
    </div>
  );
}

/** A message that screen readers announce; a bad one interrupts them. */
export function Notice({ tone, children }: { tone?: 'good' | 'bad' | undefined; children: ReactNode }) {
  return (
    <p role={tone === 'bad' ? 'alert' : 'status'} className={tone ? `notice ${tone}` : 'notice'}>
      {children}
    </p>
  );
}

/** The node's own words about parameters are for programs. */
function explainFailure({ code, message, remedy }: RpcFailure): [cause: string, remedy: string] {
  if (code === 'RPC_INVALID_PARAMS') return [messages.app.badValue, messages.app.badValueRemedy];
  return [toSentence(message), messages.app.remedies[code] ?? toSentence(remedy)];
}

export const describeFailure = (failure: RpcFailure): string => explainFailure(failure).join(' ');

/** An RPC error and its remedy. */
export function Failure({ failure }: { failure: RpcFailure | null }) {
  if (failure === null) return null;
  if (failure.code === 'RPC_UNAUTHORISED') return <TokenNote isAlert />;

  return <Notice tone="bad">{describeFailure(failure)}</Notice>;
}

/** Text for errors that are expected on a new chain. */
export function notYetWords(code: string): string | undefined {
  return Object.entries(messages.notYet).find(([known]) => known === code)?.[1];
}

/** Explains why figures are stale. An unreachable node is reported once, above the page. */
export function NotRenewed({ error }: { error: RpcFailure | null }) {
  if (error === null || error.code === 'NODE_UNREACHABLE') return null;
  return (
    <Notice tone="bad">
      {messages.app.notRenewed} {describeFailure(error)}
    </Notice>
  );
}

/** Fades what follows it, which still belongs to an earlier choice or is incomplete. A quick answer shows no mark. */
export function LoadingMark() {
  return <p className="loading-mark">{messages.app.loading}</p>;
}

/** Renders `children` with a query's data, or else its loading or error state. */
export function Await<T>(given: { query: UseQueryResult<T, RpcFailure>; children: (data: T) => ReactNode }) {
  const { query, children } = given;
  if (query.data !== undefined) {
    return (
      <>
        <NotRenewed error={query.error} />
        {query.isPlaceholderData && query.isFetching && <LoadingMark />}
        {children(query.data)}
      </>
    );
  }
  if (query.error?.code === 'LIGHT_DISABLED') return <LightNote />;

  const notYet = query.error === null ? undefined : notYetWords(query.error.code);
  if (notYet !== undefined) return <p className="quiet">{notYet}</p>;
  if (query.error !== null) {
    const [cause, remedy] = explainFailure(query.error);
    return (
      <div className="notice" role="alert">
        <p>{cause}</p>
        <p className="quiet">
          {remedy} <code>{query.error.code}</code>
        </p>
        <button type="button" onClick={() => void query.refetch()}>
          {messages.app.tryAgain}
        </button>
      </div>
    );
  }
  return <p className="quiet">{messages.app.loading}</p>;
}

/** Formatters for quantity columns. Each column uses one unit, named in its header. */
const UNITS = { kWh: kilowattHours, 'ct/kWh': cents, '€': euros } as const;

function nameUnit(unit: keyof typeof UNITS): string {
  const { priceUnit, moneyUnit } = communityFormats();
  return { kWh: 'kWh', 'ct/kWh': priceUnit, '€': moneyUnit }[unit];
}

function Head<T>({ column }: { column: Column<T> }) {
  return (
    <th scope="col" className={classifyColumn(column)}>
      {column.title} {'unit' in column && <small>{nameUnit(column.unit)}</small>}
    </th>
  );
}

function Cell<T>({ column, row }: { column: Column<T>; row: T }) {
  if ('unit' in column) {
    const value = column.value(row);
    const shown = value === null ? '–' : value === undefined ? '' : UNITS[column.unit](Number(value));
    return (
      <td className="num" data-label={`${column.title} (${nameUnit(column.unit)})`}>
        {shown}
      </td>
    );
  }

  return (
    <td className={classifyColumn(column)} data-label={column.title}>
      {column.cell(row)}
    </td>
  );
}

/** Turns the pages of a long table, or shows all of its rows. */
function Pager(given: TablePage & { rows: number; onPage: (page: PageChoice) => void }) {
  const { page, first, end, rows, onPage } = given;
  const text = messages.app;

  return (
    <p className="steps pager">
      <Button onClick={() => onPage(page - 1)} isAvailable={page > 0} aria-label={text.previousRows}>
        ◀
      </Button>
      <span>{text.shownRows(first + 1, end, rows)}</span>
      <Button onClick={() => onPage(page + 1)} isAvailable={end < rows} aria-label={text.nextRows}>
        ▶
      </Button>
      <button type="button" onClick={() => onPage('all')}>
        {text.showAll(rows)}
      </button>
    </p>
  );
}

/** A table without its empty columns, or a placeholder message if there are no rows. */
export function Table<T>(given: {
  caption: string;
  columns: readonly Column<T>[];
  rows: readonly T[];
  keyOf: (row: T, place: number) => string | number;
  empty?: string;
}) {
  const { caption, rows, keyOf } = given;
  const [chosen, setChosen] = usePageChoice(caption);
  if (rows.length === 0) return <p className="quiet">{given.empty ?? messages.app.noData}</p>;

  const columns = dropEmptyColumns(given.columns, rows);
  const shown = findPage(rows.length, chosen);
  const { first = 0, end = rows.length } = shown ?? {};

  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls must be reachable by keyboard
    <section className="scroll" aria-label={caption} tabIndex={0}>
      <table className={fitsPhone(columns) ? undefined : 'stacked'}>
        <caption className="visually-hidden">{caption}</caption>
        <thead>
          <tr>
            {columns.map((column) => (
              <Head key={column.title} column={column} />
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.slice(first, end).map((row, place) => (
            <tr key={keyOf(row, first + place)}>
              {columns.map((column) => (
                <Cell key={column.title} column={column} row={row} />
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {shown && <Pager {...shown} rows={rows.length} onPage={setChosen} />}
    </section>
  );
}

/** An account name, linked to the Member page for members. */
export function AccountLink({ account }: { account: string }) {
  const home = findHome(useHomes(), account);
  if (!/^p-\d+$/.test(account)) return nameOf(account);

  const href = `/member?id=${account}`;
  if (home === undefined) return <Link href={href}>{account}</Link>;

  // The display name, in two parts that a narrow table can wrap.
  return (
    <Link className="home-name" href={href}>
      {home.node} <small>({account})</small>
    </Link>
  );
}

/** A hash on one line, cut to the available width. One click selects all of it. */
export function Hash({ hash }: { hash: string }) {
  return (
    <code className="hash" title={hash}>
      {hash}
    </code>
  );
}

/** Number of hash digits to show. Block hashes need more because they start with zeros. */
const SHOWN = { block: 10, tx: 8, trade: 8 } as const;

/** A link showing a shortened hash, with the full hash as its tooltip. */
export function HashLink({ what, hash }: { what: 'block' | 'tx' | 'trade'; hash: string }) {
  return (
    <Link href={ledgerHref(what, hash)} title={hash}>
      <code>{hash.slice(0, SHOWN[what])}</code>
    </Link>
  );
}

/** Selects the address's `step`. With `followsLatest`, "latest" removes it, so that the page follows a running chain. */
export function StepChoice(given: { step: number; latest: number; followsLatest?: boolean }) {
  const { latest, followsLatest = false } = given;
  const text = messages.app;
  const [step, setStep] = useDraft(given.step);
  const hasEnded = useEnding() !== undefined;
  const choose = (next: string | null) => setQuery({ step: next }, 'replace');
  const go = (next: number) => {
    setStep(next);
    choose(String(next));
  };
  return (
    <div className="steps">
      <Button onClick={() => go(step - 1)} isAvailable={step > 0} aria-label={text.previous}>
        ◀
      </Button>
      <StepField label={text.step} step={step} min={0} max={latest} onChange={go} />
      <Button onClick={() => go(step + 1)} isAvailable={step < latest} aria-label={text.next}>
        ▶
      </Button>
      <Button
        onClick={() => choose(followsLatest && !hasEnded ? null : String(latest))}
        isAvailable={step !== latest}
      >
        {text.latest}
      </Button>
    </div>
  );
}
