import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createParser } from '../../node/cli/parser.ts';
import { readManifest } from '../../node/inputs/community/manifest-file.ts';
import { IS_WINDOWS } from '../../node/platform/util/testing/platform.ts';
import { readYaml } from '../../testnet/deploy/compose/testing/yaml.ts';
import { composeFiles } from './files.ts';

const FILES = await composeFiles({});
const compose = readYaml(FILES.get('compose.yaml')!)[0] as {
  services: Record<string, { command?: string[] }>;
};
const nodes = Object.entries(compose.services).filter(([name]) => /^n\d+$/.test(name));

describe.skipIf(IS_WINDOWS)('the service commands (needs sh)', () => {
  const scripts = [
    ...nodes.map(([name, service]) => [name, service] as const),
    ['meters', compose.services.meters!] as const,
  ].map(([name, { command }]) => [name, command!.at(-1)!.replaceAll('$$', '$')] as const);

  it('are valid shell', () => {
    for (const [, script] of scripts) execFileSync('sh', ['-n', '-c', script]);
    expect(scripts).toHaveLength(13);
  });

  it.each([
    ['', 7],
    ['5', 5],
  ])('create the folders of one chain with WATTMESH_GENESIS_PROTOCOL=%s', async (given, protocol) => {
    const dir = mkdtempSync(join(tmpdir(), 'wattmesh-compose-'));
    const write = process.stdout.write;
    process.stdout.write = () => true;
    try {
      for (const name of ['n01', 'n12', 'meters']) {
        const script = scripts.find(([of]) => of === name)![1];
        const [folder, start] = script.split(' && ');
        const env = {
          PATH: process.env.PATH,
          WATTMESH_GENESIS_TIME: '2026-06-01T10:00:00Z',
          WATTMESH_GENESIS_PROTOCOL: given,
        };
        const words = execFileSync('sh', ['-c', `echo ${folder}`], { env, encoding: 'utf8' });
        const argv = words.trim().split(' ').slice(1);
        argv[argv.indexOf('--out') + 1] = join(dir, name);
        await (await createParser(argv)).parseAsync();
        expect(start).toMatch(
          /^exec wattmesh (start --data-dirs \/data\/node|meters simulate --testnet \/data\/net )/,
        );
      }
      const genesis = (root: string) => readFileSync(join(dir, root, 'genesis.json'), 'utf8');
      expect(genesis('n12')).toBe(genesis('n01'));
      expect(genesis('meters/nodes/n05')).toBe(genesis('n01'));
      expect(readManifest(join(dir, 'meters'))?.nodes).toHaveLength(12);
      expect(readManifest(join(dir, 'meters'))?.protocol).toBe(protocol);
    } finally {
      process.stdout.write = write;
      rmSync(dir, { recursive: true });
    }
  });
});
