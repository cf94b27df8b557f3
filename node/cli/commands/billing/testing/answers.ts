/** Invented communities whose files need answers, and a user who gives them exactly as the stops say. */
import type { Rng } from '../../../../platform/util/rng.ts';
import { kwh, range } from './flat.ts';

export const MONTHS = ['2026-06', '2026-07', '2026-08'];
/** In hours since the start of June. */
const BOUNDS = [0, 720, 1464, 2208];

type Kind = 'home' | 'shop' | 'roof' | 'mill' | 'barn';
type Form =
  'stated' | 'undirected' | 'consumption' | 'tariffs' | 'power' | 'register' | 'transformer' | 'swapped';

export interface Meter {
  readonly name: string;
  readonly id: string;
  readonly kind: Kind;
  readonly seed: number;
  /** How each month's download is written. */
  readonly forms: readonly Form[];
}

/** A shop draws only by day, a mill feeds in all night too, and a barn has both directions. */
const FORMS: Record<Kind, Form[]> = {
  home: ['stated', 'undirected', 'consumption', 'power', 'register'],
  shop: ['stated', 'undirected', 'consumption', 'tariffs'],
  roof: ['stated', 'undirected', 'consumption', 'swapped', 'tariffs'],
  mill: ['stated', 'undirected'],
  barn: ['stated', 'swapped'],
};
const FACTOR = 40;

export const isPlant = ({ kind }: Meter): boolean => kind === 'roof' || kind === 'mill';

const pick = <T>(rng: Rng, values: readonly T[]): T => values[rng.below(values.length)]!;
const noise = (hour: number, seed: number) => (hour * hour * 7 + hour * (seed + 13) + seed * 31) % 97;
const sun = (hour: number, peakWh: number) =>
  Math.round(peakWh * Math.max(0, Math.sin((((hour % 24) - 5.5) / 13) * Math.PI)));

/** In Wh; positive is drawn. */
function computeFlow({ kind, seed }: Meter, hour: number): number {
  const home = 200 + 4 * noise(hour, seed) + (hour % 24 > 17 ? 150 : 0);
  const solar = sun(hour, 2000 + 10 * noise(Math.floor(hour / 24), seed) + noise(hour, seed));
  return { home, shop: solar, roof: -solar, mill: -(5000 + 3 * noise(hour, seed)), barn: 60 - solar }[kind];
}

/** A night tariff is empty in June, and has a little energy afterwards. */
const computeNightWh = ({ forms }: Meter, hour: number): number =>
  hour >= BOUNDS[1]! && hour % 24 === 4 && forms.includes('tariffs') ? 20 : 0;

function computeWh(meter: Meter, hour: number): number {
  return computeFlow(meter, hour) + (meter.kind === 'roof' ? -1 : 1) * computeNightWh(meter, hour);
}

/** Each month's amounts in EUR, at 0.30 from the grid, 0.06 into it, and 0.18 for shared energy. */
export function computeTotals(meters: readonly Meter[], month: number): number[] {
  const totals = meters.map(() => 0);
  for (const hour of range(BOUNDS[month]!, BOUNDS[month + 1]!)) {
    const flows = meters.map((meter) => computeWh(meter, hour));
    const [drawn, fed] = [1, -1].map((sign) => flows.reduce((sum, wh) => sum + Math.max(0, sign * wh), 0));
    const shared = Math.min(drawn!, fed!);

    for (const [i, wh] of flows.entries()) {
      const price = wh > 0 ? 0.3 - (0.12 * shared) / drawn! : 0.06 + (0.12 * shared) / fed!;
      if (wh !== 0) totals[i]! += (wh / 1000) * price;
    }
  }
  return totals;
}

export function drawMeters(rng: Rng): Meter[] {
  const kinds: Kind[] = ['home', 'roof', ...range(0, 2).map(() => pick(rng, Object.keys(FORMS) as Kind[]))];
  return kinds.map((kind, i) => {
    const first = pick(rng, FORMS[kind]);
    const forms = MONTHS.map((_, month) =>
      month === 0 || rng.below(3) > 0 ? first : pick(rng, FORMS[kind]),
    );
    const hasTransformer = kind === 'home' && rng.below(4) === 0;
    const name = `${kind}${'abcd'[i]}`;
    return {
      name,
      id: `100000${i + 1}`,
      kind,
      seed: 1 + rng.below(90),
      forms: hasTransformer ? MONTHS.map(() => 'transformer') : forms,
    };
  });
}

