import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { scratchFile } from '../../../../platform/files/testing/scratch.ts';

/** Values in kWh from local midnight; null leaves a gap. */
export function meterCsv(values: readonly (number | null)[], minutes = 60, date = '2024-06-10'): string {
  const stamp = (i: number) => new Date(Date.parse(date) + i * minutes * 60_000).toISOString().slice(0, 16);
  return ['time,energy_kwh', ...values.map((value, i) => `${stamp(i)},${value ?? ''}`)].join('\n');
}

/** Writes a community in California with its data files. Line 1 has the terms; each member has its own line after it. */
export function writeCommunity(
  members: readonly object[],
  files: Record<string, string> = {},
  terms: object = {},
): string {
  const { dir } = scratchFile();
  const head = JSON.stringify({
    name: 'Elm Street',
    timeZone: 'America/Los_Angeles',
    location: { latitude: 34.0923, longitude: -117.4351 },
    tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.08 },
    ...terms,
  });
  const text = `${head.slice(0, -1)}, members: [ // comment\n${members.map((member) => `${JSON.stringify(member)},\n`).join('')}]}`;
  for (const [name, content] of Object.entries({ 'community.json5': text, ...files })) {
    writeFileSync(join(dir, name), content);
  }
  return join(dir, 'community.json5');
}
