import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { isPacedByLauncher } from '../../platform/time/launcher-link.ts';
import { main } from './daemon.ts';
import { startWatchedNode } from './watched-node.ts';

vi.mock('./watched-node.ts', () => ({ startWatchedNode: vi.fn(async () => ({})) }));
vi.mock('./single-process.ts', () => ({}));
vi.mock('./terminal.ts');
vi.mock('../../platform/time/launcher-link.ts');

const { argv } = process;
let dir: string;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'wattmesh-paced-'));
  mkdirSync(join(dir, 'nodes', 'n03'), { recursive: true });
  writeFileSync(join(dir, 'manifest.json'), '{}');
});

afterEach(() => {
  process.argv = argv;
  vi.restoreAllMocks();
  vi.resetAllMocks();
  rmSync(dir, { recursive: true });
});

/** Returns what the daemon printed. */
async function startDaemon() {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  vi.spyOn(process, 'on').mockReturnValue(process);
  vi.spyOn(process, 'exit').mockImplementation(() => {});

  process.argv = ['node', 'node.mjs', 'start', '--data-dir', `${join(dir, 'nodes', 'n03')}/`];
  await main();
  return write.mock.calls.join('');
}

it("refuses to start a paced testnet's node in real time", async () => {
  writeFileSync(join(dir, 'paced.json'), '{"singleProcess":false}');

  const printed = await startDaemon();
  expect(printed).toMatch(/^error: n03 belongs to a paced testnet/);
  expect(printed).toContain(`wattmesh testnet up --dir ${dir}\n`);
  expect(process.exit).toHaveBeenCalledWith(1);
  expect(startWatchedNode).not.toHaveBeenCalled();
});

it('starts it for its supervisor', async () => {
  writeFileSync(join(dir, 'paced.json'), '{"singleProcess":false}');
  vi.mocked(isPacedByLauncher).mockReturnValue(true);

  expect(await startDaemon()).toBe('');
  expect(startWatchedNode).toHaveBeenCalledOnce();
});

it("refuses a saved testnet's node, even for a supervisor", async () => {
  writeFileSync(join(dir, 'paced.json'), '{"singleProcess":false,"saved":true}');
  vi.mocked(isPacedByLauncher).mockReturnValue(true);

  expect(await startDaemon()).toContain(`wattmesh testnet up --from ${dir}\n`);
  expect(startWatchedNode).not.toHaveBeenCalled();
});

it('starts the node of a testnet in real time', async () => {
  expect(await startDaemon()).toBe('');
  expect(startWatchedNode).toHaveBeenCalledOnce();
});
