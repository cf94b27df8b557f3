/** Reads the text of the search field, which may name a thing as the pages do: `#42`, `Block 1,234` or `Trade 3f2a`. */

export function readSearch(typed: string): { query: string; kind?: 'block' } {
  const [, label, name] = /^(#|(?:block|transaction|tx|trade)(?=[\s#]))[\s#]*(\S+)$/i.exec(typed) ?? [];
  const query = (name ?? typed).replace(/^\d{1,3}(,\d{3})+$/, (height) => height.replaceAll(',', ''));
  return label?.toLowerCase() === 'block' ? { query, kind: 'block' } : { query };
}
