import type { ReactNode } from 'react';

/** Caveats and details, folded away below the result that they qualify. */
export function Notes({ title, children }: { title: string; children: ReactNode }) {
  return (
    <details className="notes">
      <summary>{title}</summary>
      {children}
    </details>
  );
}
