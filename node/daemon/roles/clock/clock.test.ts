import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { gatewayOf, openStore, T0, withFolder } from '../../../home/metering/testing/helpers.ts';
import { createMeterClock, gatewayClock } from './meter-clock.ts';
import { estimateClockOffset } from './offset.ts';
import { startPeerClock } from './peer-clock.ts';

const MINUTE = 60_000;

describe('the vote', () => {
  it.each([
    [[10_000], 'ok', 10_000],
    [[10_001], 'disputed', 10_001],
    [[3, 9e12], 'ok', 3],
    [[240_000, 240_100], 'wrong', 240_000],
    [[-240_000, -240_100, 9e12], 'disputed', -240_000],
    [[-240_000, -240_100, -240_200, 9e12], 'wrong', -240_000],
    [[0, 240_000, 240_000], 'disputed', 240_000],
    [[0, 240_000, 240_000, 240_000], 'wrong', 240_000],
    [[240_000, -240_000], 'disputed', -240_000],
  ])('on offsets %j is %s', (offsetsMs, state, offsetMs) => {
    expect(estimateClockOffset(offsetsMs)).toMatchObject({ state, offsetMs, peers: offsetsMs.length });
  });
});

/** A node whose clock is `errorMs` ahead of the true time, with peers whose clocks are ahead by their own errors. */
function world(errorMs: number) {
  const time = { trueMs: T0, errorMs, roundTripMs: 0 };
  const responses = new Map<string, () => Uint8Array>();
  const request = vi.fn(async (peerId: string) => {
    time.trueMs += time.roundTripMs / 2;
    const response = responses.get(peerId)!();
    time.trueMs += time.roundTripMs / 2;
    return response;
  });
  const start = (systemMs: () => number) => {
    const clock = startPeerClock({
      systemMs,
      monotonicMs: () => time.trueMs - T0,
      request,
      log: { debug() {} },
    });
    onTestFinished(clock.stop);
    return clock;
  };
  const clock = start(() => time.trueMs + time.errorMs);
  async function connect(peer: number | Uint8Array) {
    const peerId = `peer${responses.size}`;
    responses.set(peerId, typeof peer === 'number' ? start(() => time.trueMs + peer).respond : () => peer);
    clock.onPeerIntroduced(peerId, ['time']);
    await new Promise(setImmediate);
    return peerId;
  }
  return { time, clock, connect, request };
}

describe('the measurement', () => {
  beforeEach(() => void vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] }));
  afterEach(() => void vi.useRealTimers());

  it('allows for the round trip, and ignores a slow or malformed response', async () => {
    const { time, clock, connect } = world(4 * MINUTE);
    await connect(new Uint8Array(3));
    await connect(new Uint8Array(8).fill(255));
    time.roundTripMs = 4002;
    await connect(0);
    expect(clock.offset()).toBeNull();
    time.roundTripMs = 4000;
    await connect(0);
    expect(clock.offset()).toEqual({ state: 'disputed', offsetMs: 4 * MINUTE, peers: 1, agreeing: 1 });
  });

  it('does not ask a peer without the protocol', () => {
    const { clock, request } = world(0);
    clock.onPeerIntroduced('released', ['status', 'headers']);
    vi.advanceTimersByTime(MINUTE);
    expect(request).not.toHaveBeenCalled();
    expect(clock.offset()).toBeNull();
  });

  it.each([
    [0, 5],
    [4 * MINUTE, 9],
  ])('with one of nine peers %i ms off, asks %i', async (errorMs, asked) => {
    const { connect, request } = world(0);
    await connect(errorMs);
    for (let i = 0; i < 8; i++) await connect(0);

    await vi.advanceTimersByTimeAsync(2000);
    expect(request).toHaveBeenCalledTimes(asked);
  });

  it('measures again as soon as the clock is set', async () => {
    const { time, clock, connect } = world(-4 * MINUTE);
    await connect(0);
    await connect(0);
    expect(clock.offset()).toMatchObject({ state: 'wrong', offsetMs: -4 * MINUTE });
    time.errorMs = 0;
    expect(clock.offset()).toBeNull();
    await vi.advanceTimersByTimeAsync(2000);
    expect(clock.offset()).toMatchObject({ state: 'ok', offsetMs: 0, peers: 2 });
  });

  it('forgets a dispute with a peer that has left', async () => {
    const { time, clock, connect } = world(0);
    clock.onPeerDown(await connect(4 * MINUTE));
    expect(clock.offset()?.state).toBe('disputed');
    time.trueMs += 16 * MINUTE;
    expect(clock.offset()).toBeNull();
  });

  it.each([
    [0, undefined],
    [4 * MINUTE, 'wrong'],
  ])('after an hour without peers, reports an error of %i ms as %s', async (errorMs, state) => {
    const { time, clock, connect } = world(errorMs);
    for (const peerId of [await connect(0), await connect(0)]) clock.onPeerDown(peerId);
    time.trueMs += 60 * MINUTE;
    expect(clock.offset()?.state).toBe(state);
  });
});

