/** Resource usage of a testnet while its members trade (Linux only). */
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { mapPool } from '../../node/daemon/rpc/concurrency.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import type { RoleUsage, Usage } from '../../node/outputs/reports/chain/summary.ts';
import type { Traffic } from '../../node/platform/p2p/interface.ts';
import { sum } from '../../node/platform/util/sums.ts';
import { runningMeters } from './meters.ts';
import { nodeCall } from './observe.ts';
import { birthOf } from './processes.ts';
import { runningNodes, type Testnet } from './state.ts';

interface ProcessUsage {
  cpuSeconds: number;
  memoryMb: number;
}

/** A sample of the counters; each resets when its process restarts. */
export interface Counters {
  atMs: number;
  /** By pid. */
  processes: ReadonlyMap<number, ProcessUsage>;
  /** By name of the node. */
  traffic: ReadonlyMap<string, Traffic>;
}

/** A role with its nodes, as they run. */
export interface RoleGroup {
  role: RoleUsage['role'];
  count: number;
  pids: readonly number[];
  names: readonly string[];
}

const TICKS_PER_SECOND = 100;
const NONE: Traffic = { receivedBytes: 0, sentBytes: 0, connections: 0 };

/** Reads a process's CPU time and memory; null if it has ended. */
function readProcessUsage(pid: number): ProcessUsage | null {
  if (birthOf(pid) === null) return null;

  const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');

  const status = readFileSync(`/proc/${pid}/status`, 'latin1');
  const memoryKb = Number(/^VmRSS:\s+(\d+) kB$/m.exec(status)?.[1] ?? 0);
  // User and system time: fields 14 and 15 in proc(5).
  const cpuSeconds = (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND;
  return { cpuSeconds, memoryMb: memoryKb / 1024 };
}

function groupByRole({ dir, manifest }: Testnet): RoleGroup[] {
  const running = runningNodes(dir, manifest);
  const shared = [...running.values()].find(({ slot }) => slot !== undefined);
  if (shared) return [{ role: 'all', count: running.size, names: [...running.keys()], pids: [shared.pid] }];

  const group = (role: 'full' | 'light'): RoleGroup => {
    const isLight = role === 'light';
    const nodes = manifest.nodes.filter(
      ({ name, roles }) => running.has(name) && roles.includes('light') === isLight,
    );
    const names = nodes.map(({ name }) => name);
    return {
      role,
      count: names.length,
      names,
      pids: [...new Set(names.map((name) => running.get(name)!.pid))],
    };
  };

  const meters = runningMeters(dir);
  const homes = manifest.nodes.filter(({ mqttPort }) => mqttPort !== null).length;
  return [
    group('full'),
    group('light'),
    { role: 'homes', count: homes, names: [], pids: meters === null ? [] : [meters.pid] },
  ];
}

/** Samples CPU time, memory and the traffic of the nodes that respond; null on systems other than Linux. */
export async function readCounters(
  testnet: Testnet,
  addresses: readonly NodeAddress[],
): Promise<Counters | null> {
  if (process.platform !== 'linux') return null;

  const atMs = performance.now();
  const pids = groupByRole(testnet).flatMap((group) => group.pids);
  const processes = pids.flatMap((pid) => {
    const figures = readProcessUsage(pid);
    return figures === null ? [] : [[pid, figures] as const];
  });

  const traffic = await mapPool(addresses, availableParallelism(), (address) =>
    nodeCall(address)('net_traffic', {}).then(
      (counters) => [[address.name, counters] as const],
      () => [],
    ),
  );

  return { atMs, processes: new Map(processes), traffic: new Map(traffic.flat()) };
}

/** The increase of a counter; a lower value means that it was reset. */
const computeIncrease = (before: number, after: number): number => (after >= before ? after - before : after);

/** Usage per role between two samples; omits roles without processes. */
export function usageBetween(groups: readonly RoleGroup[], before: Counters, after: Counters): Usage {
  const roles = groups.flatMap(({ role, count, pids, names }): RoleUsage[] => {
    if (pids.length === 0) return [];
    const sumTraffic = (key: keyof Traffic) =>
      role === 'homes'
        ? null
        : sum(
            names.map((name) =>
              computeIncrease(
                (before.traffic.get(name) ?? NONE)[key],
                (after.traffic.get(name) ?? NONE)[key],
              ),
            ),
          );
    const cpuSeconds = pids.map((pid) =>
      computeIncrease(before.processes.get(pid)?.cpuSeconds ?? 0, after.processes.get(pid)?.cpuSeconds ?? 0),
    );

    return [
      {
        role,
        count,
        processes: pids.length,
        cpuSeconds: sum(cpuSeconds),
        memoryMb: sum(pids.map((pid) => after.processes.get(pid)?.memoryMb ?? 0)),
        receivedBytes: sumTraffic('receivedBytes'),
        sentBytes: sumTraffic('sentBytes'),
        connections: sumTraffic('connections'),
      },
    ];
  });
  return { seconds: (after.atMs - before.atMs) / 1000, roles };
}

/** Usage since `before`; null on systems other than Linux. */
export async function usageSince(
  before: Counters | null,
  testnet: Testnet,
  addresses: readonly NodeAddress[],
): Promise<Usage | null> {
  const after = await readCounters(testnet, addresses);
  return before === null || after === null ? null : usageBetween(groupByRole(testnet), before, after);
}

const ROLE_NAMES = {
  full: 'full nodes',
  light: 'light nodes',
  homes: 'simulated homes',
  all: 'nodes and their meters',
} as const;

/** Human-readable lines; none if the usage is unknown. */
export function usageLines(usage: Usage | null): string[] {
  if (usage === null) return [];

  const { seconds, roles } = usage;
  return [
    `Resource usage in the ${seconds.toFixed(0)} s since all nodes were ready`,
    ...roles.map(
      ({ role, count, processes, cpuSeconds, memoryMb, receivedBytes, sentBytes, connections }) => {
        const used = `${cpuSeconds.toFixed(0)} s of CPU, ${memoryMb.toFixed(0)} MB`;
        const perSecond = (bytes: number) => `${(bytes / 1000 / seconds / count).toFixed(1)} kB/s`;
        const traffic =
          receivedBytes === null || sentBytes === null || connections === null
            ? ''
            : `; each received ${perSecond(receivedBytes)} and sent ${perSecond(sentBytes)}, and had ${(connections / count).toFixed(1)} new connections`;
        return `  ${String(count).padStart(4)} ${ROLE_NAMES[role]} in ${processes} process${processes === 1 ? '' : 'es'}: ${used}${traffic}`;
      },
    ),
  ];
}
