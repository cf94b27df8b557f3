/** Renders protocol fields with readable names, units taken from the name suffix, and links. */
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import type { JsonValue } from '../../../../daemon/rpc/codec.ts';
import { AccountLink, Hash } from '../../app/parts.tsx';
import { ledgerHref } from '../../app/urls.ts';
import { fieldName, fieldValue, inWords } from '../../format.ts';
import { messages } from '../../messages.ts';
import { Fields } from './fields.tsx';

const ACCOUNTS = new Set(['account', 'member', 'seller', 'buyer']);

function words(name: string, value: JsonValue): string {
  if (Array.isArray(value))
    return value.length === 0 ? '–' : value.map((part) => words(name, part)).join('; ');
  if (typeof value === 'object' && value !== null) {
    return Object.entries(value)
      .map(([key, part]) => `${fieldName(key)} ${words(key, part)}`)
      .join(', ');
  }
  if (typeof value === 'boolean') return value ? messages.ledger.yes : messages.ledger.no;
  if (name === 'kind' && typeof value === 'string') {
    return Object.entries(messages.kinds).find(([kind]) => kind === value)?.[1] ?? inWords(value);
  }
  if (name === 'side') return value === 0 ? messages.market.sides.buy : messages.market.sides.sell;
  return value === null ? '–' : fieldValue(name, value);
}

function shown(name: string, value: JsonValue): ReactNode {
  if (ACCOUNTS.has(name)) return <AccountLink account={String(value)} />;
  if (name === 'step') return <Link href={`/market?step=${value}`}>{words(name, value)}</Link>;
  if (name === 'afterBlock')
    return <Link href={ledgerHref('block', String(value))}>{words(name, value)}</Link>;
  if (typeof value === 'string' && /^[0-9a-f]{64,}$/.test(value)) return <Hash hash={value} />;
  // The tooltip has the unrounded value.
  return <span title={typeof value === 'object' ? undefined : `${name} ${value}`}>{words(name, value)}</span>;
}

export function Values({ of }: { of: Readonly<Record<string, JsonValue>> }) {
  return (
    <Fields
      fields={Object.entries(of).map(([name, value]) => [fieldName(name), shown(name, value)] as const)}
    />
  );
}
