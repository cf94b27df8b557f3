/** Turns a Swiss SDAT-CH message of validated metered data (E66) into a table. */

import { MINUTE_MS } from '../../../platform/util/time.ts';
import { checkGridSize, type Grid, type Row, TableError } from '../../tables/table.ts';
import { isoTime } from '../series.ts';
import { all, parseXml, text } from './xml.ts';

const DOWNLOAD = 'ask the grid operator for the E66 message again';
/** Other products are reactive energy, or shares of the total. */
const ACTIVE_PRODUCTS = ['8716867000030', '8716867000016', ''];
const POINTS = { ConsumptionMeteringPoint: 'import', ProductionMeteringPoint: 'export' };
const UNITS = new Map(Object.entries({ KWH: 'kWh', MWH: 'MWh', KWT: 'kW', MAW: 'MW' }));
const UNIT_MINUTES = new Map(Object.entries({ MIN: 1, HUR: 60 }));
/** Temporary and substitute values. */
const ESTIMATED_CONDITIONS = ['21', '56'];

function blockRows(block: unknown): Row[] {
  const [point, direction] = Object.entries(POINTS).find(([name]) => all(block, name).length > 0) ?? [];
  const product =
    text(block, 'Product', 'ID') ||
    text(block, 'Product', 'ID', 'ebIXCode') ||
    text(block, 'Product', 'ID', 'VSENationalCode');
  if (point === undefined || !ACTIVE_PRODUCTS.includes(product)) return [];
  const [startMs, endMs] = ['StartDateTime', 'EndDateTime'].map((name) => {
    const time = text(block, 'Interval', name);
    return /^\d{4}-.*(?:Z|[+-]\d\d:\d\d)$/.test(time) ? Date.parse(time) : Number.NaN;
  }) as [number, number];
  const minutes = UNIT_MINUTES.get(text(block, 'Resolution', 'Unit')) ?? Number.NaN;
  const stepMs = Number(text(block, 'Resolution', 'Resolution')) * minutes * MINUTE_MS;
  const meter = text(block, point, 'VSENationalID');
  const unitCode = text(block, 'Product', 'MeasureUnit');
  const unit = UNITS.get(unitCode) ?? (unitCode || '?');
  return all(block, 'Observation').map((observation) => {
    const sequence = text(observation, 'Position', 'Sequence');
    const fromMs = startMs + (Number(sequence) - 1) * stepMs;
    if (!/^[1-9]\d*$/.test(sequence) || !(stepMs >= MINUTE_MS && fromMs + stepMs <= endMs)) {
      const problem = `observation "${sequence}" of "${meter}" does not fit the message's interval and resolution`;
      throw new TableError(0, problem, DOWNLOAD);
    }
    const quality = ESTIMATED_CONDITIONS.includes(text(observation, 'Condition')) ? 'estimated' : '';
    const volume = text(observation, 'Volume');
    const value = /^-?\d+(?:\.\d+)?$/.test(volume) ? Number(volume) : volume;
    const times = [fromMs, fromMs + stepMs].map(isoTime);
    return { line: 0, cells: [meter, direction!, ...times, value, unit, quality] };
  });
}

/** Throws TableError. */
export function sdatGrid(xml: string): Grid {
  const blocks = Object.values(parseXml(xml, DOWNLOAD)).flatMap((message) => all(message, 'MeteringData'));
  const rows = blocks.flatMap(blockRows);
  if (rows.length === 0)
    throw new TableError(
      0,
      'the message has no active energy of a consumption or production metering point',
      DOWNLOAD,
    );
  checkGridSize(rows.length, 0);
  const header = ['metering point', 'register', 'start', 'end', 'value', 'unit', 'status'];
  return { description: 'XML', rows: [{ line: 0, cells: header }, ...rows] };
}
