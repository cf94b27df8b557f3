/** What a testnet needs of one machine. The figures are rounded from the runs in docs/benchmarks.md. */
import { existsSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { expectedMs, presetOf } from '../../node/inputs/community/configured.ts';
import { isDevelopment, type Manifest } from '../../node/inputs/community/manifest.ts';
import { measureMemoryBytes } from '../../node/platform/files/machine-memory.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { LARGE_NETWORK_NODES } from '../../node/platform/util/runtime-settings.ts';

const MEMORY_MB = {
  launcher: 250,
  fullNode: 122,
  lightProcess: 150,
  singleProcess: 300,
  sharingFullNode: 30,
};
/** The memory that each light node costs in its own process and in every full node. It grows during the first day. */
const MB_PER_LIGHT_NODE = {
  own: { start: 8, perStep: 0.45 },
  full: { start: 0.4, perStep: 0.015 },
  serving: { start: 0.1, perStep: 0.022 },
};
/** A large network's settings leave this share of that memory. It rises, because a home holds everyone's receipts. */
const LEAN_SHARE = { base: 0.31, perLightNode: 0.00071 };
/** Full nodes share the serving of light nodes, so that part is not extrapolated beyond the measured number. */
const SERVING_NODES = 10;
const GROWING_STEPS = 24;
/** A node's live heap once its caches are full. */
const LIVE_HEAP_MB = 100;
/**
 * A node's growth after the first day, up to twice its live heap: garbage and the verdict's second execution come on
 * top.
 */
const LATER_GROWTH_MB = { perStep: 0.4, most: 2 * LIVE_HEAP_MB - MEMORY_MB.sharingFullNode };
/** The launcher holds three ports for each node, and connections to it. */
const OPEN_FILES = { base: 100, perNode: 4, perNodeInProcess: 56 };
/** A node's CPU time on a recent server core: to start and verify, for each block, and for each member in each step. */
const CPU_MS = {
  full: { start: 3000, block: 45, member: 4.5 },
  light: { start: 330, block: 30, member: 0.1 },
};
/** One process does the work of node processes in about this many times less CPU time, on one core. */
const SINGLE_PROCESS_GAIN = 3;
/** Fewer nodes in a process would cost memory and compilation time; more would delay each other. */
const NODES_PER_PROCESS = { least: 20, most: 100 };
/** So few light nodes keep a process each if there is room, except in a development testnet, which should start quickly. */
const FEW_LIGHT_NODES = 10;
/** What the system and other programs should keep. */
const RESERVE = { leastMb: 500, share: 0.1 };
/** The estimate is a peak that includes uncollected garbage, so up to this multiple of the memory gets only a warning. */
const REFUSAL_FACTOR = 1.4;
const LIMITS_FILE = '/proc/self/limits';

interface Size {
  readonly full: number;
  readonly light: number;
  readonly nodesPerProcess: number;
  /** The length of the run; undefined if the testnet keeps running. */
  readonly steps?: number | undefined;
  readonly singleProcess?: boolean | undefined;
}

interface Resources {
  readonly memoryMb: number;
  /** Per process. */
  readonly openFiles: number;
}

interface Machine extends Resources {
  readonly cores: number;
}

export interface SizeOptions {
  /** How many light nodes share a process; by default chosen for the machine. */
  nodesPerProcess?: number | undefined;
  /** All nodes and meters share one process. */
  singleProcess?: boolean | undefined;
  /** Whether to refuse a testnet that seems too large; if false, it only gets a warning. */
  sizeCheck?: boolean | undefined;
  warn?: ((text: string) => void) | undefined;
}

function measureSize({ nodes, nodesPerProcess }: Manifest): Size {
  const light = nodes.filter(({ roles }) => roles.includes('light')).length;
  return { full: nodes.length - light, light, nodesPerProcess };
}

/** Measures the machine's cores, memory and limit of open files. That limit is known on Linux only. */
function inspectMachine(): Machine {
  const limits = existsSync(LIMITS_FILE) ? readFileSync(LIMITS_FILE, 'latin1') : '';
  return {
    cores: availableParallelism(),
    memoryMb: measureMemoryBytes() / 1e6,
    openFiles: Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? Number.POSITIVE_INFINITY),
  };
}

