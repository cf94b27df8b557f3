/** Short forms of node names, hashes and ids. Commands accept each shortened hash or id. */

const ID_DIGITS = 8;
/** A block's hash begins with zeros. */
const HASH_DIGITS = 10;

export const shortenId = (id: string): string => id.slice(0, ID_DIGITS);
export const shortenHash = (hash: string): string => hash.slice(0, HASH_DIGITS);

function splitName(name: string): { stem: string; number: number } {
  const [, stem = name, digits] = /^(\D+)(\d+)$/.exec(name) ?? [];
  return { stem, number: Number(digits ?? -1) };
}

export function sortNames(names: Iterable<string>): string[] {
  return [...new Set(names)]
    .map((name) => ({ name, ...splitName(name) }))
    .sort((a, b) => Number(a.stem > b.stem) - Number(a.stem < b.stem) || a.number - b.number)
    .map(({ name }) => name);
}

/** Such as `n01-n03,n05,n06`. */
export function formatNames(names: Iterable<string>): string {
  const runs: string[][] = [];
  for (const name of sortNames(names)) {
    const last = splitName(runs.at(-1)?.at(-1) ?? '');
    const next = splitName(name);
    if (last.stem === next.stem && last.number + 1 === next.number) runs.at(-1)!.push(name);
    else runs.push([name]);
  }

  // A range of member ids would be ambiguous, because they contain a hyphen.
  const isRange = (run: string[]): boolean => run.length > 2 && !run[0]!.includes('-');
  return runs.map((run) => (isRange(run) ? `${run[0]}-${run.at(-1)}` : run.join(','))).join(',');
}
