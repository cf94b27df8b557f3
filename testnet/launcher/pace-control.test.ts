import { describe, expect, it } from 'vitest';
import { chainMsAt } from '../../node/platform/time/clock.ts';
import { createPaceControl } from './pace-control.ts';
import { continuePace } from './pacer.ts';

describe('the rate', () => {
  /** The rate after many rounds with these real delays. */
  function settle({
    responseMs = 5,
    blockMs = 5,
    negotiationMs = 5,
    maxRate = 4,
    hasFaults = false,
    spacingMs,
  }) {
    const chooseRate = createPaceControl(2, spacingMs);
    const rates = Array.from({ length: 200 }, (_, round) => {
      const reports = [0, blockMs].map((ms) => ({
        tips: [{ hash: String(round), realMs: 200 * round + ms }],
        negotiationsMs: [negotiationMs],
      }));
      return chooseRate({ responseMs, reports, maxRate, hasFaults });
    });
    return rates.at(-1);
  }

  it.each([0, 0.5, 4])('reaches a limit of %d while all keep up', (maxRate) => {
    expect(settle({ maxRate })).toBe(maxRate);
  });

  it('keeps the delay of blocks near a tenth of a short spacing', () => {
    const delayMs = 50 * settle({ blockMs: 50, maxRate: 16, spacingMs: 2000 });
    expect(delayMs).toBeGreaterThan(150);
    expect(delayMs).toBeLessThan(250);
  });

  it('slows down at the first late block', () => {
    const reports = [0, 440].map((realMs) => ({ tips: [{ hash: 'first', realMs }], negotiationsMs: [] }));

    // A block may take 11 % of 2,000 ms.
    expect(createPaceControl(12, 2000)({ responseMs: 10, reports, maxRate: 8, hasFaults: false })).toBe(0.5);
  });

  it.each(['responseMs', 'blockMs', 'negotiationMs'])(
    'keeps a long %s below an agent’s patience',
    (delay) => {
      expect(2000 * settle({ [delay]: 2000 })).toBeLessThan(1500);
    },
  );

  it('is not held by a node that catches up, nor below real time by links slowed on purpose', () => {
    expect(settle({ blockMs: 30_000 })).toBe(4);
    expect(settle({ blockMs: 2000, hasFaults: true })).toBe(1);
  });

  it('never takes chain time past the system clock', () => {
    let pace = { realMs: 0, chainMs: -5000, rate: 0, untilMs: -5000 };
    for (let realMs = 0; realMs < 20_000; realMs += 200) {
      pace = continuePace(pace, 4, { realMs, systemMs: realMs });
      for (const ms of [50, 200, 1000]) expect(chainMsAt(pace, realMs + ms)).toBeLessThan(realMs + ms + 0.01);
    }
    expect(pace.rate).toBeCloseTo(1);
  });
});

describe('a clock without a limit', () => {
  /** One full node, which gives no propagation sample, and answers within 2 ms. */
  function createRounds() {
    const chooseRate = createPaceControl(1, 2000);
    return (report = {}) =>
      chooseRate({
        responseMs: 2,
        reports: [{ tips: [], negotiationsMs: [], ...report }],
        maxRate: Infinity,
        hasFaults: false,
      });
  }

  it('begins each step slowly enough for negotiations like those of the last one', () => {
    const play = createRounds();

    // A step of the demo has eight rounds, and an agent waits 1,500 ms for an answer.
    const firstRates = Array.from({ length: 20 }, () => {
      play({ negotiationsMs: [40] });
      return Array.from({ length: 7 }, () => play()).at(-1);
    });
    expect(40 * Math.max(...firstRates)).toBeLessThan(1500);
    expect(firstRates.at(-1)).toBeGreaterThan(16);
  });

  it('recovers from one slow burst at once, and races where nobody negotiates', () => {
    const play = createRounds();
    expect(play({ negotiationsMs: [700] })).toBe(1);

    const rates = Array.from({ length: 100 }, () => play());
    expect(rates[4]).toBeGreaterThan(8);
    expect(rates.at(-1)).toBe(500);
  });

  it.each([
    [10, 32],
    [400, 8],
    [3000, 8],
  ])('with a light node that gets blocks after %i ms, settles at rate %i', (delayMs, expected) => {
    const play = createRounds();
    const rates = Array.from({ length: 100 }, (_, i) =>
      play({ tips: [{ hash: `${i}`, realMs: 0 }], lightTips: [{ hash: `${i}`, realMs: delayMs }] }),
    );

    expect(rates.at(-1)).toBeCloseTo(expected);
  });

  it('slows down for a light node that falls many blocks behind at once', () => {
    const play = createRounds();

    // At rate 32, a block comes every 62.5 ms, so a lag of 3 s spans 48 blocks.
    const rates = Array.from({ length: 200 }, (_, i) => {
      const tip = (height) => ({ hash: `${height}`, realMs: 62.5 * i });
      return play({ tips: [tip(i)], lightTips: i < 48 ? [] : [tip(i - 48)] });
    });

    expect(rates.at(-1)).toBe(8);
  });

  it('speeds up again once a slow light node is down', () => {
    const play = createRounds();
    const rates = Array.from({ length: 100 }, (_, i) => {
      const lightTips = i < 20 ? [{ hash: `${i}`, realMs: 400 }] : [];
      return play({ tips: [{ hash: `${i}`, realMs: 0 }], lightTips });
    });

    expect([rates[19], rates[99]]).toEqual([8, 500]);
  });

  it.each([0.47, 22])('keeps to a miner that can hash %d times as fast as it must', (capacity) => {
    const play = createRounds();
    const total = { chainMs: 0, realMs: 0 };
    const lags = [0];

    for (let rate = 1; lags.length < 1000; rate = play({ hashLagMs: lags.at(-1) })) {
      const realMs = Math.min(200, 1600 / rate);
      lags.push(Math.max(0, lags.at(-1) + (rate - capacity) * realMs));
      total.chainMs += rate * realMs;
      total.realMs += realMs;
    }

    // A paced miner makes up for 8 s.
    expect(Math.max(...lags)).toBeLessThan(5000);
    expect(total.chainMs / total.realMs / capacity).toBeGreaterThan(0.5);
  });

  it.each([8, 80, 800])('leases at most 2,560 ms of chain time at rate %i', (rate) => {
    const standing = { realMs: 0, chainMs: 0, rate: 0, untilMs: 0 };

    expect(continuePace(standing, rate, { realMs: 0, systemMs: 1e9 }).untilMs).toBeCloseTo(2560);
  });
});
