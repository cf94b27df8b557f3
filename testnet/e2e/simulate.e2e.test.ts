import { execFile } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { SimulationSummary } from '../../node/lab/studies/community/run.ts';
import { BLOCKCHAIN_COLUMNS } from '../../node/outputs/reports/chain/blockchain-csv.ts';
import { PROSUMER_COLUMNS } from '../../node/outputs/reports/chain/csv.ts';

const COMMAND = fileURLToPath(new URL('../../scripts/wattmesh.mjs', import.meta.url));
const LIMIT_MS = 300_000;
const FILES = [
  'blockchain_stats.csv',
  'decisions.csv',
  'kpis.csv',
  'prosumer_stats.csv',
  'savings.csv',
  'shared_energy.csv',
  'summary.json',
  'trades.csv',
];

let home: string;
beforeAll(() => {
  home = mkdtempSync(join(tmpdir(), 'wattmesh-simulate-'));
  writeFileSync(join(home, 'wrong.json'), '{\n  "community": {"prosumers": 20}\n}');
});
afterAll(() => rmSync(home, { recursive: true, force: true }));

interface CommandResult {
  code: number;
  out: string;
  err: string;
}

function wattmesh(...argv: string[]): Promise<CommandResult> {
  return new Promise((resolve) => {
    const env = { ...process.env, NO_COLOR: '1' };
    execFile(process.execPath, [COMMAND, ...argv], { env, maxBuffer: 64 * 1024 * 1024 }, (error, out, err) =>
      resolve({ code: error === null ? 0 : Number(error.code), out, err }),
    );
  });
}

const demo = (dir: string, ...more: string[]): Promise<CommandResult> =>
  wattmesh('simulate', 'run', '--preset', 'demo', '--steps', '1', '--seed', '7', '--out', dir, ...more);

describe('wattmesh simulate run', () => {
  it('accepts --strategy, except with --market-only', async () => {
    const strategy = fileURLToPath(new URL('../../docs/examples/strategy-patient.mjs', import.meta.url));
    const out = join(home, 'strategy');
    expect(await demo(out, '--strategy', strategy)).toMatchObject({ code: 0 });
    expect(await demo(out, '--strategy', strategy, '--market-only')).toMatchObject({ code: 2 });
  });

  it(
    'writes the same books twice, and says as JSON what stands in them',
    async () => {
      const [a, b] = [join(home, 'a'), join(home, 'deep', 'b')];
      const first = await demo(a, '--verbose');
      expect({ code: first.code, err: first.code === 0 ? '' : first.err }).toEqual({ code: 0, err: '' });
      const second = await demo(b, '--json');
      expect(second.code).toBe(0);
      expect(readdirSync(a).sort()).toEqual([...FILES, 'figures', 'report.html'].sort());
      for (const name of [...FILES, 'report.html']) {
        expect(readFileSync(join(b, name), 'utf8'), name).toBe(readFileSync(join(a, name), 'utf8'));
      }
      const summary = JSON.parse(second.out) as SimulationSummary;
      expect(summary).toEqual(JSON.parse(readFileSync(join(a, 'summary.json'), 'utf8')));
      expect(summary).toMatchObject({ ok: true, preset: 'demo', seed: '7', steps: 1 });
      // This step has no negotiated trade, and therefore no negotiation.json.
      expect(summary.tiers.P2P.trades).toBe(0);
      const [top] = readFileSync(join(a, 'report.html'), 'utf8').split('<div class="cards">');
      expect(top).toContain(`All ${summary.nodes.length} nodes agree on ${summary.blocks} final blocks`);
      expect(top).toMatch(/<b>Checks: (all )?\d+ passed/);
      expect(first.out).toContain(`Trace ${summary.simulation.traceHash}`);
      expect(first.out).toContain('residual 0 Wh, 0 nanoEUR');
      const header = (name: string) => readFileSync(join(a, name), 'utf8').split('\n')[0];
      expect(header('prosumer_stats.csv')).toBe(PROSUMER_COLUMNS.join(','));
      expect(header('blockchain_stats.csv')).toBe(BLOCKCHAIN_COLUMNS.join(','));
    },
    LIMIT_MS,
  );

  it(
    'studies the market alone, with every measure or the reason why not, and reports all figures',
    async () => {
      const out = join(home, 'alone');
      const argv = ['simulate', 'run', '--market-only', '--preset', 'demo', '--steps', '30', '--out', out];
      expect(await wattmesh(...argv)).toMatchObject({ code: 0 });
      const { kpis, emptyKpis } = JSON.parse(readFileSync(join(out, 'summary.json'), 'utf8'));
      for (const key of ['welfareEfficiencyShare', 'valueTappingShare', 'priceRmaeRatio', 'storedWh']) {
        expect(kpis[key], key).not.toBeNull();
      }
      expect(Object.keys(emptyKpis)).toEqual(Object.keys(kpis).filter((key) => kpis[key] === null));
      expect(await wattmesh('report', out)).toMatchObject({ code: 0 });
      const page = readFileSync(join(out, 'report.html'), 'utf8');
      expect(page.match(/<figure>/g)).toHaveLength(23);
      expect(page).toContain('Market studies do not mine');
    },
    LIMIT_MS,
  );

  it.each([
    ['no folder', ['--preset', 'demo'], 'missing: out'],
    ['a seed of letters', ['--out', 'x', '--seed', 'abc'], 'invalid seed "abc"'],
    ['no step', ['--out', 'x', '--steps', '0'], '--steps 0'],
    ['half a step', ['--out', 'x', '--steps', '1.5'], '--steps 1.5'],
    ['an unknown preset', ['--out', 'x', '--preset', 'nowhere'], 'PRESET_UNKNOWN'],
    ['an unknown key', ['--out', 'x', '--config', 'wrong.json'], 'line 2: unknown key "community.prosumers"'],
    ['a file that is not there', ['--out', 'x', '--config', 'none.json'], 'CONFIG_INVALID'],
  ])('exits with 2 for %s', async (_, argv, message) => {
    const out = join(home, 'never');
    const { code, err } = await wattmesh(
      'simulate',
      'run',
      ...argv.map((word) => (word === 'x' ? out : word.endsWith('.json') ? join(home, word) : word)),
    );
    expect({ code, err }).toEqual({ code: 2, err: expect.stringContaining(message) });
    expect(existsSync(out)).toBe(false);
  });

  it(
    'names what cannot be written',
    async () => {
      const file = join(home, 'file');
      writeFileSync(file, '');
      const refused = await demo(join(file, 'below'));
      expect(refused).toMatchObject({ code: 1, err: expect.stringContaining('OUT_FOLDER') });
      const taken = join(home, 'taken');
      mkdirSync(join(taken, 'summary.json'), { recursive: true });
      expect(await demo(taken)).toMatchObject({ code: 1, err: expect.stringContaining('OUT_FOLDER') });
    },
    LIMIT_MS,
  );
});
