import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { profileSourceSchema } from '../../meter-exports/source.ts';
import { buildGenesis } from '../genesis.ts';
import { createManifest } from '../manifest.ts';
import { loadCommunity } from './load.ts';
import { MemberSection } from './member-schema.ts';
import type { CommunityPlan } from './plan.ts';
import { CommunityFile } from './schema.ts';
import {
  PRIVATE_FILE_FIELDS,
  PRIVATE_MEMBER_FIELDS,
  SECRET_MARKS,
  writeMarkedCommunity,
} from './testing/marked.ts';
import { copyForPublic, copyForTestnet, TESTNET_FIELDS } from './testnet-copy.ts';

it.each([
  ['file', CommunityFile.shape, PRIVATE_FILE_FIELDS],
  ['member', MemberSection.shape, PRIVATE_MEMBER_FIELDS],
  ['pv', MemberSection.shape.pv.unwrap().shape, profileSourceSchema.shape],
] as const)('every %s field is either allowed or private', (section, shape, marked) => {
  const undecided = Object.keys(shape).filter(
    (field) => TESTNET_FIELDS[section].includes(field) === field in marked,
  );
  expect(undecided, 'add each to TESTNET_FIELDS or to testing/marked.ts').toEqual([]);
});

it('the copies hold no private field, and give the genesis of the whole file', () => {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-copy-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const { plan } = loadCommunity(writeMarkedCommunity(dir));
  const build = (community: CommunityPlan) =>
    buildGenesis(createManifest({ preset: 'demo', community, seed: '1', timeMs: 0, portBase: 1 }));

  expect(JSON.stringify(plan)).toMatch(SECRET_MARKS);
  for (const copy of [copyForTestnet(plan), copyForPublic(plan)]) {
    expect(JSON.stringify(copy)).not.toMatch(SECRET_MARKS);
    expect(build(copy)).toEqual(build(plan));
    expect(JSON.stringify(copyForTestnet(copy))).toBe(JSON.stringify(copy));
  }
});
