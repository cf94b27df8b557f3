/** Keys that work on every page: `/` for the search field, `g` and a digit for a page. */
import { type RefObject, useEffect } from 'react';
import { navigate } from 'wouter/use-browser-location';
import { PAGE_NAMES } from '../../../daemon/rpc/page-names.ts';

function isPlain({ target, ctrlKey, metaKey, altKey }: KeyboardEvent): boolean {
  const typing = target instanceof HTMLElement && /^(INPUT|TEXTAREA|SELECT)$/.test(target.tagName);
  return !(typing || ctrlKey || metaKey || altKey);
}

export function useShortcuts(search: RefObject<HTMLInputElement | null>): void {
  useEffect(() => {
    let going = false;
    const onKey = (event: KeyboardEvent) => {
      if (!isPlain(event)) return;
      const page = going ? PAGE_NAMES['123456789'.indexOf(event.key)] : undefined;
      going = event.key === 'g';
      if (page !== undefined) navigate(`/${page}`);
      if (event.key === '/') {
        event.preventDefault();
        search.current?.focus();
      }
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, [search]);
}
