/** Renders protocol fields with readable names, units taken from the name suffix, and links. */
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { accountName } from '../../../../chain/protocol/accounts.ts';
import type { JsonValue } from '../../../../daemon/rpc/codec.ts';
import { AccountLink, Hash } from '../../app/parts.tsx';
import { ledgerHref } from '../../app/urls.ts';
import { factor, fieldName, fieldValue, inWords } from '../../format.ts';
import { messages } from '../../messages.ts';
import { Fields } from './fields.tsx';

const ACCOUNTS = new Set(['account', 'member', 'seller', 'buyer']);

/** Multipliers in basis points, which as percentages would read like amounts. */
const FACTORS: Partial<Record<string, string>> = {
  bonusBps: 'bonus factor',
  penaltyBps: 'penalty factor',
  factorBps: 'factor',
};
const BAND_TIMES: Partial<Record<string, string>> = { fromMinute: 'from', untilMinute: 'until' };
const WEEKDAYS = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'];

const nameField = (name: string): string => FACTORS[name] ?? BAND_TIMES[name] ?? fieldName(name);

/** Numbers whose meaning is not in their name's suffix; undefined for any other. */
function decodeNumber(name: string, value: number): string | undefined {
  if (name in FACTORS) return factor(value);
  if (name === 'weekdays') return WEEKDAYS.filter((_day, bit) => value & (1 << bit)).join(' ');
  if (!(name in BAND_TIMES)) return undefined;

  return [Math.floor(value / 60), value % 60].map((part) => String(part).padStart(2, '0')).join(':');
}

function words(name: string, value: JsonValue): string {
  const decoded = typeof value === 'number' ? decodeNumber(name, value) : undefined;
  if (decoded !== undefined) return decoded;

  if (Array.isArray(value))
    return value.length === 0 ? '–' : value.map((part) => words(name, part)).join('; ');
  if (typeof value === 'object' && value !== null) {
    return Object.entries(value)
      .map(([key, part]) => `${nameField(key)} ${words(key, part)}`)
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
  // A payload names a member by its number.
  if (ACCOUNTS.has(name) && typeof value === 'number') return <AccountLink account={accountName(value)} />;
  if (ACCOUNTS.has(name) && typeof value === 'string') return <AccountLink account={value} />;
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
      fields={Object.entries(of).map(([name, value]) => [nameField(name), shown(name, value)] as const)}
    />
  );
}
