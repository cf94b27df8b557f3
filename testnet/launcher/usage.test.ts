import { describe, expect, it } from 'vitest';
import { type Counters, type RoleGroup, usageBetween, usageLines } from './usage.ts';

const FULL: RoleGroup = { role: 'full', count: 2, names: ['n01', 'n02'], pids: [11, 12] };
const LIGHT: RoleGroup = { role: 'light', count: 2, names: ['n03', 'n04'], pids: [13] };
const HOMES: RoleGroup = { role: 'homes', count: 4, names: [], pids: [14] };

/** CPU seconds by pid and received bytes by node; sent bytes are half of those received, and connections a tenth. */
function counters(atMs: number, cpu: Record<number, number>, received: Record<string, number>): Counters {
  return {
    atMs,
    processes: new Map(
      Object.entries(cpu).map(([pid, cpuSeconds]) => [Number(pid), { cpuSeconds, memoryMb: 100 }]),
    ),
    traffic: new Map(
      Object.entries(received).map(([name, bytes]) => [
        name,
        { receivedBytes: bytes, sentBytes: bytes / 2, connections: bytes / 10 },
      ]),
    ),
  };
}
const BEFORE = counters(1000, { 11: 5, 12: 6, 13: 7, 14: 1 }, { n01: 1000, n02: 2000, n03: 10, n04: 20 });

describe('testnet resource usage', () => {
  it('is the difference between two samples, by role', () => {
    const after = counters(
      11_000,
      { 11: 6, 12: 8, 13: 7.5, 14: 1.25 },
      { n01: 5000, n02: 8000, n03: 30, n04: 60 },
    );
    const usage = usageBetween([FULL, LIGHT, HOMES], BEFORE, after);
    expect(usage.seconds).toBe(10);
    expect(usage.roles).toEqual([
      {
        role: 'full',
        count: 2,
        processes: 2,
        cpuSeconds: 3,
        memoryMb: 200,
        receivedBytes: 10_000,
        sentBytes: 5000,
        connections: 1000,
      },
      {
        role: 'light',
        count: 2,
        processes: 1,
        cpuSeconds: 0.5,
        memoryMb: 100,
        receivedBytes: 60,
        sentBytes: 30,
        connections: 6,
      },
      {
        role: 'homes',
        count: 4,
        processes: 1,
        cpuSeconds: 0.25,
        memoryMb: 100,
        receivedBytes: null,
        sentBytes: null,
        connections: null,
      },
    ]);
    expect(usageLines(usage)[1]).toContain(
      '2 full nodes in 2 processes: 3 s of CPU, 200 MB; each received 0.5 kB/s',
    );
    expect(usageLines(usage)[2]).toContain('and had 3.0 new connections');
  });

  it('counts a restarted node from its restart', () => {
    const after = counters(11_000, { 11: 6, 22: 2 }, { n01: 1000, n02: 500 });
    const again = { ...FULL, pids: [11, 22] };
    const [full] = usageBetween([again], BEFORE, after).roles;
    expect(full).toMatchObject({ cpuSeconds: 3, receivedBytes: 500, sentBytes: 250 });
  });

  it('omits processes that are not running', () => {
    expect(usageBetween([{ ...LIGHT, pids: [] }], BEFORE, BEFORE).roles).toEqual([]);
    expect(usageLines(null)).toEqual([]);
  });
});
