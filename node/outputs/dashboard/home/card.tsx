/** Building blocks of the page's cards. */
import type { ReactNode } from 'react';
import type { HomeLocale } from './locale.ts';

export function Card({ title, children }: { title: string; children: ReactNode }) {
  return (
    <section className="card">
      <h2>{title}</h2>
      {children}
    </section>
  );
}

export function Row({ label, value, tone }: { label: string; value: string; tone?: string }) {
  return (
    <div className="row">
      <dt>
        {tone !== undefined && <span className={`dot ${tone}`} />}
        {label}
      </dt>
      <dd>{value}</dd>
    </div>
  );
}

/** A cost row, or an income row if the amount is negative. */
export function MoneyRow(given: {
  voice: HomeLocale;
  labels: { cost: string; income: string };
  cents: number;
}) {
  const { voice, labels, cents } = given;
  return <Row label={cents < 0 ? labels.income : labels.cost} value={voice.money(cents)} />;
}
