/** The text of a new community file. */
import type { FileChoice } from '../../../meter-exports/choices.ts';
import type { FoundMeter, LeftOutFile } from '../../../meter-exports/folder.ts';
import { gapsOf, periodOf, periodText, totalWh } from '../../../meter-exports/series.ts';
import { kwhText } from '../../../reports/format.ts';

export interface DraftMember extends Pick<FoundMeter, 'name' | 'layout' | 'flows'> {
  /** Meter numbers that no other member has. */
  readonly ids: readonly string[];
}

interface Draft {
  readonly name: string;
  readonly timeZone: string;
  readonly currency: string;
  readonly stepMinutes: number;
  readonly members: readonly DraftMember[];
  readonly choices: readonly FileChoice[];
  readonly leftOut: readonly LeftOutFile[];
  /** The path of an export as the community file must give it. */
  pathOf(file: string): string;
}

const literal = (value: unknown): string => JSON.stringify(value);
const keysText = (options: object): string[] =>
  Object.entries(options).map(([key, value]) => `${key}: ${literal(value)}`);
/** JSON5 also ends a comment at U+2028 and U+2029. */
const oneLine = (text: string): string => text.replace(/\s+/g, ' ');

export function flowText({ channel, series, needsKwp }: FoundMeter['flows'][number]): string {
  const gaps = gapsOf(series).length + series.interpolated.length;
  const gapsText = gaps === 0 ? '' : ` (${gaps} ${gaps === 1 ? 'gap' : 'gaps'})`;
  return `${channel} ${kwhText(totalWh(series))} kWh${needsKwp ? '/kWp' : ''}${gapsText}`;
}

function memberText({ name, ids, layout, flows }: DraftMember, pathOf: Draft['pathOf']): string {
  const flowLines = flows.flatMap((flow) => {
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

function filesText({ choices, leftOut }: Draft): string {
  const lines = [
    ...leftOut.map(({ message }) => `// LEFT OUT: ${oneLine(message)}`),
    ...(choices.length === 0
      ? []
      : [
          '// How to read these files, and later downloads whose names match.',
          'fileChoices: [',
          ...choices.map((choice) => `  { ${keysText(choice).join(', ')} },`),
          '],',
        ]),
  ];
  return lines.map((line) => `  ${line}\n`).join('');
}

export const communityText = (
  draft: Draft,
): string => `// A Wattmesh community (JSON5). Paths are relative to this file.
{
  name: ${literal(draft.name)},
  // Also applies to timestamps without a UTC offset.
  timeZone: ${literal(draft.timeZone)},
  // Used for the map and the position of the sun; estimated from the time zone if absent.
  // location: { latitude: 45.07, longitude: 7.68 },
  currency: ${literal(draft.currency)},
  // Energy is shared within steps of 15, 30 or 60 minutes.
  stepMinutes: ${draft.stepMinutes},
  // PLACEHOLDER: enter what members pay their supplier and earn for feed-in. Every saving depends on it.
  tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.08 },
  // No rewards or penalties.
  policy: "none",
  // For invoices: members keep their suppliers. Use "community" if the community buys and bills all their energy.
  billing: { model: "own-suppliers" },
${filesText(draft)}  // One member per meter. To try a battery, add to a member: battery: { kwh: 10, kw: 5 },
  members: [
${draft.members.map((member) => memberText(member, draft.pathOf)).join('\n')}
  ],
}
`;
