import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { rememberTestnet } from '../../../../testnet/launcher/locate.ts';
import { initNode } from '../../../daemon/setup/init.ts';
import { createManifest } from '../../../inputs/community/manifest.ts';
import { writeManifest } from '../../../inputs/community/manifest-file.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { main } from '../../main.ts';
import { completions } from '../completion/command.ts';
import { unknownVariables } from './actions.ts';

let dir: string;
let out: string;
beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'wattmesh-config-'));
  await initNode({ preset: 'demo', dataDir: dir, rpcPort: 0, p2pPort: 4001, p2pHost: '127.0.0.1' });
  out = '';
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
    out += text;
    return true;
  });
  vi.spyOn(process.stderr, 'write').mockImplementation(() => true);
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  rmSync(dir, { recursive: true, force: true });
  process.exitCode = undefined;
});

async function run(...words: string[]): Promise<string> {
  out = '';
  await main([...words, '--data-dir', dir]);
  return out;
}

describe('config', () => {
  it('shows every setting with its origin', async () => {
    vi.stubEnv('WATTMESH_LOG_LEVEL', 'warn');
    const text = await run('config', 'show', '--origin', '--set', 'p2p.targetPeers=5');
    const row = (setting: string) => text.split('\n').find((line) => line.startsWith(`${setting} `));
    expect(row('p2p.port')).toMatch(/ 4001 +.*node\.json: line \d+$/);
    expect(row('log.level')).toMatch(/"warn" +environment WATTMESH_LOG_LEVEL$/);
    expect(row('p2p.targetPeers')).toMatch(/ 5 +--set p2p\.targetPeers$/);
    expect(row('metering')).toMatch(/ null /);
    expect(row('metering.port')).toBeUndefined();
    expect(row('household.pricing')).toBeDefined();
  });

  it('shows the effective settings as JSON', async () => {
    expect(JSON.parse(await run('config', 'show', '--json')).p2p.port).toBe(4001);
    const rows = JSON.parse(await run('config', 'show', '--json', '--origin'));
    expect(rows.find((row: { setting: string }) => row.setting === 'p2p.port').origin.layer).toBe('file');
  });

  it('checks, with comments and trailing commas allowed', async () => {
    const { config } = dataFolder(dir);
    writeFileSync(
      config,
      readFileSync(config, 'utf8')
        .replace('"p2p": {', '// peers\n"p2p": {')
        .replace(/\n}\s*$/, ',\n}\n'),
    );
    expect(await run('config', 'check')).toContain('is valid');
    expect(process.exitCode).toBeUndefined();
    appendFileSync(config, '}');
    await run('config', 'check');
    expect(process.exitCode).toBe(2);
  });

  it('reports unknown variables that look like settings', () => {
    const env = { WATTMESH_P2P_PROT: '1', WATTMESH_P2P_PORT: '1', WATTMESH_RPC: 'x', PATH: '/bin' };
    expect(unknownVariables(env)).toEqual(['WATTMESH_P2P_PROT']);
    expect(unknownVariables({ WATTMESH_DATA_DIR: '/data', WATTMESH_SMTP_PASSWORD: 'secret' })).toEqual([]);
    expect(unknownVariables({ WATTMESH_READ_KEY: 'secret' })).toEqual([]);
  });
});

describe('completion', () => {
  it("offers known words, or the testnet's nodes where a node is expected", () => {
    const state = mkdtempSync(join(tmpdir(), 'wattmesh-state-'));
    vi.stubEnv('XDG_STATE_HOME', state);
    const known = ['chain', 'config', '--json'];
    expect(completions('wattmesh', 'c', known)).toEqual(known);
    expect(completions('--node', '', known)).toEqual(known);
    const manifest = createManifest({ preset: 'demo', seed: '42', timeMs: 0, portBase: 20_000 });
    writeManifest(state, manifest);
    rememberTestnet(state);
    expect(completions('--node', 'n', known)).toEqual(manifest.nodes.map(({ name }) => name));
    expect(completions('kill', '', known)).toContain('n12');
    expect(completions('--node', '--', known)).toEqual(known);
    rmSync(state, { recursive: true });
  });

  it('prints a script and its completions', async () => {
    const log = vi.spyOn(console, 'log').mockImplementation(() => {});
    await main(['completion']);
    expect(log.mock.calls.join()).toContain('--get-yargs-completions');
    log.mockClear();
    await main(['--get-yargs-completions', 'wattmesh', 'config', '']);
    await expect.poll(() => log.mock.calls.join()).toMatch(/show.*check/s);
  });
});
