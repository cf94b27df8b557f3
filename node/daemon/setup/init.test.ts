import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { calendarMs, deliveryStartMs } from '../../chain/market/windows.ts';
import { readGenesis } from '../store/chain/open-chain.ts';
import { initNode } from './init.ts';

it.each([
  ['pilot-15min', '2027-03-05T11:15:00Z', '2027-03-05T11:15:00Z'],
  ['demo', '2027-03-05T10:07:37Z', '2025-08-15T07:00:00Z'],
])('starts %s at %s, dated %s', async (preset, delivery, calendar) => {
  const dataDir = mkdtempSync(join(tmpdir(), 'wattmesh-init-'));
  const now = vi.spyOn(Date, 'now').mockReturnValue(Date.parse('2027-03-05T10:07:13Z'));
  onTestFinished(() => {
    now.mockRestore();
    rmSync(dataDir, { recursive: true });
  });
  await initNode({ preset, dataDir, rpcPort: 0, p2pPort: 0, p2pHost: '127.0.0.1' });
  const { genesis } = readGenesis(join(dataDir, 'genesis.json'), { development: true });
  expect(deliveryStartMs(genesis, 0)).toBe(Date.parse(delivery));
  expect(calendarMs(genesis, 0)).toBe(Date.parse(calendar));
});
