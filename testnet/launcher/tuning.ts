/** Chooses the runtime settings of a testnet's processes. */
import {
  HEAP_GROWTH,
  LARGE_NETWORK_NODES,
  LEAN_MALLOC,
  LESS_INLINING,
  ONE_WORKER_THREAD,
  PACED_FLAGS,
  SEMI_SPACE_MB,
  SERIAL_SCAVENGE,
} from '../../node/platform/util/runtime-settings.ts';

export interface Tuning {
  /** Options of Node.js. */
  readonly flags: readonly string[];
  /** Environment variables; the user's own take precedence. */
  readonly env?: Readonly<Record<string, string>>;
}

interface Load {
  readonly nodesInNetwork: number;
  readonly nodesInProcess: number;
  readonly isPaced: boolean;
}

function listBaseFlags(semiSpaceMb: number): string[] {
  return [`--max-semi-space-size=${semiSpaceMb}`, ONE_WORKER_THREAD];
}

export const DEFAULT_TUNING: Tuning = { flags: listBaseFlags(SEMI_SPACE_MB.node) };

/** One process for all nodes is fastest with V8's defaults. */
export const SINGLE_PROCESS_TUNING: Tuning = { flags: [] };

function chooseSemiSpaceMb({ nodesInProcess, isPaced }: Load): number {
  if (nodesInProcess === 1) return isPaced ? SEMI_SPACE_MB.pacedNode : SEMI_SPACE_MB.node;
  return SEMI_SPACE_MB.shared;
}

export function tuneNodeProcess(load: Load): Tuning {
  const isLarge = load.nodesInNetwork >= LARGE_NETWORK_NODES;
  const flags = [
    ...listBaseFlags(chooseSemiSpaceMb(load)),
    LESS_INLINING,
    SERIAL_SCAVENGE,
    ...(load.isPaced ? PACED_FLAGS : []),
  ];

  return isLarge ? { flags: [...flags, HEAP_GROWTH.tight], env: LEAN_MALLOC } : { flags };
}
