/** Runs every scenario in full on its own testnet: `npm run test:chaos`, about an hour. */
import { existsSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '../../node/platform/util/testing/until.ts';
import { birthOf } from '../launcher/processes.ts';
import { build, launchWattmesh, wattmesh } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import type { ChaosReport } from './report.ts';
import { SCENARIOS } from './scenarios/scenarios.ts';

const LIMIT_MS = 1_800_000;
/** Overrides for scenarios whose target needs more than the default. */
const OPTIONS: Record<string, readonly string[]> = { 'kill-minority': ['--kills', '100'] };

let home: string;
beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'wattmesh-chaos-'));
  process.env.XDG_STATE_HOME = join(home, 'state');
  await build();
}, LIMIT_MS);
afterAll(() => removeNetworkFolder(home));

describe('chaos', () => {
  it.each(SCENARIOS.map(({ name }) => name))(
    '%s keeps every promise',
    async (name) => {
      const options = ['--seed', '42', '--json', ...(OPTIONS[name] ?? [])];
      const { code, out, err } = await wattmesh('testnet', 'chaos', name, ...options);
      expect({ code, err: code === 0 ? '' : err }).toEqual({ code: 0, err: '' });
      const report = JSON.parse(out) as ChaosReport;
      expect(report).toMatchObject({ scenario: name, ok: true, violations: [] });
      expect(Object.keys(report.figures.faults).length).toBeGreaterThan(0);
      process.stdout.write(`${JSON.stringify({ ...report, logLines: [] })}\n`);
    },
    LIMIT_MS,
  );

  it(
    'fails a split during which the user stops four miners',
    async () => {
      const dir = join(home, 'six-miners');
      const { child, exit } = launchWattmesh('testnet', 'chaos', 'split-5-5', '--quick', '--dir', dir);
      let seen = '';
      child.stdout!.on('data', (part) => {
        seen += part;
      });
      await expect.poll(() => seen, { timeout: LIMIT_MS }).toContain('  partition ');

      const stop = (name) => wattmesh('mine', 'stop', '--node', name, '--dir', dir);
      await Promise.all(['n04', 'n05', 'n06', 'n10'].map(stop));

      expect(await exit).toBe(7);
      expect(seen.replace(/\s+/g, ' ')).toContain('6 miners run, and 7 are needed');
    },
    LIMIT_MS,
  );

  it(
    'leaves no process behind when its launcher is killed, paused nodes included',
    async () => {
      const dir = join(home, 'launcher');
      const { child, exit } = launchWattmesh('testnet', 'chaos', 'pause-miner', '--dir', dir);
      let seen = '';
      child.stdout!.on('data', (part) => {
        seen += part;
      });
      await expect.poll(() => seen, { timeout: LIMIT_MS }).toContain('  pause ');
      const pids = readdirSync(join(dir, 'nodes')).flatMap((name) => {
        const path = join(dir, 'nodes', name, 'process.json');
        return existsSync(path) ? [(JSON.parse(readFileSync(path, 'utf8')) as { pid: number }).pid] : [];
      });
      expect(pids.filter((pid) => birthOf(pid) !== null)).toHaveLength(12);
      child.kill('SIGKILL');
      await exit;
      await until('all nodes are gone', () => pids.every((pid) => birthOf(pid) === null));
    },
    LIMIT_MS,
  );
});
