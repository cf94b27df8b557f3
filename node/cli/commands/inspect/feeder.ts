/** `wattmesh inspect feeder`: shows how a pandapower file, or the feeder of a community file, is read. */
import { loadFeeder } from '../../../inputs/community/file/feeder.ts';
import { readCommunityFile } from '../../../inputs/community/file/read.ts';
import type { Feeder } from '../../../inputs/feeder/network.ts';
import { parsePandapower, readFeederText } from '../../../inputs/feeder/pandapower.ts';
import { feederFileError } from '../../../inputs/feeder/pandapower-tables.ts';
import { listViolations, roundFigure } from '../../../lab/studies/feeder/limits.ts';
import { createPowerFlow, type FlowFigures } from '../../../lab/studies/feeder/power-flow.ts';
import { fieldLines } from '../../../outputs/reports/terminal/table.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { shareText } from '../../../platform/util/text.ts';
import { printResult } from '../../output.ts';

type Field = [name: string, value: string];

/** Keys that every community file has, and no pandapower file. Inside a pandapower table, quotes are escaped. */
const COMMUNITY_KEY = /(?:^|[\s{,])["']?(?:timeZone|members|feeder)["']?\s*:/;

const kilo = (value: number): string => (value / 1000).toFixed(3);

function summarise({ buses, branches, source, sourceVoltagePu }: Feeder) {
  const lines = branches.filter(({ kind }) => kind === 'line');

  return {
    buses: buses.length,
    volts: [...new Set(buses.map(({ volts }) => Math.round(volts)))],
    sourceBus: buses[source]!.name,
    sourceVoltagePu: roundFigure(sourceVoltagePu),
    lines: lines.length,
    lineMetres: Math.round(sumBy(lines, ({ metres }) => metres)),
    transformers: branches.filter(({ kind }) => kind === 'transformer').length,
  };
}

function listFields(summary: ReturnType<typeof summarise>): Field[] {
  return [
    ['buses', `${summary.buses}, at ${summary.volts.join(' and ')} V`],
    ['source', `${summary.sourceVoltagePu} pu, at bus "${summary.sourceBus}"`],
    ['lines', `${summary.lines}, ${summary.lineMetres} m in all`],
    ['transformers', String(summary.transformers)],
  ];
}

function listFlowFields(flow: FlowFigures | null): Field[] {
  if (flow === null) return [['power flow', 'no solution: the feeder cannot carry these loads']];

  const loadings = {
    'line loading': flow.highestLineLoading,
    'transformer loading': flow.transformerLoading,
  };
  return [
    ['load losses', `${kilo(flow.lossW)} kW`],
    ...(flow.ironLossW ? [['iron losses', `${kilo(flow.ironLossW)} kW`] as Field] : []),
    ['voltage', `${flow.lowestVoltagePu.toFixed(4)} to ${flow.highestVoltagePu.toFixed(4)} pu`],
    ...Object.entries(loadings).flatMap(([name, value]): Field[] =>
      value === null ? [] : [[name, `up to ${shareText(value)}`]],
    ),
  ];
}

function inspectPandapower(text: string, path: string, json: boolean): void {
  const { feeder, loads, others, notes: networkNotes, loadNotes } = parsePandapower(text, path);
  const drawn = [...loads, ...others];
  const flow = createPowerFlow(
    feeder,
    drawn.map(({ bus }) => bus),
  );
  const figures = flow.solve(
    drawn.map(({ watts }) => watts),
    drawn.map(({ vars }) => vars),
  );
  const violations =
    figures === null ? [] : listViolations(feeder, flow).sort((a, b) => b.severity - a.severity);

  const summary = summarise(feeder);
  const [loadW, otherW] = [loads, others].map((list) => sumBy(list, ({ watts }) => watts)) as [
    number,
    number,
  ];
  const notes = [...networkNotes, ...loadNotes, 'balanced phases understate the extremes'];
  const keys = [
    'lossW',
    'ironLossW',
    'lowestVoltagePu',
    'highestVoltagePu',
    'highestLineLoading',
    'transformerLoading',
  ] as const;
  const result = Object.fromEntries(keys.map((key) => [key, roundFigure(figures?.[key] ?? null)]));

  const own = { loads: loads.length, loadW: Math.round(loadW), isSolved: figures !== null };
  printResult(json, { format: 'pandapower', ...summary, ...own, ...result, notes }, () =>
    fieldLines([
      ['format', 'pandapower'],
      ...listFields(summary),
      ['loads', `${loads.length}, drawing ${kilo(loadW)} kW`],
      ...(others.length > 0
        ? [['generators, storage', `${others.length}, feeding in ${kilo(-otherW)} kW`] as Field]
        : []),
      ...listFlowFields(figures),
      ...violations
        .slice(0, 1)
        .map(({ element }): Field => ['beyond a limit', `${violations.length}, worst: ${element}`]),
      ...notes.map((note): Field => ['note', note]),
    ]),
  );
}

function inspectCommunity(path: string, json: boolean): void {
  const source = readCommunityFile(path);
  const loaded = loadFeeder(source);
  if (loaded === undefined) {
    throw feederFileError(path, 'this community file has no feeder', 'add one as in docs/guides/planning.md');
  }

  const { feeder, memberBuses, notes } = loaded;
  const metres = new Map([[feeder.source, 0]]);
  for (const { bus, parent, branch } of feeder.tree) metres.set(bus, metres.get(parent)! + branch.metres);
  const members = memberBuses.map((bus, i) => ({
    name: source.file.members[i]!.name,
    bus: feeder.buses[bus]!.name,
    metres: Math.round(metres.get(bus)!),
  }));

  const summary = summarise(feeder);
  printResult(json, { format: 'community', ...summary, members, notes }, () =>
    fieldLines([
      ['format', 'community file'],
      ...listFields(summary),
      ...members.map(
        ({ name, bus, metres }): Field => ['member', `${name}: bus "${bus}", ${metres} m from the source`],
      ),
      ...notes.map((note): Field => ['note', note]),
    ]),
  );
}

/** Throws FEEDER_FILE, CONFIG_INVALID. */
export function inspectFeeder(path: string, json: boolean): void {
  const text = readFeederText(path);
  if (COMMUNITY_KEY.test(text) && !text.includes('"DataFrame"')) inspectCommunity(path, json);
  else inspectPandapower(text, path, json);
}
