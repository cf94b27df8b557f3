import { describe, expect, it } from 'vitest';
import { createLru } from './lru.ts';
import { createRng } from './rng.ts';

describe('lru', () => {
  it('evicts the least recently used entry, and only above its capacity', () => {
    const lru = createLru<string, number>(2);
    lru.set('a', 1);
    lru.set('b', 2);
    expect(lru.get('a')).toBe(1);
    lru.set('c', 3);
    expect([lru.get('a'), lru.get('b'), lru.get('c')]).toEqual([1, undefined, 3]);
    expect(lru.size()).toBe(2);
  });

  it('matches a list ordered by use, at every capacity and over many evictions', () => {
    const rng = createRng(11n);
    for (const max of [1, 2, 7, 100]) {
      const lru = createLru<number, number>(max);
      let used: [key: number, value: number][] = [];
      for (let i = 0; i < 20 * max + 100; i++) {
        const key = rng.below(2 * max);
        const held = used.find(([other]) => other === key);
        if (rng.below(2) === 0) {
          expect(lru.get(key)).toBe(held?.[1]);
          if (held === undefined) continue;
        } else {
          lru.set(key, i);
        }
        const value = lru.get(key)!;
        used = [...used.filter(([other]) => other !== key), [key, value] as [number, number]].slice(-max);
        expect(lru.size()).toBe(used.length);
      }
    }
  });
});
