import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { COMMIT_BYTES, type CommitRecord, decodeCommit, encodeCommit } from './commit.ts';

const sample: CommitRecord = {
  sequence: 0x0102030405060708n,
  tipId: new Uint8Array(32).fill(0xab),
  tipHeight: 300,
  finalHeight: 20,
  snapshotHeight: 10,
};

const commits = fc
  .record({
    sequence: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
    tipId: fc.uint8Array({ minLength: 32, maxLength: 32 }),
    heights: fc.array(fc.integer({ min: 0, max: 0xffff_ffff }), { minLength: 4, maxLength: 4 }),
    hasBase: fc.boolean(),
    hasFinalId: fc.boolean(),
  })
  .map(({ sequence, tipId, heights, hasBase, hasFinalId }): CommitRecord => {
    const [baseHeight, snapshotHeight, finalHeight, tipHeight] = heights.sort((a, b) => a - b) as [
      number,
      number,
      number,
      number,
    ];
    const ids = hasFinalId ? { tipId, finalId: tipId.slice().reverse() } : { tipId };
    const commit = { sequence, ...ids, tipHeight, finalHeight, snapshotHeight };
    return hasBase && baseHeight > 0 ? { ...commit, baseHeight } : commit;
  });

describe('commit record', () => {
  it('has the specified bytes', () => {
    expect(Buffer.from(encodeCommit(sample)).toString('hex')).toBe(
      `0807060504030201${'ab'.repeat(32)}2c010000140000000a000000`,
    );
  });

  it('encodes the base height of a pruned chain', () => {
    const bytes = encodeCommit({ ...sample, baseHeight: 10 });
    expect(Buffer.from(bytes).toString('hex')).toBe(
      `${Buffer.from(encodeCommit(sample)).toString('hex')}0a000000`,
    );
    expect(encodeCommit({ ...sample, baseHeight: 0 })).toEqual(encodeCommit(sample));
    expect(() => encodeCommit({ ...sample, baseHeight: 11 })).toThrow('the base');
    expect(decodeCommit(Uint8Array.from([...encodeCommit(sample), 11, 0, 0, 0]))).toBeNull();
    expect(decodeCommit(Uint8Array.from([...encodeCommit(sample), 0, 0, 0, 0]))).toBeNull();
  });

  it('encodes the final block, if known', () => {
    const finalId = new Uint8Array(32).fill(7);
    for (const commit of [sample, { ...sample, baseHeight: 10 }]) {
      const bytes = encodeCommit({ ...commit, finalId });
      expect(bytes).toEqual(Uint8Array.from([...encodeCommit(commit), ...finalId]));
      expect(decodeCommit(bytes)).toEqual({ ...commit, finalId });
      expect(decodeCommit(bytes.subarray(0, -1))).toBeNull();
    }
    expect(() => encodeCommit({ ...sample, finalId: new Uint8Array(31) })).toThrow('32 bytes');
  });

  it('round-trips, including at its limits', async () => {
    await fc.assert(
      fc.property(commits, (commit) => {
        expect(decodeCommit(encodeCommit(commit))).toEqual(commit);
      }),
    );
    const top = { ...sample, sequence: 2n ** 64n - 1n, tipHeight: 2 ** 32 - 1, finalHeight: 2 ** 32 - 1 };
    for (const commit of [top, { ...top, sequence: 0n, snapshotHeight: 2 ** 32 - 1 }]) {
      expect(decodeCommit(encodeCommit(commit))).toEqual(commit);
    }
  });

  it('decodes only canonical encodings', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ minLength: COMMIT_BYTES, maxLength: COMMIT_BYTES }), (bytes) => {
        const commit = decodeCommit(bytes);
        if (commit !== null) expect(encodeCommit(commit)).toEqual(bytes);
      }),
    );
    for (const size of [0, COMMIT_BYTES - 1, COMMIT_BYTES + 1, COMMIT_BYTES + 5]) {
      expect(decodeCommit(new Uint8Array(size))).toBeNull();
    }
  });

  it('refuses heights in the wrong order on encode and decode', () => {
    for (const wrong of [
      { finalHeight: 301 },
      { snapshotHeight: 301 },
      { tipHeight: 19 },
    ] satisfies Partial<CommitRecord>[]) {
      expect(() => encodeCommit({ ...sample, ...wrong })).toThrow('at most the tip height');
    }
    for (const at of [44, 48]) {
      const bytes = encodeCommit(sample);
      bytes[at + 3] = 1;
      expect(decodeCommit(bytes)).toBeNull();
    }
    expect(decodeCommit(encodeCommit({ ...sample, finalHeight: 300, snapshotHeight: 300 }))).not.toBeNull();
  });

  it('refuses numbers and ids out of range', () => {
    for (const sequence of [-1n, 2n ** 64n])
      expect(() => encodeCommit({ ...sample, sequence })).toThrow('u64');
    for (const bad of [-1, 1.5, Number.NaN, 2 ** 32]) {
      expect(() => encodeCommit({ ...sample, tipHeight: bad })).toThrow('u32');
      expect(() => encodeCommit({ ...sample, finalHeight: bad })).toThrow('u32');
      expect(() => encodeCommit({ ...sample, snapshotHeight: bad })).toThrow('u32');
    }
    for (const size of [31, 33]) {
      expect(() => encodeCommit({ ...sample, tipId: new Uint8Array(size) })).toThrow('32 bytes');
    }
  });
});