describe('a reading', () => {
  interface Case {
    node: number;
    peers: number[];
    meter: number;
    /** The meter was on time before this start. */
    isKnown?: boolean;
    calendar?: number;
  }

  /** Errors of the clocks, in minutes. Returns how far from its true time each of six readings is placed. */
  async function misplacement({ node, peers, meter, isKnown = false, calendar = 0 }: Case) {
    const errors = new Set<number>();
    await withFolder(async (dir) => {
      const { time, clock: peerClock, connect } = world(node * MINUTE);
      for (const peer of peers) await connect(peer * MINUTE);
      const store = await openStore(dir);
      const send = (gateway: ReturnType<typeof gatewayOf>, sequence: number, atMs: number) => {
        const figures = {
          meterId: 'm1',
          sequence,
          timestamp: new Date(atMs).toISOString(),
          importWh: sequence,
          exportWh: 0,
        };
        return gateway.receive({ topic: 'energy/meters/m1', payload: Buffer.from(JSON.stringify(figures)) });
      };
      const bootMs = T0 - 600 * MINUTE;
      if (isKnown) await send(gatewayOf(store, { nowMs: () => bootMs + 200 }), 0, bootMs);
      const clock = createMeterClock(peerClock);
      const nowMs = () => clock.nowMs() + calendar * MINUTE;
      const gateway = gatewayOf(store, { nowMs, ...gatewayClock({ clock, nowMs }, store, ['m1']) });
      for (let sequence = 1; sequence <= 6; sequence++) {
        time.trueMs += MINUTE;
        await send(gateway, sequence, time.trueMs + (calendar + meter) * MINUTE);
        errors.add((store.head('m1')!.atMs - time.trueMs) / MINUTE - calendar);
      }
      await store.close();
    });
    return [...errors];
  }

  it.each<[string, Case]>([
    ['a slow node', { node: -4, peers: [0, 0], meter: 0 }],
    ['a fast node', { node: 4, peers: [0, 0], meter: 0 }],
    ['a slow node with one peer', { node: -4, peers: [0], meter: 0 }],
    ['a fast node with one peer', { node: 4, peers: [0], meter: 0 }],
    ['a wrong node with a right and a lying peer', { node: 4, peers: [0, 90], meter: 0 }],
    ['a right node whose only peer is wrong', { node: 0, peers: [4], meter: 0 }],
    ["a meter that shares the node's wrong clock", { node: 4, peers: [0, 0], meter: 4 }],
    ['a fast meter and a peer that agrees with it', { node: 0, peers: [0, 4], meter: 4 }],
    ['a node that boots three hours behind, offline', { node: -180, peers: [], meter: 0, isKnown: true }],
    ['an unknown meter an hour ahead, offline', { node: 0, peers: [], meter: 60 }],
    ['a known meter that jumps an hour', { node: 0, peers: [0], meter: 60, isKnown: true }],
    ['a rehearsal of tomorrow, offline', { node: 0, peers: [], meter: 0, isKnown: true, calendar: 1440 }],
  ])('keeps its true time with %s', async (_name, given) => {
    expect(await misplacement(given)).toEqual([0]);
  });
});
