/** Bidding zones under the names that exchanges and portals use. */
import { listOf, TableError, wordsOf } from '../../tables/table.ts';
import { optionName } from './options.ts';

/** Short name, then the EIC code and other spellings. A zone not listed here is chosen by its name in the file. */
const ZONES: Readonly<Record<string, string>> = {
  NORD: '10Y1001A1001A73I, IT-North, IT-NORD, Italien (Nord), Norditalien, Northern Italy, Italy North',
  CNOR: '10Y1001A1001A70O, IT-Centre-North, IT-CNOR, Centro Nord',
  CSUD: '10Y1001A1001A71M, IT-Centre-South, IT-CSUD, Centro Sud',
  SUD: '10Y1001A1001A788, IT-South, IT-SUD',
  CALA: '10Y1001C--00096J, IT-Calabria, IT-CALA, Calabria',
  SICI: '10Y1001A1001A75E, IT-Sicily, IT-SICI, Sicilia',
  SARD: '10Y1001A1001A74G, IT-Sardinia, IT-SARD, Sardegna',
  'DE-LU': '10Y1001A1001A82H, DE, GER, Deutschland, Germany',
  'DE-AT-LU': '10Y1001A1001A63L',
  AT: '10YAT-APG------L, Österreich, Austria',
  BE: '10YBE----------2, Belgien, Belgium',
  BG: '10YCA-BULGARIA-R, Bulgaria',
  CH: '10YCH-SWISSGRIDZ, Schweiz, Switzerland',
  CZ: '10YCZ-CEPS-----N, Tschechien, Czech Republic, Czechia',
  DK1: '10YDK-1--------W, Dänemark 1, Denmark 1',
  DK2: '10YDK-2--------M, Dänemark 2, Denmark 2',
  EE: '10Y1001A1001A39I, Estonia',
  ES: '10YES-REE------0, español, España, Spain, Spanish',
  FI: '10YFI-1--------U, Finland',
  FR: '10YFR-RTE------C, Frankreich, France',
  GR: '10YGR-HTSO-----Y, Greece',
  HR: '10YHR-HEP------M, Croatia',
  HU: '10YHU-MAVIR----U, Ungarn, Hungary',
  IE: '10Y1001A1001A59C, IE-SEM, Ireland',
  LT: '10YLT-1001A0008Q, Lithuania',
  LV: '10YLV-1001A00074, Latvia',
  NL: '10YNL----------L, Niederlande, Netherlands',
  NO1: '10YNO-1--------2',
  NO2: '10YNO-2--------T, Norwegen 2, Norway 2',
  NO3: '10YNO-3--------J',
  NO4: '10YNO-4--------9',
  NO5: '10Y1001A1001A48H',
  PL: '10YPL-AREA-----S, Polen, Poland',
  PT: '10YPT-REN------W, portugués, Portugal, Portuguese',
  RO: '10YRO-TEL------P, Romania',
  RS: '10YCS-SERBIATSOV, Serbia',
  SE1: '10Y1001A1001A44P',
  SE2: '10Y1001A1001A45N',
  SE3: '10Y1001A1001A46L',
  SE4: '10Y1001A1001A47J, Schweden 4, Sweden 4',
  SI: '10YSI-ELES-----O, Slowenien, Slovenia',
  SK: '10YSK-SEPS-----K, Slovakia',
};

const padded = (text: string): string => ` ${wordsOf(text).replace(/([a-z])(\d)/g, '$1 $2')} `;

/** Longest first, so that `Centro Nord` is not mistaken for `NORD`. */
const SPELLINGS = Object.entries(ZONES)
  .flatMap(([zone, others]) => [zone, ...others.split(', ')].map((name) => ({ zone, words: padded(name) })))
  .sort((a, b) => b.words.length - a.words.length);

/** The short name of the zone that a label mentions. */
export function zoneNamedIn(label: string): string | undefined {
  // Not zones: an exchange, SMARD's mean of the neighbours, and words such as "de" or "at" in a phrase.
  const words = padded(
    label.replace(/nord.?pool|.*(?:anrainer|neighbou?r).*/i, '').replace(/ [a-z]{2} (?=\p{L})/gu, ' '),
  );
  return SPELLINGS.find((spelling) => words.includes(spelling.words))?.zone;
}

/** Whether a label names the wanted zone: under any spelling if the zone is listed, otherwise word for word. */
export function isZone(label: string, wanted: string): boolean {
  const words = padded(wanted);
  const known = SPELLINGS.find((spelling) => spelling.words === words);
  return known === undefined ? padded(label).includes(words) : zoneNamedIn(label) === known.zone;
}

/** The wanted one of a file's zones; by default PUN or the only one. Throws TableError. */
export function chooseZone(labels: readonly string[], wanted: string | undefined): string {
  if (wanted === undefined && labels.length === 1) return labels[0]!;
  if (wanted !== undefined && labels.includes(wanted)) return wanted;
  const matches = labels.filter((label) => isZone(label, wanted ?? 'PUN'));
  if (matches.length === 1) return matches[0]!;
  const problem =
    wanted !== undefined && matches.length === 0 ? `no zone "${wanted}", only` : 'several zones:';
  throw new TableError(
    0,
    `the file holds ${problem} ${listOf(labels)}`,
    `choose one with ${optionName('price')}`,
  );
}

export interface ZoneCodes {
  /** As Energy-Charts spells it. */
  readonly name: string;
  readonly eic: string;
}

export const ZONE_NAMES = Object.keys(ZONES);

/** The codes of a listed zone, given any of its spellings. */
export function zoneCodes(spelling: string): ZoneCodes | undefined {
  const zone = SPELLINGS.find(({ words }) => words === padded(spelling))?.zone;
  if (zone === undefined) return undefined;
  const [eic, alias] = ZONES[zone]!.split(', ');
  const name = alias?.startsWith('IT-') ? alias : zone;
  return { name: zone === 'IE' ? 'IE(SEM)' : name, eic: eic! };
}
