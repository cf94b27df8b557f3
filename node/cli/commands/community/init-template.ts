/** The text of a new community file. */
import type { BillingSection } from '../../../inputs/community/file/billing-schema.ts';
import { PLACEHOLDER_COMMENT } from '../../../inputs/community/file/placeholder.ts';
import type { MeterAnswers } from '../../../inputs/community/file/saved-meters.ts';
import type { FileChoice } from '../../../inputs/meter-exports/choices.ts';
import type { FoundMeter, LeftOutFile } from '../../../inputs/meter-exports/folder.ts';
import { gapsOf, periodOf, periodText, totalWh } from '../../../inputs/meter-exports/series.ts';
import { kwhText } from '../../../outputs/reports/format.ts';
import type { Terms } from './init-terms.ts';

export interface DraftMember extends Pick<FoundMeter, 'name' | 'layout' | 'flows'> {
  /** Meter numbers that no other member has. */
  readonly ids: readonly string[];
}

interface Draft extends Terms {
  readonly name: string;
  readonly timeZone: string;
  readonly currency: string;
  readonly stepMinutes: number;
  readonly members: readonly DraftMember[];
  readonly choices: readonly FileChoice[];
  readonly leftOut: readonly LeftOutFile[];
  readonly billing: BillingSection;
  readonly answers: MeterAnswers;
  /** The spreadsheet that replaces the list of members. */
  readonly sheet: string | undefined;
  /** If set, members find their downloads in this folder, and name no files. */
  readonly readings: string | undefined;
  /** The path of an export as the community file must give it. */
  pathOf(file: string): string;
}

const literal = (value: unknown): string => JSON.stringify(value);
const keysText = (options: object): string[] =>
  Object.entries(options).map(([key, value]) => `${key}: ${literal(value)}`);
const objectText = (options: object): string => `{ ${keysText(options).join(', ')} }`;
/** JSON5 also ends a comment at U+2028 and U+2029. */
const oneLine = (text: string): string => text.replace(/\s+/g, ' ');

export function flowText({ channel, series, needsKwp }: FoundMeter['flows'][number]): string {
  const gaps = gapsOf(series).length + series.interpolated.length;
  const gapsText = gaps === 0 ? '' : ` (${gaps} ${gaps === 1 ? 'gap' : 'gaps'})`;
  return `${channel} ${kwhText(totalWh(series))} kWh${needsKwp ? '/kWp' : ''}${gapsText}`;
}

function memberText({ name, ids, layout, flows }: DraftMember, { pathOf, readings }: Draft): string {
  const flowLines = flows.flatMap((flow) => {
    if (readings !== undefined)
      return flow.needsKwp ? ['pv: { kwp: 1 }, // PLACEHOLDER: set kwp to the size of the plant.'] : [];

    const { file, ...options } = flow.source;
    const files =
      typeof file === 'string'
        ? literal(pathOf(file))
        : `[\n${file.map((part) => `        ${literal(pathOf(part))},\n`).join('')}      ]`;
    const rest = keysText(options)
      .map((text) => `, ${text}`)
      .join('');
    return [
      `// ${flowText(flow)}, ${periodText(periodOf(flow.series))}`,
      ...(flow.needsKwp ? ['// PLACEHOLDER: set kwp to the size of the plant.'] : []),
      `${flow.channel}: { ${flow.needsKwp ? 'kwp: 1, ' : ''}file: ${files}${rest} },`,
    ];
  });
  if (flows.every(({ channel }) => channel === 'pv'))
    flowLines.push('load: null, // A plant without consumption.');
  const meterLines = ids.length === 0 ? [] : [`meter: ${literal(ids.length === 1 ? ids[0] : ids)},`];
  const lines = [`name: ${literal(name)}, // ${layout}`, ...meterLines, ...flowLines];
  return `    {\n${lines.map((line) => `      ${line}\n`).join('')}    },`;
}

const listText = (key: string, entries: readonly object[] = []): string[] =>
  entries.length === 0 ? [] : [`${key}: [`, ...entries.map((entry) => `  ${objectText(entry)},`), '],'];

function filesText({ choices, answers, leftOut, readings }: Draft): string {
  const lines = [
    ...leftOut.map(({ message }) => `// LEFT OUT: ${oneLine(message)}`),
    ...(choices.length === 0 ? [] : ['// How to read these files, and later downloads whose names match.']),
    ...listText('fileChoices', choices),
    ...listText('meterDirections', answers.meterDirections),
    ...listText('meterChoices', answers.meterChoices),
    ...(readings === undefined ? [] : [`readings: ${literal(readings)},`]),
  ];
  return lines.map((line) => `  ${line}\n`).join('');
}

function tariffText({ tariff: { shared, ...prices }, isPlaceholder }: Draft): string {
  const keys = [...keysText(prices), ...(shared ? [`shared: ${objectText(shared)}`] : [])];
  const question = [
    '// Which network charges and levies does a shared kWh pay? Ask the grid operator, and add them',
    '// to the tariff, with VAT, or 0 if there are none: shared: { networkPerKwh: 0.12 }',
  ];
  return [
    ...(isPlaceholder ? [`${PLACEHOLDER_COMMENT} and earn for feed-in. Every saving depends on it.`] : []),
    ...(shared ? [] : question),
    `tariff: { ${keys.join(', ')} },`,
  ].join('\n  ');
}

const locationText = ({ location }: Draft): string =>
  location ? `location: ${objectText(location)},` : '// location: { latitude: 45.07, longitude: 7.68 },';

function billingText({ billing }: Draft): string {
  const lines = Object.entries(billing).map(
    ([key, value]) => `${key}: ${typeof value === 'object' ? objectText(value) : literal(value)}`,
  );
  return lines.length === 1 ? `{ ${lines[0]} }` : `{\n${lines.map((line) => `    ${line},\n`).join('')}  }`;
}

function membersText(draft: Draft): string {
  const { members, bills, sheet } = draft;
  if (sheet !== undefined) return `  members: ${literal(sheet)},`;

  return [
    '  // One member per meter. To try a battery, add to a member: battery: { kwh: 10, kw: 5 },',
    '  members: [',
    ...members.map((member) => memberText(member, draft)),
    ...(bills.length > 0
      ? ['    // If a bill includes heating, add to its home: heating: "heat_pump" or "electric"']
      : []),
    ...bills.map(
      ({ name, home }) => `    { name: ${literal(name)}, home: { kwhPerYear: ${home.kwhPerYear} } },`,
    ),
    '  ],',
  ].join('\n');
}

export const communityText = (
  draft: Draft,
): string => `// A Wattmesh community (JSON5). Paths are relative to this file.
{
  name: ${literal(draft.name)},
  // Also applies to timestamps without a UTC offset.
  timeZone: ${literal(draft.timeZone)},
  // Used for the map, the sun and the climate; estimated from the time zone if absent.
  ${locationText(draft)}
  currency: ${literal(draft.currency)},
  // Energy is shared within steps of 15, 30 or 60 minutes.
  stepMinutes: ${draft.stepMinutes},
  ${tariffText(draft)}
  // No rewards or penalties.
  policy: "none",
  // For invoices: members keep their suppliers. Use "community" if the community buys and bills all their energy.
  billing: ${billingText(draft)},
${filesText(draft)}${membersText(draft)}
  // Options for "community plan", such as a new roof:
  // variants: [{
  //   name: "Roof", changeMembers: [{ name: ${oneLine(literal([...draft.members, ...draft.bills][0]!.name))}, pv: { addKwp: 10 } }],
  //   investment: 15000, lifetimeYears: 25, runningCostPerYear: 200,
  // }],
}
`;
