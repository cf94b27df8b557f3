/** A testnet's folder keeps the calendar that it was created with. */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import { readManifest } from '../../node/inputs/community/manifest-file.ts';
import * as holidays from '../../node/inputs/tariffs/public-holidays.ts';
import { loadRunFiles } from '../../node/library/run-files.ts';
import * as zoneNames from '../../node/platform/time/zone-names.ts';
import { writeMachineFolder } from './machine-folder.ts';

const CHRISTMAS_EVE = Date.UTC(2026, 11, 24) / 86_400_000;

const describeLane = (timeZone, more = {}) => ({
  name: 'Lane',
  timeZone,
  location: { latitude: 47.5, longitude: 19 },
  period: { from: '2026-06-01', to: '2026-06-01' },
  tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.08, ...more },
  members: [{ name: 'A' }, { name: 'B' }],
});

async function writeFolder(dataDir, community) {
  const description = await loadRunFiles({ community, miners: 2 }, () => {}, 'testnet');
  const placement = {
    hosts: 'n{nn}.lan',
    p2pPort: 4001,
    rpcPort: 8645,
    rpcHost: '127.0.0.1',
    insecureRpc: false,
    allowedHosts: [],
    broker: null,
  };
  return writeMachineFolder({
    ...description,
    ...placement,
    timeMs: 1_780_000_000_000,
    node: 'n01',
    dataDir,
  });
}

it('keeps its holidays when the library corrects them', async () => {
  using dir = mkdtempDisposableSync(join(tmpdir(), 'wattmesh-calendar-'));
  const lane = describeLane('Europe/Budapest', { holidays: ['HU'] });
  using listed = vi.spyOn(holidays, 'publicHolidays');
  const list = (...days) => listed.mockImplementation(({ places }) => new Set(places.length > 0 ? days : []));

  list(CHRISTMAS_EVE + 1);
  await writeFolder(dir.path, lane);
  list(CHRISTMAS_EVE, CHRISTMAS_EVE + 1);

  expect(await writeFolder(dir.path, lane)).toMatchObject({ isNew: false });
  expect(buildGenesis(readManifest(dir.path)).policy.tariff.local.calendar.holidays).toEqual([
    CHRISTMAS_EVE + 1,
  ]);
});

it('keeps a time zone that a new testnet may not have', async () => {
  using dir = mkdtempDisposableSync(join(tmpdir(), 'wattmesh-calendar-'));
  await expect(writeFolder(dir.path, describeLane('BST'))).rejects.toMatchObject({
    code: 'USAGE',
    remedy: expect.stringContaining('Europe/London or Asia/Dhaka'),
  });

  const check = vi.spyOn(zoneNames, 'requireIanaZonesIn').mockReturnValue();
  await writeFolder(dir.path, describeLane('BST'));
  check.mockRestore();

  expect(await writeFolder(dir.path, describeLane('BST'))).toMatchObject({ isNew: false });
  const { offsets } = buildGenesis(readManifest(dir.path)).policy.tariff.local.calendar;
  expect(offsets.map(({ offsetMinutes }) => offsetMinutes)).toEqual([360]);
});
