import { Level } from 'level';
import { expect, it, onTestFinished, vi } from 'vitest';
import { openLevelStore } from './level-store.ts';
import { withFolder } from './testing/folder.ts';

const { batch, compactRange } = Level.prototype;
const [FROM, TO] = [Uint8Array.of(1), Uint8Array.of(2)];
const put = (key: Uint8Array) => ({ type: 'put' as const, key, value: new Uint8Array(10_000) });

/** A store with 1 MB in tables, which takes about four slices. */
async function filledStore(dir: string) {
  const open = () => openLevelStore(dir, { log: { info() {}, warn() {} }, compactionSliceBytes: 250_000 });
  const first = await open();
  await first.write(
    Array.from({ length: 100 }, (_, i) => put(Uint8Array.of(1, 0, 0, 0, i))),
    { sync: true },
  );
  await first.close();
  onTestFinished(() => void vi.restoreAllMocks());
  return open();
}

// A write that fails while LevelDB compacts on request crashes the process.
it('writes between the slices of a compaction, and never during one', () =>
  withFolder(async (dir) => {
    const store = await filledStore(dir);
    const events: string[] = [];
    const writes: Promise<void>[] = [];
    const bounds: string[] = [];
    vi.spyOn(Level.prototype, 'batch').mockImplementation(function (...call) {
      events.push('write');
      return batch.apply(this, call);
    });
    vi.spyOn(Level.prototype, 'compactRange').mockImplementation(async function (from, to) {
      events.push('begin');
      bounds.push(...[from, to].map((key) => Buffer.from(key).toString('hex')));
      writes.push(store.write([put(Uint8Array.of(9))], { sync: true }));
      await compactRange.call(this, from, to);
      events.push('end');
    });
    expect(await store.compact!(FROM, TO)).toBeNull();
    await Promise.all(writes);
    await store.close();
    expect(`${events.join(' ')} `).toMatch(/^(begin end write ){4,5}$/);
    expect(bounds.join(' ')).toMatch(/^01( (\w+) \2)+ 02$/);
  }));

it('stops compacting after a failed write, and reports why', () =>
  withFolder(async (dir) => {
    const store = await filledStore(dir);
    vi.spyOn(Level.prototype, 'batch').mockRejectedValue(
      new Error('IO error: 000005.log: No space left on device'),
    );
    const refusals: Promise<unknown>[] = [];
    vi.spyOn(Level.prototype, 'compactRange').mockImplementation(async () => {
      refusals.push(store.write([put(Uint8Array.of(9))], { sync: true }).catch(({ code }) => code));
    });
    expect(await store.compact!(FROM, TO)).toEqual({ reason: 'no-space' });
    expect(await Promise.all(refusals)).toEqual(['STORE_NO_SPACE']);
    await store.close();
  }));

it('counts a finished slice as progress for the write that waits behind it', () =>
  withFolder(async (dir) => {
    const store = await filledStore(dir);
    const seen = [];
    vi.spyOn(Level.prototype, 'batch').mockImplementation(async () => void seen.push(store.progress()));
    vi.spyOn(Level.prototype, 'compactRange').mockImplementationOnce(async () => {
      seen.push(store.progress());
      void store.write([put(Uint8Array.of(9))], { sync: true });
    });

    await store.compact!(FROM, TO);
    await store.close();
    expect(seen).toEqual([
      { pending: 0, finished: 0 },
      { pending: 1, finished: 1 },
    ]);
  }));
