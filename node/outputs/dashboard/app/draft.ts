/** Lets controls update immediately while the page render is deferred. */
import { useState } from 'react';

/** The value that a control displays: `value`, or a newer choice that has not been rendered yet. */
export function useDraft<T>(value: T): [T, (next: T) => void] {
  const [draft, setDraft] = useState({ of: value, value });
  const isOutdated = draft.of !== value;
  if (isOutdated) setDraft({ of: value, value });
  return [isOutdated ? value : draft.value, (next) => setDraft({ of: value, value: next })];
}
