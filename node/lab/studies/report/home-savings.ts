/** The report's table of the homes that fared worst. */
import { tabulateSavings } from '../../../outputs/reports/home-savings.ts';
import { tableHtml } from './elements.ts';
import { paragraphs } from './first-page/html.ts';
import type { RunSummary } from './input.ts';
import type { NameOf } from './names.ts';

/** The table stands near the top, and a large community has hundreds. */
const MAX_LISTED_HOMES = 20;

const SHARING_NOTE =
  'The gain from sharing is the saving without the payments to and from the community fund. It is negative where a home lost money on its trades, or on the use of its battery.';
const UNCERTAIN_NOTE =
  'A home does not count as worse off if its loss is within the uncertain value of the energy left in its devices.';

/** Older summaries have only the homes that are worse off. */
export function homeSavingsHtml(
  { homeSavings, worseOff = [], outcome }: Pick<RunSummary, 'homeSavings' | 'worseOff' | 'outcome'>,
  currency: string,
  nameOf: NameOf,
): string {
  const homes = homeSavings ?? worseOff;
  if (homes.length === 0) return '';

  const isCut = homes.length > MAX_LISTED_HOMES;
  const title = homeSavings && !isCut ? 'Savings by home, lowest first' : 'Homes that fared worst';
  const notes = [
    ...(isCut ? [`These are the ${MAX_LISTED_HOMES} lowest savings; summary.json has the others.`] : []),
    SHARING_NOTE,
    ...(homeSavings && outcome?.withUnusedEnergy?.uncertainLosses ? [UNCERTAIN_NOTE] : []),
  ];

  return `<section class="whole"><h2>${title}</h2>
${tableHtml(tabulateSavings(homes.slice(0, MAX_LISTED_HOMES), currency, nameOf))}
${paragraphs(notes)}</section>`;
}
