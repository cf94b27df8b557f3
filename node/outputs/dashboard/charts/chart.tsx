/** Chart wrapper: a caption, the graphic, and its data as a table. */
import { type ReactNode, useState } from 'react';
import type { Column } from '../app/columns.ts';
import { Table } from '../app/parts.tsx';
import { messages } from '../messages.ts';

export function Chart<T>(given: {
  caption: string;
  children: ReactNode;
  columns: readonly Column<T>[];
  rows: readonly T[];
}) {
  const { caption, children, columns, rows } = given;
  const [open, setOpen] = useState(false);
  return (
    <figure className="chart">
      {children}
      <figcaption>{caption}</figcaption>
      <details className="notes" onToggle={(event) => setOpen(event.currentTarget.open)}>
        <summary>{messages.app.table}</summary>
        {open && <Table caption={caption} columns={columns} rows={rows} keyOf={(_row, place) => place} />}
      </details>
    </figure>
  );
}
