/** Implicit conventions of each portal's export. Everything else is read as a generic table. */
import { type Grid, TableError, wordsOf } from '../../tables/table.ts';
import type { DateOrder } from '../../tables/timestamps.ts';
import type { RoleRules } from '../headings.ts';
import type { ProfileUnit } from '../units.ts';
import { greenButtonGrid } from './green-button.ts';
import { nem12Rows } from './nem12.ts';
import {
  datadisHours,
  edaColumns,
  edaHolders,
  edcColumns,
  periodColumnsToRows,
  portaleDays,
  pvgisHours,
  senecPower,
  smaColumns,
  victronZeros,
} from './reshape.ts';
import { sdatGrid } from './sdat.ts';

/** Patterns for the words of a heading. */
export interface AllocationRules {
  /** Energy that the community covered: received by a consumer, or supplied by a producer. */
  readonly shared?: RegExp;
  /** What is left of a consumer's import after sharing. */
  readonly residual?: RegExp;
  /** Generation and the surplus that the community left of it. For each interval, the first pair with values counts. */
  readonly surplus: readonly (readonly [generation: RegExp, surplus: RegExp])[];
}

export interface Layout {
  readonly name: string;
  /** Rewrites the file as one header and a row per time. */
  readonly reshape?: (grid: Grid) => Grid;
  readonly timeZone?: string;
  /** A second zone in which the portal has customers. */
  readonly otherZone?: string;
  readonly dateOrder?: DateOrder;
  readonly stamp?: 'end';
  readonly unit?: ProfileUnit;
  /** The first match with a heading or register name counts; other columns are not used. */
  readonly roles?: RoleRules;
  /** Finds the meter's number in a heading, a title or the file name. */
  readonly meter?: RegExp;
  readonly allocation?: AllocationRules;
  /** Finds the name of each meter's holder. */
  readonly holders?: (grid: Grid) => Map<string, string>;
  /** Each row states its direction by the meter's register, so an import that follows the sun is still an import. */
  readonly hasTrueDirections?: true;
  /** All registers of one direction add up. */
  readonly summed?: true;
  /** The columns with a role are cumulative registers. */
  readonly registers?: true;
  /** Rows are state changes of one home's sensors: a value holds until the next row. */
  readonly states?: true;
}

const REGISTER_ROLES: RoleRules = [
  ['import', /^import/],
  ['export', /^export/],
];
const AUSTRIA = { timeZone: 'Europe/Vienna', unit: 'kWh', meter: /AT\d{6}[\dA-Z]{20,27}/ } as const;
const SPAIN = {
  timeZone: 'Europe/Madrid',
  otherZone: 'Atlantic/Canary',
  unit: 'kWh',
  stamp: 'end',
  reshape: datadisHours,
  roles: [
    ['import', /^(?:ae k?wh|ae$|consumo)/],
    ['export', /^as\b|vertid|excedent|^genera[ct]ion/],
  ],
} as const;