/** The cells of each hour, by heading. */
function listColumns(meter: Meter, month: number): Record<string, (hour: number) => string> {
  const drawn = (hour: number) => kwh(Math.max(0, computeWh(meter, hour)));
  const fed = (hour: number) => kwh(Math.max(0, -computeWh(meter, hour)));
  const either = (hour: number) => kwh(Math.abs(computeWh(meter, hour)));

  const readings = [4_000_000];
  for (const hour of range(0, BOUNDS[month + 1]!)) readings.push(readings[hour]! + computeWh(meter, hour));
  const read = (factor: number) => (hour: number) => (readings[hour + 1]! / 1000 / factor).toFixed(5);

  if (meter.kind === 'barn')
    return meter.forms[month] === 'swapped'
      ? { 'Bezug (kWh)': fed, 'Einspeisung (kWh)': drawn }
      : { 'Import (kWh)': drawn, 'Export (kWh)': fed };
  return {
    stated: { [isPlant(meter) ? 'Export (kWh)' : 'Import (kWh)']: either },
    swapped: { 'Import (kWh)': either },
    undirected: { 'Messwert in kWh': either },
    consumption: { 'Verbrauch in kWh': either },
    tariffs: {
      'Bezug HT (kWh)': (hour: number) => kwh(Math.abs(computeFlow(meter, hour))),
      'Bezug NT (kWh)': (hour: number) => (month === 0 ? '' : kwh(computeNightWh(meter, hour))),
    },
    power: { Bezug: either },
    register: { 'Import (kWh)': either, 'Import meter reading (kWh)': read(1) },
    transformer: { 'Import (kWh)': either, 'Import meter reading (kWh)': read(FACTOR) },
  }[meter.forms[month]!];
}

export const STYLES = ['one file', 'browser', 'by name', 'by folder'] as const;

/** A month's downloads by name, each with the meters that it holds. */
export function writeDownloads(meters: readonly Meter[], month: number, style: (typeof STYLES)[number]) {
  const hasIds = style === 'one file' || style === 'browser';
  const tables = meters.map((meter) => {
    const columns = listColumns(meter, month);
    const rows = range(BOUNDS[month]!, BOUNDS[month + 1]!).map((hour) => {
      const cells = [
        new Date(Date.UTC(2026, 5, 1, hour + 1)).toISOString(),
        ...Object.values(columns).map((cell) => cell(hour)),
      ];
      return [...(hasIds ? [meter.id] : []), ...cells].join();
    });
    return { meter, header: [...(hasIds ? ['Meter'] : []), 'End', ...Object.keys(columns)].join(), rows };
  });

  // A browser numbers the downloads in the order in which they come, which differs from month to month.
  const groups = [...Map.groupBy(tables, (table) => (style === 'one file' ? table.header : table)).values()];
  return groups.map((group, i) => {
    const { meter, header } = group[0]!;
    const copy = (i + month) % groups.length;
    const name = {
      'one file': `all-${MONTHS[month]}-${'abcd'[i]}`,
      browser: `Lastgang_${MONTHS[month]}-28${copy === 0 ? '' : ` (${copy})`}`,
      'by name': `${meter.name}-${['june', 'july', 'august'][month]}`,
      'by folder': `${meter.name}/Lastgang_${MONTHS[month]}-28`,
    }[style];
    const text = [header, ...group.flatMap(({ rows }) => rows)].join('\n');
    return { path: `d/${name}.csv`, text, meters: group.map((table) => table.meter) };
  });
}

interface Answer {
  readonly list: string;
  readonly entry: Record<string, unknown>;
  /** The words that follow the entry, up to the end of the sentence. */
  readonly rest: string;
}

function readEntry(line: string, before: RegExp): Answer | undefined {
  const found = new RegExp(`${before.source}[^{]*(\\{.*?\\})(?: to "(\\w+)"([^.]*))?`).exec(line);
  if (found === null) return undefined;

  const [, entry = '', list = 'meterChoices', rest = ''] = found;
  return { list, entry: JSON.parse(entry.replace('FACTOR', String(FACTOR))), rest };
}

/** What a user who knows the meters takes from one line of a stop. Undefined if the line offers no entry. */
export function answerLine(line: string, meters: readonly Meter[], month: number): Answer | undefined {
  if (line.includes('"UNIT" }'))
    return { list: 'fileChoices', entry: { ...JSON.parse(line), unit: 'kW' }, rest: '' };

  const meter = meters.find(({ name, id }) => line.includes(`"${name}"`) || line.includes(`"${id}"`));
  if (meter === undefined) return undefined;

  const direction = isPlant(meter) ? 'export' : 'import';
  if (/^ *\{.*"DIRECTION" \}$/.test(line))
    return { list: 'meterChoices', entry: { ...JSON.parse(line), direction }, rest: '' };
  if (line.includes('all the same')) return readEntry(line, /all the same/);
  if (line.includes('its register counted')) return readEntry(line, /such as kW; /);
  if (meter.kind === 'barn')
    return readEntry(line, meter.forms[month] === 'swapped' ? /is fed in and / : /If the headings are right/);
  return readEntry(line, isPlant(meter) ? /if it is fed in/ : /If (?:it is drawn|the member uses)/);
}
