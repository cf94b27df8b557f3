import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { expect, it } from 'vitest';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { writeDecisionFiles } from '../../node/lab/studies/decisions/files.ts';
import { scratchFile } from '../../node/platform/files/testing/scratch.ts';
import { findDecisionRecords } from './decisions.ts';

it('says that the decisions of a removed home are missing', async () => {
  const { dir } = scratchFile();
  const record = { step: 0, isWhole: true, plan: null, negotiations: [], hasOwnTariff: false };
  mkdirSync(nodeFolder(dir, 'n01'), { recursive: true });
  writeFileSync(join(nodeFolder(dir, 'n01'), 'decisions.jsonl'), `${JSON.stringify(record)}\n`);

  const manifest = { nodes: [{ name: 'n01', member: 0 }], removed: [{ name: 'n02', member: 1 }] };
  const data = { prosumers: [{ id: 'p-0000' }, { id: 'p-0001' }], trades: [] };
  const run = { data, calendar: { startMs: 0, stepMs: 3_600_000 }, steps: 1 };
  await writeDecisionFiles(dir, run, findDecisionRecords(dir, { manifest, data }));

  const rows = parse(readFileSync(join(dir, 'decisions.csv')), { columns: true });
  expect(rows).toMatchObject([{ home: 'p-0001', event: 'missing' }]);
});