/** `header` matches the words of one of the first rows. */
const LAYOUTS: readonly (Layout & { readonly header: RegExp })[] = [
  {
    name: 'e-distribuzione',
    header: /\bgiorno 0?0 00 0?0 15/,
    timeZone: 'Europe/Rome',
    unit: 'kWh',
    meter: /IT\d{3}E\d{8}/,
  },
  {
    name: 'Portale Consumi',
    header: /^(?=.*\bpod\b)(?=.*\bdata lettura\b).*\b(?:data ricezione|ea ?1)\b/,
    reshape: portaleDays,
    timeZone: 'Europe/Rome',
    dateOrder: 'dmy',
    unit: 'kWh',
    roles: [['import', /^ea$/]],
  },
  {
    name: 'MSCONS',
    header: /^edifact mscons$/,
    timeZone: 'Europe/Berlin',
    roles: REGISTER_ROLES,
  },
  {
    name: 'EDC',
    header: /^(?=.*\bcas od\b).*\b(?:in \d{18} [od]|\d{18} \d{18})\b/,
    reshape: edcColumns,
    timeZone: 'Europe/Prague',
    dateOrder: 'dmy',
    unit: 'kWh',
    roles: [
      ['import', /^in \d+ o\b/],
      ['export', /^in \d+ d\b/],
    ],
    allocation: { residual: /^out \d+ o\b/, surplus: [[/^in \d+ d\b/, /^out \d+ d\b/]] },
  },
  {
    name: 'Victron',
    header: /^(?=.*\btimestamp\b).*\bgrid to consumers(?! [km]?wh?\b)/,
    reshape: victronZeros,
  },
  {
    name: 'Enedis',
    header: /^(?=.*\bhorodate\b).*\bvaleur\b/,
    timeZone: 'Europe/Paris',
    dateOrder: 'dmy',
    stamp: 'end',
    unit: 'W',
    meter: /(?<!\d)\d{14}(?!\d)/,
    roles: [
      ['other', /reactive|tension/],
      ['export', /\bprod|injection/],
      ['import', /\bcons|soutirage/],
      ['unnamed', /^valeur/],
    ],
  },
  {
    name: 'Fluvius',
    header: /\bean\b.* regist(?:er|re) volume\b/,
    timeZone: 'Europe/Brussels',
    dateOrder: 'dmy',
    summed: true,
    hasTrueDirections: true,
    roles: [
      ['other', /reacti|capaciti|inducti/],
      ['import', /afname|offtake|prelevement/],
      ['export', /injecti/],
    ],
  },
  { name: 'Datadis', header: /\bcups fecha hora consumo/, ...SPAIN },
  { name: 'Spanish distributor', header: /\bcups fecha hora .*\b(?:ae|consumo)\b/, ...SPAIN },
  {
    name: 'Netz NÖ',
    header: /^(?=.*\bmesszeitpunkt\b).*(?:verbrauch|einspeisung|gemessene menge)/,
    ...AUSTRIA,
    stamp: 'end',
    roles: [
      ['import', /^(?:gemessener )?verbrauch/],
      ['export', /^(?:gemessene )?einspeisung|^gemessene menge/],
    ],
    allocation: {
      shared: /^eigendeckung (?:teilnehmer )?kwh$/,
      surplus: [[/^(?:gemessene )?einspeisung/, /^gemeinschaftsuberschuss kwh$/]],
    },
  },
  {
    name: 'Wiener Netze',
    header: /^datum zeit von zeit bis .*(?:verbrauch|einspeiser) kwh/,
    ...AUSTRIA,
    roles: [
      ['import', /\b(?:gesamt)?verbrauch kwh/],
      ['export', /\beinspeis\w+ kwh/],
    ],
  },
  {
    name: 'EDA',
    header: /^meter ?code .*(?:verbrauch|erzeugung)/,
    ...AUSTRIA,
    meter: /^\S+/,
    reshape: edaColumns,
    holders: edaHolders,
    roles: [
      ['other', /^(?:total|mm)\b/],
      // Reports from 2023 give a producer's total the heading of a consumer's.
      ['export', /gesamte gemeinschaftliche erzeugung|\bgeneration gesamtverbrauch/],
      ['import', /gesamtverbrauch/],
    ],
    allocation: {
      shared: /eigendeckung gemeinschaftliche erzeugung/,
      surplus: [
        [/erzeugung lt messung entsprechend/, /restuberschuss/],
        [/gesamte gemeinschaftliche erzeugung/, /gemeinschaftsuberschuss/],
      ],
    },
  },
  {
    name: 'ESB HDF',
    header: /\bmprn .*read value/,
    timeZone: 'Europe/Dublin',
    dateOrder: 'dmy',
    stamp: 'end',
  },
  { name: 'Octopus', header: /^(?:consumption|export) kwh .*start end$/, timeZone: 'Europe/London' },
  {
    name: 'Home Assistant energy',
    header: /^entity id type unit \d/,
    reshape: periodColumnsToRows,
    summed: true,
    roles: [
      ['other', /^\w+ \w+ (?:cost|compensation)\b/],
      ['import', /^grid consumption\b/],
      ['export', /^grid return\b/],
      ['pv', /^solar production\b/],
    ],
  },
  { name: 'Home Assistant history', header: /^entity id state last changed/, states: true },
  {
    name: 'NEM12',
    header: /^100 nem1[23]\b|^200 \w+ (?:[a-z]\w)+ .*\b[km]?wh \d+\b/,
    reshape: nem12Rows,
    timeZone: 'Australia/Brisbane',
    summed: true,
    roles: REGISTER_ROLES,
  },
  {
    name: 'SMA',
    header: /^version csv\d tool\b/,
    reshape: smaColumns,
    dateOrder: 'dmy',
    roles: [
      ['import', /^metering grid ms tot wh in\b/],
      ['export', /^metering grid ms tot wh out\b/],
      ['pv', /^(?:metering tot wh out|total yield|gesamtertrag|e total)\b/],
    ],
    registers: true,
  },
  {
    name: 'E-REDES',
    header: /\bdata hora .*\b(?:consumo|injecao) registad/,
    timeZone: 'Europe/Lisbon',
    stamp: 'end',
    roles: [
      ['other', /reativ|indutiv|capacitiv|var\b/],
      ['import', /^consumo registado/],
      ['export', /^injecao registada/],
    ],
  },
  {
    name: 'SENEC',
    header: /^uhrzeit netzbezug k ?wh? netzeinspeisung\b.* akkubeladung/,
    reshape: senecPower,
  },
  {
    name: 'PVGIS',
    header: /^time p gb? i .*\bh sun\b/,
    reshape: pvgisHours,
    unit: 'W',
    roles: [['pv', /^p$/]],
  },
  {
    name: 'Zonneplan',
    header: /electricity consumption usage kwh .*electricity production usage kwh/,
    timeZone: 'Europe/Amsterdam',
    roles: [
      ['import', /^electricity consumption usage/],
      ['export', /^electricity production usage/],
    ],
  },
];

/** Throws TableError. */
export function xmlGrid(xml: string): { layout: Layout; grid: Grid } {
  if (xml.includes('IntervalReading'))
    return { layout: { name: 'Green Button' }, grid: greenButtonGrid(xml) };
  if (xml.includes('ValidatedMeteredData'))
    return { layout: { name: 'SDAT', timeZone: 'Europe/Zurich' }, grid: sdatGrid(xml) };
  throw new TableError(
    0,
    'this is XML or HTML without Green Button or SDAT readings',
    'download the electricity interval data in one of these formats, or as CSV',
  );
}

const HEADER_ROWS = 30;

export function detectLayout({ rows }: Grid): Layout {
  const headers = rows.slice(0, HEADER_ROWS).map(({ cells }) => wordsOf(cells.slice(0, 20).join(' ')));
  return LAYOUTS.find(({ header }) => headers.some((words) => header.test(words))) ?? { name: 'table' };
}
