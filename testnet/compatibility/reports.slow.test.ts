/** Each release's finished run gets a report with its own figures, and is left as it was stored. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { renderReport } from '../../node/lab/studies/report/page.ts';
import { readReportInput } from '../../node/lab/studies/report/read.ts';
import { testnetVersions, unpackFixture } from './testing/fixture.ts';

function readRun(version) {
  const folder = mkdtempSync(join(tmpdir(), 'wattmesh-reports-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  unpackFixture(version, folder);

  const read = () => readFileSync(join(folder, 'net/summary.json'), 'utf8');
  const text = read();
  const input = readReportInput(join(folder, 'net'));
  expect(read()).toBe(text);
  return { stored: JSON.parse(text), input };
}

it.each(testnetVersions())('reports the run of %s', (version) => {
  const { stored, input } = readRun(version);
  const { html } = renderReport(input, '');

  expect(html).toContain(`The chain has ${stored.blocks} blocks`);
  expect(html).toMatch(/Members (saved|lost) -?\d/);
  expect(html).not.toMatch(/undefined|NaN|\bnull kWh/);
});

it('takes a missing figure for unknown, and a missing setting for its old default', () => {
  const { summary } = readRun('protocol-7').input;
  expect(summary).toMatchObject({ warmUpDays: 0, date: null, regulator: { rewardsDueNanoEur: null } });
  expect(summary.checks.map(({ status }) => status)).toEqual(summary.checks.map(() => 'passed'));

  expect(readRun('0.2.0').input.summary.regulator.effect.withPolicy).toMatchObject({
    peakImportWh: null,
    tradedWh: null,
  });
  expect(readRun('0.6.0').input.summary.overview).toMatchObject({ gridExportWh: null, netChargedWh: null });
});
