/** `wattmesh inspect telemetry`: shows how the gateway interprets captured MQTT messages. */

import { replayTelemetry } from '../../../daemon/roles/member/replay-telemetry.ts';
import { meterSources } from '../../../daemon/roles/metering/metering.ts';
import { captureError, parseCapture } from '../../../home/metering/capture.ts';
import { isPower, mappingOf } from '../../../home/metering/mappings.ts';
import type { MeterSource } from '../../../home/metering/meter-source.ts';
import { OUTCOME_CAUSES } from '../../../home/metering/outcome-causes.ts';
import type { MessageOutcome, StoredReading } from '../../../home/metering/reading.ts';
import { readJsonText } from '../../../inputs/config/json-text.ts';
import { MeterConfig } from '../../../inputs/config/metering-config.ts';
import { isoTime } from '../../../inputs/meter-exports/series.ts';
import { fieldLines, tableLines } from '../../../outputs/reports/terminal/table.ts';
import { MAX_BYTES, MIB, readTextFile, rethrowTooLarge } from '../../../platform/files/read-file.ts';
import type { WattmeshError } from '../../../platform/util/errors.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { printResult, printWarning } from '../../output.ts';

export interface TelemetryOptions {
  readonly payload: string;
  readonly device?: string | undefined;
  readonly timeZone?: string | undefined;
  /** Path of a JSON file. */
  readonly mapping?: string | undefined;
  readonly maxPowerW?: number | undefined;
  /** Numbers separated by commas. */
  readonly inputs?: string | undefined;
  readonly netPhases?: boolean | undefined;
}

const MAX_CAPTURE_BYTES = 32 * MIB;
/** A pause is a gap when it lasts this many times the usual period. */
const GAP_PERIODS = 1.5;
const FLAGS: Record<string, string> = {
  id: 'device',
  timeZone: 'time-zone',
  maxPowerW: 'max-power-w',
  netPhases: 'net-phases',
};
const EVENTS = {
  corrected: 'the previous value was a spike and is discarded',
  restarted: 'the counter continues from a new value; the jump is not counted',
};

function usage(message: string): WattmeshError {
  return usageError(message, 'correct the option; docs/guides/meters.md has examples');
}

function readMapping(path: string): unknown {
  try {
    return readJsonText(readTextFile(path, MAX_BYTES.settings)).value;
  } catch (cause) {
    throw usage(`--mapping ${path} cannot be read: ${(cause as Error).message}`);
  }
}

function meterOf(options: TelemetryOptions): MeterSource {
  const { payload, device, timeZone, maxPowerW, mapping, inputs, netPhases } = options;
  const isNative = payload === 'wattmesh' && mapping === undefined;
  const parsed = MeterConfig.safeParse({
    id: isNative && device !== undefined ? device : 'meter',
    payload,
    device,
    timeZone,
    maxPowerW,
    inputs: inputs?.split(',').map((input) => (/^\s*\d+\s*$/.test(input) ? Number(input) : input)),
    netPhases,
    mapping: mapping === undefined ? null : readMapping(mapping),
  });
  if (!parsed.success) {
    const { path, message } = parsed.error.issues[0]!;
    const [name = '', ...inner] = path.map(String);
    throw usage(`${[`--${FLAGS[name] ?? name}`, ...inner].join(' ')}: ${message}`);
  }
  return meterSources({ name: 'meter', member: null, roles: [] }, { meters: [parsed.data] }, null)[0]!;
}

function readCapture(path: string): string {
  try {
    return readTextFile(path, MAX_CAPTURE_BYTES);
  } catch (cause) {
    rethrowTooLarge(cause, 'TELEMETRY_FILE');
    throw captureError(`${path} cannot be read: ${(cause as Error).message}`);
  }
}

function timingOf(readings: readonly StoredReading[]) {
  const pauses = readings
    .slice(1)
    .map(({ atMs }, i) => ({ fromMs: readings[i]!.atMs, ms: atMs - readings[i]!.atMs }))
    .filter(({ ms }) => ms >= 1000);
  const medianMs = pauses.map(({ ms }) => ms).sort((a, b) => a - b)[(pauses.length - 1) >> 1];
  if (medianMs === undefined) return { periodSeconds: null, gaps: [] };
  const gaps = pauses
    .filter(({ ms }) => ms > GAP_PERIODS * medianMs)
    .map(({ fromMs, ms }) => ({ start: isoTime(fromMs), end: isoTime(fromMs + ms) }));
  return { periodSeconds: Math.round(medianMs / 1000), gaps };
}

/** Throws USAGE, TELEMETRY_FILE. */
export async function telemetryReport(path: string, options: TelemetryOptions) {
  const meter = meterOf(options);
  const timeZone = meter.timeZone ?? null;
  const captured = parseCapture(readCapture(path), timeZone);
  const log = { info() {}, warn: (_: object, message: string) => printWarning(message) };
  const { readings, receipts, problems, ...energy } = await replayTelemetry(meter, captured, log);
  const { fields, filters } = mappingOf(meter);
  const units = new Set(fields.filter((field) => !isPower(field)).map(({ unit }) => unit));
  const outcomes: Partial<Record<MessageOutcome, number>> = {};
  for (const { outcome } of receipts) outcomes[outcome] = (outcomes[outcome] ?? 0) + 1;
  return {
    payload: meter.map,
    topics: filters,
    unit: [...units].join(', ') || 'Wh',
    timeZone,
    ...energy,
    readings: readings.length,
    ...timingOf(readings),
    outcomes,
    warnings: problems,
    messages: receipts.map(({ outcome, event, importWh, exportWh }, i) => {
      const { line, atMs, topic } = captured[i]!;
      const usual = outcome === 'stored' ? null : OUTCOME_CAUSES[outcome];
      return {
        line,
        at: isoTime(atMs),
        topic,
        outcome,
        cause: event ? EVENTS[event] : usual,
        importWh,
        exportWh,
      };
    }),
  };
}

export async function inspectTelemetry(
  path: string,
  options: TelemetryOptions,
  json: boolean,
): Promise<void> {
  const report = await telemetryReport(path, options);
  const rows = report.messages.map(({ line, at, outcome, importWh, exportWh, cause }) =>
    [line, at, outcome, importWh, exportWh, cause ?? ''].map(String),
  );
  printResult(json, report, () => [
    ...tableLines(['>line', 'arrived', 'outcome', '>import Wh', '>export Wh', 'cause'], rows),
    '',
    ...fieldLines([
      ['format', report.payload],
      ['topics', report.topics.join(', ')],
      ['unit', report.unit],
      ['time zone', report.timeZone ?? 'none: arrival times replace local timestamps'],
      ['period', report.periodSeconds === null ? null : `${report.periodSeconds} s`],
      ['gaps', report.gaps.length || 'none'],
      ...report.gaps.map(({ start, end }) => ['', `${start} to ${end}`] as const),
      [
        'messages',
        Object.entries(report.outcomes)
          .map(([name, count]) => `${count} ${name}`)
          .join(', '),
      ],
      ['import', `${report.importWh} Wh`],
      ['export', `${report.exportWh} Wh`],
      ['phases', report.nettedWh === null ? null : `netted: ${report.nettedWh} Wh count in neither register`],
    ]),
  ]);
  for (const { message, remedy } of report.warnings) printWarning(`${message}; ${remedy}`);
  if (report.readings === 0 && report.warnings.length === 0) {
    const first = JSON.stringify(report.messages[0]!.topic);
    printWarning(
      `no message contained a reading; check --payload and --device (the first topic is ${first})`,
    );
  }
}
