/** Turns the load profiles of an EDIFACT MSCONS interchange, as German grid operators send them, into a table. */

import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../platform/util/time.ts';
import { checkGridSize, cleanText, type Grid, type Row, TableError } from '../../tables/table.ts';
import { isoTime } from '../series.ts';

/** Elements, each a list of components. The first holds the tag. */
type Segment = readonly (readonly string[])[];

const AGAIN = 'ask the grid operator for the message again';
const UNSUPPORTED = 'this is not supported; ask for the load profile (Lastgang) as MSCONS or CSV';
const UNITS = new Map(Object.entries({ KWH: 'kWh', MWH: 'MWh', WHR: 'Wh', KWT: 'kW', MAW: 'MW' }));
/** By qualifier of a quantity. Proposed (201), forecast (187) and provisional (Z18) values are not for billing; Z30 is a missing one. */
const STATUSES = new Map([
  ...['220', '46', '79'].map((code) => [code, ''] as const),
  ...['67', '99'].map((code) => [code, 'estimated'] as const),
  ...['20', '187', '201', 'Z18', 'Z30'].map((code) => [code, 'unusable'] as const),
]);
/** Active electricity, drawn (1) or fed in (2), as mean power (4, 5) or energy per interval (9, 10, 29). */
const PROFILE_OBIS = /^1-\d+:([12])\.(4|5|9|10|29)\.\d/;
const DTM = { sent: '137', start: '163', end: '164', minutes: '672' };

/** `UNA` names the separators; line breaks are only a transport's wrapping. */
function splitSegments(source: string): Segment[] {
  const text = source.replace(/[\r\n]/g, '');
  const hasAdvice = text.startsWith('UNA');
  const [component, element, , release, , terminator] = hasAdvice ? text.slice(3, 9) : ":+.? '";

  // A segment's end would be taken for the end of a component, and leave a segment without a tag.
  if (terminator !== undefined && terminator === component)
    throw new TableError(0, 'the UNA segment gives one separator two meanings', AGAIN);

  const segments: Segment[] = [];
  const elements: string[][] = [];
  const components: string[] = [];
  let value = '';
  let count = 0;

  for (let i = hasAdvice ? 9 : 0; i < text.length; i++) {
    const char = text[i];
    if (char !== component && char !== element && char !== terminator) {
      value += char === release ? (text[++i] ?? '') : char;
      continue;
    }

    checkGridSize(0, ++count);
    components.push(cleanText(value));
    value = '';
    if (char !== component) elements.push(components.splice(0));
    if (char === terminator) segments.push(elements.splice(0));
  }
  return segments;
}

/** The groups that each start with a segment of this tag. */
function splitGroups(segments: readonly Segment[], tag: string): Segment[][] {
  const groups: Segment[][] = [];
  for (const segment of segments) {
    if (segment[0]![0] === tag) groups.push([]);
    groups.at(-1)?.push(segment);
  }
  return groups;
}

const findSegment = (group: readonly Segment[], tag: string, qualifier?: string): Segment | undefined =>
  group.find(([name, first]) => name![0] === tag && (qualifier === undefined || first?.[0] === qualifier));

const findDate = (group: readonly Segment[], qualifier: string): string | undefined =>
  findSegment(group, 'DTM', qualifier)?.[1]?.[1];

/** A time such as `202505130015+02`; undefined if the group has none. */
function readTime(group: readonly Segment[], qualifier: string): number | undefined {
  const text = findDate(group, qualifier);
  if (text === undefined) return undefined;

  const [, year, month, day, hour, minute, offset] =
    /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(?:00)?([+-]\d\d)$/.exec(text) ?? [];
  const wallMs = Date.parse(`${year}-${month}-${day}T${hour}:${minute}Z`);
  if (Number.isNaN(wallMs) || new Date(`${year}-${month}-${day}`).getUTCDate() !== Number(day))
    throw new TableError(0, `"${text}" is not a time with a UTC offset`, UNSUPPORTED);
  return wallMs - Number(offset) * HOUR_MS;
}