function estimateNeeds({
  full,
  light,
  nodesPerProcess,
  steps = GROWING_STEPS,
  singleProcess,
}: Size): Resources {
  const { launcher, fullNode, lightProcess } = MEMORY_MB;
  const { base, perNode, perNodeInProcess } = OPEN_FILES;

  const grow = ({ start, perStep }: { start: number; perStep: number }): number =>
    start + perStep * Math.min(steps, GROWING_STEPS);
  const lightNode =
    grow(MB_PER_LIGHT_NODE.own) +
    full * grow(MB_PER_LIGHT_NODE.full) +
    Math.min(full, SERVING_NODES) * grow(MB_PER_LIGHT_NODE.serving);

  if (singleProcess) {
    return {
      memoryMb: launcher + MEMORY_MB.singleProcess + MEMORY_MB.sharingFullNode * full + lightNode * light,
      openFiles: base + perNodeInProcess * (full + light),
    };
  }

  const processes = Math.ceil(light / nodesPerProcess);
  const isLean = full + light >= LARGE_NETWORK_NODES;
  const share = isLean ? Math.min(1, LEAN_SHARE.base + LEAN_SHARE.perLightNode * light) : 1;

  return {
    memoryMb: launcher + fullNode * full + lightProcess * processes + share * lightNode * light,
    openFiles: base + Math.max(perNode * (full + light), perNodeInProcess * Math.min(light, nodesPerProcess)),
  };
}

/** The peak of a run of this many steps, with its verdict. Much of it is garbage, so it only warns. */
function estimateLongRunMb(size: Size, steps: number): number {
  const { perStep, most } = LATER_GROWTH_MB;
  const growthMb = Math.min(most, perStep * Math.max(0, steps - GROWING_STEPS));
  return estimateNeeds(size).memoryMb + growthMb * (size.full + size.light);
}

function leavesReserve(neededMb: number, { memoryMb }: Machine): boolean {
  return neededMb + Math.max(RESERVE.leastMb, RESERVE.share * memoryMb) <= memoryMb;
}

function fitsWithReserve(size: Size, machine: Machine): boolean {
  const { memoryMb, openFiles } = estimateNeeds(size);
  return leavesReserve(memoryMb, machine) && openFiles <= machine.openFiles;
}

/** About one process of light nodes for each core, within the limit of open files. */
function packLightNodes(size: Size, machine: Machine, few: number): Size {
  if (size.light <= 1 || (size.light <= few && fitsWithReserve(size, machine))) return size;

  const byCores = Math.max(NODES_PER_PROCESS.least, Math.ceil(size.light / machine.cores));
  const byFiles = Math.floor((machine.openFiles - OPEN_FILES.base) / OPEN_FILES.perNodeInProcess);
  return { ...size, nodesPerProcess: Math.max(1, Math.min(NODES_PER_PROCESS.most, byCores, byFiles)) };
}

const formatGb = (megabytes: number): string => `${(megabytes / 1000).toFixed(1)} GB`;

/** Warns of a run that outgrows the machine after its first day; null if it fits, or is no longer than that. */
function describeGrowth(size: Size, steps: number, machine: Machine): string | null {
  const peakMb = estimateLongRunMb(size, steps);
  if (steps <= GROWING_STEPS || leavesReserve(peakMb, machine)) return null;

  const need = `${size.full + size.light} nodes need about ${formatGb(peakMb)} of memory for ${steps} steps`;
  return `${need}, and this machine has ${formatGb(machine.memoryMb)}; nodes may fail if that runs out, so use fewer steps or nodes`;
}

