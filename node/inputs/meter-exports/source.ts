/** Where a measured series comes from, as a community file gives it. */
import * as z from 'zod';
import { DATE_ORDERS } from '../tables/timestamps.ts';
import { CHANNELS } from './series.ts';
import { PROFILE_UNITS } from './units.ts';

const path = z.string().min(1);
export const factorSchema = z.number().positive().max(100_000);
const columnsOf = (flow: string) =>
  z
    .union([z.string(), z.array(z.string()).min(1)])
    .optional()
    .describe(`Column that holds ${flow}, or several to be added`);

export const profileSourceSchema = z.strictObject({
  file: z.union([path, z.array(path).min(1)]).describe('Meter export, or several of one meter to be merged'),
  column: z.string().optional().describe('Heading of the column, or the name of a register or sensor'),
  meter: z.string().optional().describe('Meter to read from a file that holds several'),
  direction: z.enum(CHANNELS).optional().describe('Direction of the columns whose file states none'),
  importColumn: columnsOf('energy from the grid'),
  exportColumn: columnsOf('energy to the grid'),
  loadColumn: columnsOf('consumption'),
  pvColumn: columnsOf('generation'),
  receivedColumn: z.string().optional().describe('Column with the import that came from the community'),
  suppliedColumn: z.string().optional().describe('Column with the export that the community took'),
  residualColumn: z.string().optional().describe('Column with the import that is left after sharing'),
  surplusColumn: z.string().optional().describe('Column with the export that is left after sharing'),
  checkTotals: z
    .boolean()
    .optional()
    .describe('False bills a file whose totals, register or allocation do not add up; default true'),
  registerFactor: z
    .union([factorSchema, z.record(z.string(), factorSchema)])
    .optional()
    .describe('Factor of a current transformer, by meter in a file of several; default 1'),
  registerDirection: z
    .enum(['import', 'export'])
    .optional()
    .describe('What a register without a direction counts, beside values of both'),
  importSign: z
    .enum(['positive', 'negative'])
    .optional()
    .describe('Sign of energy from the grid in a column with negative values'),
  unit: z.enum(PROFILE_UNITS).optional().describe('Energy per interval, or mean power; default: detected'),
  cumulative: z
    .boolean()
    .optional()
    .describe('Whether the values are readings of a cumulative register; default: detected'),
  stamp: z
    .enum(['start', 'end'])
    .optional()
    .describe('Which end of its interval a single timestamp marks; default: detected'),
  timeZone: z.string().optional().describe("Zone of timestamps without an offset, if not the community's"),
  timeFormat: z
    .string()
    .min(1)
    .optional()
    .describe('Format of the times, such as DD.MM.YYYY HH:mm; default: detected'),
  dateOrder: z.enum(DATE_ORDERS).optional().describe('Order of day, month and year; default: detected'),
  decimalMark: z
    .enum(['point', 'comma'])
    .optional()
    .describe('Decimal mark of ambiguous numbers; default: detected'),
  sheet: z.string().optional().describe('Sheet of a workbook, or file in a zip archive'),
});

export type ProfileSource = z.infer<typeof profileSourceSchema>;

/** The choices that affect how a file is parsed, whichever column is used. */
export type ParseOptions = Pick<
  ProfileSource,
  'stamp' | 'timeZone' | 'timeFormat' | 'dateOrder' | 'decimalMark' | 'sheet'
>;
