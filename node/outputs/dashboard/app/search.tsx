/** Search field for blocks, transactions, trades and members; `/` focuses it. */
import { type FormEvent, useRef } from 'react';
import { navigate } from 'wouter/use-browser-location';
import { messages } from '../messages.ts';
import { useShortcuts } from './shortcuts.ts';

export function Search() {
  const field = useRef<HTMLInputElement>(null);
  useShortcuts(field);
  const onSubmit = (event: FormEvent) => {
    event.preventDefault();
    const text = field.current?.value.trim() ?? '';
    if (text !== '') navigate(`/ledger?find=${encodeURIComponent(text)}`);
  };
  return (
    <form className="search" onSubmit={onSubmit}>
      <search>
        <input
          ref={field}
          type="search"
          aria-label={messages.app.searchLabel}
          placeholder={messages.app.search}
          autoComplete="off"
          spellCheck={false}
        />
      </search>
    </form>
  );
}