function describeShortage(size: Size, machine: Machine): string {
  const { memoryMb, openFiles } = estimateNeeds(size);

  const need =
    openFiles > machine.openFiles
      ? `${openFiles} open files in one process, and the hard limit is ${machine.openFiles}`
      : `${formatGb(memoryMb)} of memory, and this machine has ${formatGb(machine.memoryMb)}`;
  return `${size.full + size.light} nodes need about ${need}`;
}

function adviseSize({ community }: Manifest, { full, light }: Size): string {
  if (light === 0) return 'use "wattmesh simulate run"';
  return community ? `list at most ${full + light} members` : `use --prosumers ${light} or fewer`;
}

/**
 * Packs the light nodes for this machine unless the user chose, and warns near its limits. Beyond them, throws
 * TESTNET_TOO_LARGE with advice that needs no warning. `plannedSteps` also applies to a testnet that runs on after them.
 */
export function fitToMachine(
  manifest: Manifest,
  options: SizeOptions & Pick<Size, 'steps'> & { plannedSteps?: number },
  machine = inspectMachine(),
): Manifest {
  const {
    nodesPerProcess,
    singleProcess,
    steps,
    plannedSteps = steps ?? 0,
    sizeCheck = true,
    warn,
  } = options;
  const asked = { ...measureSize(manifest), steps, singleProcess };
  const few = isDevelopment(manifest) ? 0 : FEW_LIGHT_NODES;
  const resize = (light: number): Size =>
    nodesPerProcess === undefined ? packLightNodes({ ...asked, light }, machine, few) : { ...asked, light };

  const size = resize(asked.light);
  const packed = { ...manifest, nodesPerProcess: size.nodesPerProcess };
  const growth = describeGrowth(size, plannedSteps, machine);
  if (fitsWithReserve(size, machine)) {
    if (growth !== null) warn?.(growth);
    return packed;
  }

  const needs = estimateNeeds(size);
  const message = describeShortage(size, machine);
  const mayFit = needs.memoryMb <= REFUSAL_FACTOR * machine.memoryMb && needs.openFiles <= machine.openFiles;
  if (!sizeCheck || mayFit) {
    const lacksFiles = needs.openFiles > machine.openFiles;
    if (growth === null || lacksFiles) warn?.(`${message}; nodes may fail if that runs out`);
    if (growth !== null) warn?.(growth);
    return packed;
  }

  let light = 0;
  while (light < asked.light && fitsWithReserve(resize(light + 1), machine)) light++;

  const repacked = packLightNodes(asked, machine, 0);
  const advice = fitsWithReserve(repacked, machine)
    ? `use --nodes-per-process ${repacked.nodesPerProcess}`
    : adviseSize(manifest, resize(light));

  throw new WattmeshError({
    code: 'TESTNET_TOO_LARGE',
    message,
    remedy: `${advice}, or try anyway with --no-size-check`,
    details: { prosumersThatFit: light },
  });
}

/** The wall time of a run on an idle machine. A paced clock waits for the CPU; `speed` undefined is real time. */
export function estimateWallMs(
  manifest: Manifest,
  steps: number,
  { speed, singleProcess }: { speed?: number | undefined; singleProcess?: boolean | undefined },
  cores = availableParallelism(),
): number {
  const preset = presetOf(manifest);
  const { full, light } = measureSize(manifest);
  const spreadMs = (part: keyof typeof CPU_MS.full): number =>
    (full * CPU_MS.full[part] + light * CPU_MS.light[part]) / (singleProcess ? SINGLE_PROCESS_GAIN : cores);

  const chainMs = expectedMs(preset, steps);
  const busyMs =
    (chainMs / preset.params.spacingMs) * spreadMs('block') + steps * (full + light) * spreadMs('member');
  return spreadMs('start') + (speed === undefined ? chainMs : Math.max(chainMs / speed, busyMs));
}
