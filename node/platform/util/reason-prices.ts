/**
 * Writes the prices in an agent's reasons with their unit. Stored reasons give them in microEUR/kWh, beside energies and
 * the text of plug-ins, so only whole clauses of the built-in strategies are converted.
 */

const CLAUSE_SEPARATOR = '; ';
const PRICE = '(-?\\d+)';
/** The negotiator adds this to any strategy's reason when it cannot accept a whole offer. */
const ENERGY_LEFT = '(?:, but only \\d+ Wh are left)?';

/** The built-in clauses that have prices, as regular expressions in which `#` is a price. They have no other groups. */
const CLAUSES = [
  'limit drawn at random between # and #',
  'limit drawn at random between # and #, then tightened from # against forecast errors',
  'limit at which it breaks even against the grid, then tightened from # against forecast errors',
  'expects #, limit #',
  'the limit # is out of reach of the expected price #: announces nothing',
  '\\d+ Wh available, fee #, expected gain # microEUR/kWh(?:, reliability [\\d.]+ %)?',
  'proposes #, would settle for #, expects #',
  '# (?:meets|misses) the target #',
  'would settle for # now',
  'best price against acceptance around #',
  'gains #, waiting (?:is worth )?#',
  '# is beyond the reservation price',
  'no loss against the limit #',
  'a loss of # microEUR/kWh against the limit',
  '[^:]+: price # is beyond the limit #',
].map((clause) => new RegExp(`^${clause.replaceAll('#', PRICE)}${ENERGY_LEFT}$`, 'd'));

export interface PriceNotation {
  /** Writes a price without its unit. */
  format(priceMicroEurPerKwh: number): string;
  readonly unit: string;
}

/** The unit follows the clause's last price. */
function convertClause(clause: string, { format, unit }: PriceNotation): string {
  const match = CLAUSES.map((pattern) => pattern.exec(clause)).find((found) => found !== null);
  if (!match) return clause;

  let converted = '';
  let position = 0;
  for (const span of match.indices!.slice(1)) {
    const [start, end] = span!;
    converted += clause.slice(position, start) + format(Number(clause.slice(start, end)));
    position = end;
  }

  return `${converted} ${unit}${clause.slice(position).replace(' microEUR/kWh', '')}`;
}

/** For example, "expects 121850, limit 183288" becomes "expects 12.19, limit 18.33 ct/kWh". */
export function formatReason(reason: string, notation: PriceNotation): string {
  return reason
    .split(CLAUSE_SEPARATOR)
    .map((clause) => convertClause(clause, notation))
    .join(CLAUSE_SEPARATOR);
}
