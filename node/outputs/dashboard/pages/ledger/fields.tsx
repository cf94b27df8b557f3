/** A vertical list of names and values. */
import type { ReactNode } from 'react';

export function Fields(given: {
  fields: readonly (readonly [string, ReactNode])[];
  /** Each value has room for a whole hash. */
  isWide?: boolean;
}) {
  const { fields, isWide } = given;
  return (
    <dl className={isWide ? 'fields wide' : 'fields'}>
      {fields.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}
