import type { MemberUpdate } from '../member-feed.ts';

/** A feed whose state is a version number. `padding` makes each event longer. */
export function fakeMemberFeed(padding = '') {
  const listeners = new Set<(update: MemberUpdate) => void>();
  let version = 0;

  const describe = (hasToken: boolean): MemberUpdate => {
    const data = { version, hasToken, padding };
    return {
      version,
      changes: JSON.stringify({ ...data, snapshot: false }),
      getSnapshot: () => JSON.stringify({ ...data, snapshot: true }),
    };
  };
  const withToken = new WeakSet<object>();

  return {
    listeners,
    hasMember: () => true,
    follow(hasToken: boolean, listener: (update: MemberUpdate) => void) {
      listeners.add(listener);
      if (hasToken) withToken.add(listener);
      listener(describe(hasToken));
      return () => void listeners.delete(listener);
    },
    change(): void {
      version++;
      for (const listener of listeners) listener(describe(withToken.has(listener)));
    },
  };
}
