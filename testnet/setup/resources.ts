/** What a testnet needs of one machine. The figures are rounded from the runs in docs/benchmarks.md. */
import { existsSync, readFileSync } from 'node:fs';
import { availableParallelism, totalmem } from 'node:os';
import { expectedMs, presetOf } from '../../node/inputs/community/configured.ts';
import type { Manifest } from '../../node/inputs/community/manifest.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';

const MEMORY_MB = { launcher: 500, fullNode: 170, lightProcess: 150 };
/** For each light node, its own process and every full node need memory, which grows during the first day. */
const MB_PER_LIGHT_NODE = { own: { start: 7, perStep: 0.33 }, full: { start: 0.4, perStep: 0.015 } };
const GROWING_STEPS = 24;
/** The launcher holds three ports for each node, and connections to it. */
const OPEN_FILES = { base: 100, perNode: 4, perNodeInProcess: 50 };
/** A node's CPU time on a recent server core: to start, for each block, and for each member in each step. */
const CPU_MS = {
  full: { start: 1500, block: 30, member: 4.5 },
  light: { start: 330, block: 6, member: 0.3 },
};
/** Fewer nodes in a process would cost memory and compilation time; more would delay each other. */
const NODES_PER_PROCESS = { least: 20, most: 100 };
const LIMITS_FILE = '/proc/self/limits';

export interface Size {
  readonly full: number;
  readonly light: number;
  readonly nodesPerProcess: number;
  /** Undefined: the testnet keeps running. */
  readonly steps?: number | undefined;
}

export interface Machine {
  readonly memoryMb: number;
  /** Per process. */
  readonly openFiles: number;
}

export function measureSize({ nodes, nodesPerProcess }: Manifest): Size {
  const light = nodes.filter(({ roles }) => roles.includes('light')).length;
  return { full: nodes.length - light, light, nodesPerProcess };
}

/** About one process of light nodes for each core. */
export function chooseNodesPerProcess(light: number, cores = availableParallelism()): number {
  return Math.min(NODES_PER_PROCESS.most, Math.max(NODES_PER_PROCESS.least, Math.ceil(light / cores)));
}

/** The memory is that of the container, if it has less. The file limit is known on Linux only. */
function inspectMachine(): Machine {
  const limits = existsSync(LIMITS_FILE) ? readFileSync(LIMITS_FILE, 'latin1') : '';
  return {
    memoryMb: Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY) / 1e6,
    openFiles: Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? Number.POSITIVE_INFINITY),
  };
}

function estimateNeeds({ full, light, nodesPerProcess, steps = GROWING_STEPS }: Size): Machine {
  const { launcher, fullNode, lightProcess } = MEMORY_MB;
  const { base, perNode, perNodeInProcess } = OPEN_FILES;

  const grow = ({ start, perStep }: { start: number; perStep: number }): number =>
    start + perStep * Math.min(steps, GROWING_STEPS);
  const lightNode = grow(MB_PER_LIGHT_NODE.own) + full * grow(MB_PER_LIGHT_NODE.full);

  const processes = Math.ceil(light / nodesPerProcess);
  return {
    memoryMb: launcher + fullNode * full + lightProcess * processes + lightNode * light,
    openFiles: base + Math.max(perNode * (full + light), perNodeInProcess * Math.min(light, nodesPerProcess)),
  };
}

/** The shortage and how to remove it; null if the testnet fits. */
function findShortage(size: Size, machine: Machine): { cause: string; remedy: string } | null {
  const { memoryMb, openFiles } = estimateNeeds(size);
  const formatGb = (megabytes: number): string => `${(megabytes / 1000).toFixed(1)} GB`;

  if (memoryMb > machine.memoryMb) {
    const cause = `about ${formatGb(memoryMb)} of memory, and this machine has ${formatGb(machine.memoryMb)}`;
    return { cause, remedy: 'use a larger machine or Kubernetes' };
  }
  if (openFiles > machine.openFiles) {
    const cause = `about ${openFiles} open files in one process, and the limit is ${machine.openFiles}`;
    return { cause, remedy: `raise the limit with "ulimit -n ${openFiles}"` };
  }
  return null;
}

/** Throws TESTNET_TOO_LARGE, with the largest size that fits. */
export function requireRoom(size: Size, machine = inspectMachine()): void {
  const shortage = findShortage(size, machine);
  if (shortage === null) return;

  let light = size.light;
  while (light > 0 && findShortage({ ...size, light }, machine) !== null) light--;
  const smaller = light > 0 ? `use --prosumers ${light} or fewer` : 'use "wattmesh simulate run"';

  throw new WattmeshError({
    code: 'TESTNET_TOO_LARGE',
    message: `${size.full + size.light} nodes need ${shortage.cause}`,
    remedy: `${smaller}, or ${shortage.remedy}`,
    details: { prosumersThatFit: light },
  });
}

/** The wall time of a run on an idle machine. A paced clock waits for the CPU; `speed` undefined is real time. */
export function estimateWallMs(manifest: Manifest, steps: number, speed: number | undefined): number {
  const preset = presetOf(manifest);
  const { full, light } = measureSize(manifest);
  const spreadMs = (part: keyof typeof CPU_MS.full): number =>
    (full * CPU_MS.full[part] + light * CPU_MS.light[part]) / availableParallelism();

  const chainMs = expectedMs(preset, steps);
  const busyMs =
    (chainMs / preset.params.spacingMs) * spreadMs('block') + steps * (full + light) * spreadMs('member');
  return spreadMs('start') + (speed === undefined ? chainMs : Math.max(chainMs / speed, busyMs));
}
