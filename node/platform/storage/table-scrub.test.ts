import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openLevelStore } from './level-store.ts';

it('finds a corrupt table that the start skipped, and recovers at the next start', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-scrub-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  let warn = (_: string) => {};
  const log = { info() {}, warn: (_: object, message: string) => warn(message) };
  const open = () => openLevelStore(dir, { log, scrub: { startBytes: 0, pauseMs: 0 } });
  const value = new Uint8Array(5000).fill(7);
  const first = await open();
  await first.write(
    [1, 2, 3].map((n) => ({ type: 'put', key: Uint8Array.of(n), value })),
    { sync: true },
  );
  await first.close();
  // Opening turns the log into a table.
  await (await open()).close();
  const table = join(dir, 'data', readdirSync(join(dir, 'data')).find((name) => name.endsWith('.ldb'))!);
  writeFileSync(table, readFileSync(table).fill(0, 100, 101));

  const warned = new Promise((resolve) => {
    warn = resolve;
  });
  const running = await open();
  expect(running.losses).toEqual([]);
  // A compaction must not rewrite the table, neither before the scrub has reached it nor after.
  await running.write([{ type: 'del', key: Uint8Array.of(2) }], { sync: true });
  expect(await running.compact!(Uint8Array.of(0), Uint8Array.of(9))).toEqual({ reason: 'damaged' });
  expect(await warned).toContain('a table is corrupt');
  expect(running.hasCorruptTable()).toBe(true);
  await running.close();

  const recovered = await open();
  expect(recovered.losses).toHaveLength(1);
  expect(recovered.hasCorruptTable()).toBe(false);
  expect(await recovered.get(Uint8Array.of(1))).toBeNull();
  expect(await recovered.get(Uint8Array.of(3))).toEqual(value);
  await recovered.close();
});
