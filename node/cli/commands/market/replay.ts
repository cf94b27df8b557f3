/** `wattmesh market replay`: re-executes a published run of the Prosumers project. */
import type { Argv } from 'yargs';
import type { ReplayHour } from '../../../lab/studies/replay/interface.ts';
import { replayHours } from '../../../lab/studies/replay/replay.ts';
import { parseHours } from '../../../lab/studies/replay/run-file.ts';
import { kwhText } from '../../../outputs/reports/format.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../../../platform/files/read-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { JSON_OPTION, requiredString, switchOption } from '../../options.ts';
import { printLine, printResult } from '../../output.ts';

const SHAPE = `FILE is JSON: {"hours": [HOUR, ...]}, consecutive hours starting at any hour of the day.
HOUR: "hour", "marketPriceMicroEurPerKwh", "orders" (each "member", "side" buy, sell or none, "energyWh",
"limitMicroEurPerKwh", and after the hour "p2pHoursAfter", "gridBuyHoursAfter", "bonusAfter", "penaltyAfter"),
"expectedTrades" and "gridSettlements", against which the replay is compared.`;

function readText(path: string): string {
  try {
    return readTextFile(path, MAX_BYTES.records);
  } catch (cause) {
    rethrowTooLarge(cause, 'RUN_FILE_NOT_FOUND');
    throw new WattmeshError({
      code: 'RUN_FILE_NOT_FOUND',
      message: `${path} cannot be read: ${(cause as Error).message}`,
      remedy: 'See: wattmesh market replay --help',
      cause,
    });
  }
}

function hourRow({ hour, trades, settlements }: ReplayHour): string[] {
  const total = (entries: readonly { energyWh: number }[]) =>
    kwhText(sumBy(entries, ({ energyWh }) => energyWh));
  const settled = (wanted: string) => total(settlements.filter(({ kind }) => kind === wanted));
  return [String(hour), String(trades.length), total(trades), settled('GRID_BUY'), settled('GRID_SELL')];
}

export function marketReplayCommand(y: Argv): Argv {
  return y.command(
    'replay <file>',
    'Replay a published run with pairwise matching and report differences',
    (options) =>
      options
        .positional('file', requiredString('JSON file of hourly orders and results'))
        .option('strict', switchOption('Exit with code 7 on any difference'))
        .option('json', JSON_OPTION)
        .epilogue(SHAPE)
        .example('$0 market replay hours.json', 'Compare hour by hour')
        .example('$0 market replay hours.json --strict --json', 'Print JSON for scripts'),
    (args) => {
      const parsed = parseHours(readText(args.file));
      if (parsed instanceof WattmeshError) throw parsed;
      const replay = replayHours(parsed);
      printResult(args.json, replay, () =>
        tableLines(['>HOUR', '>TRADES', '>kWh', '>BOUGHT kWh', '>SOLD kWh'], replay.hours.map(hourRow)),
      );
      const { differences } = replay;
      if (!args.json) {
        for (const { hour, what, expected, got } of differences) {
          printLine(
            `hour ${hour}, ${what}: expected ${JSON.stringify(expected)}, got ${JSON.stringify(got)}`,
          );
        }
        printLine(`${differences.length} differences`);
      }
      if (!args.strict || differences.length === 0) return;
      throw new WattmeshError({
        code: 'CHECK_FAILED',
        message: `${differences.length} differences from the published run`,
        remedy: 'See the differences above, or with --json.',
      });
    },
  );
}
