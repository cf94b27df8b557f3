/** Whoever follows the printed remedies gets the true amounts, and no answer reaches another meter. */
import { rmSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { appendEntry } from '../../../outputs/billing/books/journal.ts';
import { monthFromFiles } from '../../../outputs/billing/from-files/month.ts';
import { prepareIssue } from '../../../outputs/billing/invoices/issue.ts';
import { createRng } from '../../../platform/util/rng.ts';
import { openBooks } from './books.ts';
import {
  answerLine,
  computeTotals,
  drawMeters,
  isPlant,
  MONTHS,
  STYLES,
  writeDownloads,
} from './testing/answers.ts';
import { testLane } from './testing/test-lane.ts';

const MAX_STOPS = 6;

/** Adds a month's downloads to each member's sources, under the direction that its first heading had. */
function nameFiles(members, downloads, month) {
  for (const { path, meters } of downloads) {
    for (const meter of meters) {
      const member = members.find(({ name }) => name === meter.name);
      const isExport = isPlant(meter) && (meter.kind === 'mill' || meter.forms[0] === 'stated');
      const first = meter.kind === 'barn' ? ['import', 'export'] : [isExport ? 'export' : 'import'];

      for (const key of month === 0 ? first : ['import', 'export'].filter((own) => member[own]))
        member[key] = { file: [...(member[key]?.file ?? []), path], meter: member.meter };
    }
  }
}

function follow(file, { list, entry, rest }, line) {
  file[list] = [...(file[list] ?? []), entry];

  const [, from, to] = /rename the member's "(\w+)" to "(\w+)"/.exec(rest) ?? [];
  if (from === undefined) return;
  const member = file.members.find(({ name }) => line.startsWith(`"${name}"`));
  Object.assign(member, { [to]: member[from], [from]: undefined });
}

function readMonth(community, month) {
  const request = openBooks({ community, json: false });
  try {
    const { stop, errors, missing, totals, warnings } = monthFromFiles(request, month, {});
    return { request, totals, warnings, lines: stop?.remedy.split('\n') ?? [...errors, ...missing] };
  } catch (error) {
    if (error.remedy === undefined) throw error;
    return { lines: [`${error.message}; ${error.remedy}`] };
  }
}

async function billQuarter({ seed, style, isNamed, keepsFiles }) {
  const lane = testLane();
  const meters = drawMeters(createRng(BigInt(seed)));
  const hasIds = style === 'one file' || style === 'browser';
  const file = {
    name: 'Lane',
    timeZone: 'UTC',
    stepMinutes: 60,
    readings: isNamed ? undefined : 'd',
    tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.06 },
    billing: { model: 'community', issuer: { address: '1 Main Street' } },
    members: meters.map(({ name, id }) => ({ name, meter: hasIds ? id : undefined })),
  };
  const read = (month) => readMonth(lane.write('community.json5', JSON.stringify(file)), month);

  for (const [i, month] of MONTHS.entries()) {
    if (!keepsFiles && !isNamed) rmSync(lane.at('d'), { recursive: true, force: true });
    const downloads = writeDownloads(meters, i, style);
    for (const { path, text } of downloads) lane.write(path, text);
    if (isNamed) nameFiles(file.members, downloads, i);

    let found = read(month);
    for (let stops = 0; found.lines.length > 0; stops++) {
      const answered = found.lines.filter((line) => answerLine(line, meters, i));
      expect(answered.length > 0 && stops < MAX_STOPS, found.lines.join('\n')).toBe(true);

      for (const line of answered) follow(file, answerLine(line, meters, i), line.replace('Also, ', ''));
      found = read(month);
    }

    const { issue } = prepareIssue(found.request, found.totals);
    for (const [k, total] of computeTotals(meters, i).entries()) {
      const missedCents = Math.abs(issue.invoices[k].totalCents - 100 * total);
      expect(missedCents, `${meters[k].name} in ${month}`).toBeLessThan(3);
    }
    expect(found.warnings.filter((text) => text.includes('not read'))).toEqual([]);
    await appendEntry(found.request.books, issue);
  }
}

it('bills three months of any files, names and layouts rightly', async () => {
  const community = fc.record({
    seed: fc.noBias(fc.integer({ min: 1, max: 1_000_000 })),
    style: fc.constantFrom(...STYLES),
    isNamed: fc.boolean(),
    keepsFiles: fc.boolean(),
  });
  await fc.assert(fc.asyncProperty(community, billQuarter), { numRuns: 24, endOnFailure: true });
});
