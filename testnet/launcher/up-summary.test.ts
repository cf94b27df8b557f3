import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { describeUp } from './up-summary.ts';

it('prints the token only to a terminal, in the fragment of the dashboard link', () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'wattmesh-up-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  writeFileSync(join(dataDir, 'token'), 'abc123\n');
  const node = {
    name: 'n03',
    roles: ['miner'],
    rpc: 'http://127.0.0.1:1',
    p2p: '/ip4/127.0.0.1/tcp/2/p2p/id',
    dataDir,
  };
  const print = (isTerminal) => describeUp({ nodes: [{ name: 'n03', member: 2 }] }, [node], isTerminal);

  expect(print(true)).toContain('Dashboard: http://127.0.0.1:1/live#token=abc123');
  expect(print(false)).toContain('Dashboard: http://127.0.0.1:1/live');
  expect(print(false).join()).not.toContain('abc123');
  expect(print(false)).toContainEqual(
    expect.stringMatching(/^n03 +p-0002 +miner +http:\S+ +\/ip4\/127.0.0.1\/tcp\/2$/),
  );
});

it.each([
  [20, /^$/],
  [21, /^and 1 more/],
])('lists 20 of %i nodes, and offers the dashboard of the first full one', (length, afterTable) => {
  const nodes = Array.from({ length }, (_, i) => ({
    name: `n${i + 1}`,
    roles: i === 0 ? ['light'] : [],
    rpc: `rpc${i + 1}`,
    p2p: '',
    dataDir: '',
  }));
  const lines = describeUp({ nodes }, nodes, false);

  expect(lines[21]).toMatch(/^n20 /);
  expect(lines[22]).toMatch(afterTable);
  expect(lines).toContain('Dashboard: rpc2/live');
});
