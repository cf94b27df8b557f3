/** The frame of everything that the Ledger opens: a way back to the list, a heading, and the tab's title. */
import { type ReactNode, useEffect } from 'react';
import { Link } from 'wouter';
import { setTitle } from '../../app/title.ts';
import { messages } from '../../messages.ts';
import './detail.css';

export function DetailPage(given: {
  title: string;
  /** Links beside the heading. */
  neighbours?: ReactNode;
  children: ReactNode;
}) {
  const { title, neighbours, children } = given;
  useEffect(() => setTitle(title), [title]);

  return (
    <article className="detail">
      <div className="detail-heading">
        <Link href="/ledger">{messages.ledger.title}</Link>
        <span className="quiet" aria-hidden="true">
          ›
        </span>
        <h1>{title}</h1>
        {neighbours}
      </div>
      {children}
    </article>
  );
}
