/** The legend of a picture. */

export interface LegendEntry {
  readonly name: string;
  readonly colour?: string | undefined;
  /** Further CSS classes of its swatch. */
  readonly swatch?: string | undefined;
}

export function Legend({ id, entries }: { id?: string; entries: readonly LegendEntry[] }) {
  return (
    <p id={id} className="legend">
      {entries.map(({ name, colour, swatch }, place) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: two branches can have the same description
        <span key={place}>
          <i
            className={swatch ? `swatch ${swatch}` : 'swatch'}
            style={{ color: colour }}
            aria-hidden="true"
          />
          {name}
        </span>
      ))}
    </p>
  );
}
