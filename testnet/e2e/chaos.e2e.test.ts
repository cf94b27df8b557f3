/** Two shortened chaos scenarios on paced testnets of four miners. `npm run test:chaos` runs the rest. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { EXIT } from '../../node/cli/exit-codes.ts';
import type { ChaosReport } from '../chaos/report.ts';
import { wattmesh } from '../testing/daemon.ts';
import { makeTestnetHome } from '../testing/testnet.ts';

const LIMIT_MS = 600_000;
const NETWORK = ['--paced', '--miners', '4', '--prosumers', '2'];

const { dir, remove } = makeTestnetHome();
afterAll(remove, LIMIT_MS);

/** Every check must hold. Only a timing target may be missed, because this suite asserts no speed. */
async function chaos(scenario: string, ...argv: string[]): Promise<ChaosReport> {
  const options = [...argv, ...NETWORK, '--dir', join(dir, scenario), '--quick', '--json'];
  const { code, out, err } = await wattmesh('testnet', 'chaos', scenario, ...options);
  expect(out, err).not.toBe('');

  const report = JSON.parse(out) as ChaosReport;
  expect(report.checks.filter(({ status }) => status !== 'passed' && status !== 'skipped')).toEqual([]);
  expect(report.checks).toContainEqual(expect.objectContaining({ status: 'passed' }));

  const isTooSlow = report.bars.some(({ verdict }) => verdict === 'failed');
  expect(code, err).toBe(isTooSlow ? EXIT.checkFailed : 0);
  return report;
}

describe('chaos with real processes', () => {
  it(
    'loses nothing confirmed when a minority is killed',
    async () => {
      const { figures, violations } = await chaos('kill-minority', '--kills', '3', '--seed', '1');
      expect(violations).toEqual([]);
      expect(figures).toMatchObject({
        faults: { kill: 3 },
        killsSurvived: 3,
        finalLost: 0,
        confirmedLost: 0,
      });
      expect(figures.confirmed).toBeGreaterThan(0);
    },
    LIMIT_MS,
  );

  it(
    'heals a split in halves, and every owner hears what became of its transactions',
    async () => {
      const { figures, violations } = await chaos('split-5-5', '--seed', '2');
      expect(violations).toEqual([]);
      expect(figures).toMatchObject({ faults: { partition: 1 }, finalLost: 0, unaccounted: 0 });
      expect(figures.oneTipMs).not.toBeNull();
      // Both partitions kept mining, so the blocks of one are now stale.
      expect(figures.staleRate).toBeGreaterThan(0);

      const page = readFileSync(join(dir, 'split-5-5', 'report.html'), 'utf8');
      for (const shown of [
        '<title>n06: at the tip',
        '>heal</text>',
        '<td>heal</td>',
        '<td>finality returns</td><td>passed',
      ]) {
        expect(page).toContain(shown);
      }
    },
    LIMIT_MS,
  );
});