const findProduct = (item: readonly Segment[]): string => findSegment(item, 'PIA', '5')?.[2]?.[0] ?? '';

/** The rows of one metering point. */
function readLocation(location: readonly Segment[]): Row[] {
  const meter = location[0]![2]?.[0] || location[0]![2]?.[3] || '';
  // Older messages state one start and a period, and no time for each value.
  const minutes = findDate(location, DTM.minutes) ?? '';
  const stepMs = /^\d{1,4}$/.test(minutes) ? Number(minutes) * MINUTE_MS : Number.NaN;

  return splitGroups(location, 'LIN').flatMap((item) => {
    const product = findProduct(item);
    const [, direction, kind] = PROFILE_OBIS.exec(product) ?? [];
    if (direction === undefined) return [];
    const register = `${direction === '1' ? 'import' : 'export'} ${product}`;
    const usualUnit = findSegment(item, 'MEA', 'AAZ')?.[3]?.[0] ?? (kind === '29' ? 'KWH' : '?');

    let endMs = readTime(location, DTM.start) ?? Number.NaN;
    return splitGroups(item, 'QTY').flatMap((quantity) => {
      const [qualifier = '', amount = '', unit = usualUnit] = quantity[0]![1] ?? [];
      const status = STATUSES.get(qualifier);
      if (status === undefined)
        throw new TableError(0, `a value of "${meter}" has the qualifier "${qualifier}"`, UNSUPPORTED);
      if (!/^-?\d+(?:[.,]\d+)?$/.test(amount)) throw new TableError(0, `"${amount}" is not a number`, AGAIN);

      const startMs = readTime(quantity, DTM.start) ?? (stepMs > 0 ? endMs : Number.NaN);
      endMs = readTime(quantity, DTM.end) ?? startMs + stepMs;
      if (!(endMs > startMs)) throw new TableError(0, `a value of "${meter}" has no valid interval`, AGAIN);
      // A billing period's total is sent besides the load profile.
      if (endMs - startMs > DAY_MS + HOUR_MS) return [];

      const times = [startMs, endMs].map(isoTime);
      const value = Number(amount.replace(',', '.'));
      return { line: 0, cells: [meter, register, ...times, value, UNITS.get(unit) ?? unit, status] };
    });
  });
}

function readMessage(message: readonly Segment[]): Row[] {
  const type = message[0]![2]?.[0] ?? '';
  if (type !== 'MSCONS')
    throw new TableError(0, `this EDIFACT message is "${type}", not MSCONS`, UNSUPPORTED);
  if (findSegment(message, 'UNT') === undefined)
    throw new TableError(0, 'the MSCONS message is cut off', AGAIN);
  if (findSegment(message, 'BGM')?.[3]?.[0] === '1')
    throw new TableError(
      0,
      'this MSCONS message cancels an earlier one',
      'remove both, and use their replacement',
    );

  return splitGroups(message, 'LOC').flatMap(readLocation);
}

/** A value that a later message sends again replaces the earlier one. Throws TableError. */
export function msconsGrid(text: string): Grid {
  const segments = splitSegments(text);
  const messages = splitGroups(segments, 'UNH')
    .map((message) => ({ sent: findDate(message, DTM.sent) ?? '', rows: readMessage(message) }))
    .sort((a, b) => a.sent.localeCompare(b.sent));

  const identify = ({ cells }: Row) => cells.slice(0, 3).join();
  const latest = new Map(messages.flatMap((own) => own.rows.map((row) => [identify(row), own])));
  const rows = messages.flatMap((own) => own.rows.filter((row) => latest.get(identify(row)) === own));

  if (rows.length === 0) {
    const product = findProduct(segments);
    throw new TableError(
      0,
      `this MSCONS file has no load profile of electricity${product && `, but "${product}"`}`,
      UNSUPPORTED,
    );
  }
  checkGridSize(rows.length, 0);
  const header = ['metering point', 'register', 'start', 'end', 'value', 'unit', 'status'];
  const head = [['EDIFACT MSCONS'], header].map((cells) => ({ line: 0, cells }));
  return { description: 'EDIFACT', rows: [...head, ...rows] };
}
