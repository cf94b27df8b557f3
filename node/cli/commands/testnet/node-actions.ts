/** Implements the faults that take several nodes: `kill`, `start`, `pause`, `resume` and `black-hole`; loaded on demand. */

import { availableParallelism } from 'node:os';
import { requireNode } from '../../../../testnet/launcher/locate.ts';
import { readChosenBuild, type Testnet } from '../../../../testnet/launcher/state.ts';
import type { Injector } from '../../../../testnet/network/injector.ts';
import { callOf } from '../../../daemon/rpc/client-pool.ts';
import { mapPool } from '../../../daemon/rpc/concurrency.ts';
import { METERS } from '../../../inputs/community/folder.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { formatBuild } from '../../../platform/util/version.ts';
import { askEffect } from '../../finality-stall.ts';
import type { TestnetArguments } from '../../options.ts';
import { printError, printLine, printResult } from '../../output.ts';
import { withNetwork } from './actions.ts';
import { findFaultTarget } from './inventory-actions.ts';
import { awaitCatchUp } from './manual-time.ts';
import { watchDashboard } from './other-dashboard.ts';

type OnNodes = TestnetArguments & { name: string; more?: readonly string[] | undefined };

interface NodeFault {
  /** Whether the simulated meters may be named like a node. */
  takesMeters?: boolean;
  /** How many nodes are acted on at once; default: one. */
  width?: number;
  /** The nodes then have to catch up. */
  bringsBack?: boolean;
  /** Acts on one node, and says what has happened to it. */
  apply(faults: Injector, name: string, testnet: Testnet): Promise<string>;
  /** The JSON fields beside the node's name. */
  fields?: Record<string, boolean>;
  undo?: { verb: string; formatCommand(names: string): string };
}

/** The names, which spaces or commas separate. */
function splitNames({ name, more = [] }: OnNodes): string[] {
  const names = [name, ...more].flatMap((word) => word.split(',')).filter((word) => word !== '');
  return names.length === 0 ? [name] : names;
}

/** The nodes' own names, each once. Throws NODE_UNKNOWN. */
function resolveNames(testnet: Testnet, typed: readonly string[], { takesMeters }: NodeFault): string[] {
  const resolve = (name: string): string =>
    takesMeters && name === METERS ? name : requireNode(testnet, name).name;
  return [...new Set(typed.map(resolve))];
}

/** Acts on the nodes, and returns for each its error, or null. A node that refuses does not spare the others. */
function applyEach(testnet: Testnet, names: readonly string[], fault: NodeFault, json: boolean) {
  const { undo, width = 1 } = fault;

  return withNetwork(testnet, ({ faults, start }) =>
    mapPool(names, width, async (name) => {
      start.signal.throwIfAborted();
      try {
        const text = await fault.apply(faults, name, testnet);
        const hint = undo && names.length === 1 ? `; to ${undo.verb}: ${undo.formatCommand(name)}` : '';
        if (!json) printLine(text + hint);
        return null;
      } catch (error) {
        if (!(error instanceof WattmeshError) || start.signal.aborted) throw error;
        return error;
      }
    }),
  );
}

/** The error of a node that refuses, such as one that is already down, ends the command. */
async function applyToNodes(args: OnNodes, fault: NodeFault): Promise<void> {
  const testnet = findFaultTarget(args.dir);
  const typed = splitNames(args);
  const names = resolveNames(testnet, typed, fault);
  const { undo } = fault;

  const findDashboard = watchDashboard(testnet);
  const outcomes = await applyEach(testnet, names, fault, args.json);
  const done = names.filter((_, i) => outcomes[i] === null);
  const errors = outcomes.filter((error) => error !== null);

  if (done.length > 0) {
    if (fault.bringsBack) await awaitCatchUp(testnet, done);

    const [effect, dashboard] = await Promise.all([askEffect(testnet.dir), findDashboard()]);
    const results = done.map((node) => ({ node, ...fault.fields, ...effect.fields, ...dashboard.fields }));

    // The effect names a command of its own.
    const needsHint = undo && names.length > 1 && effect.lines.length === 0;
    const lines = needsHint ? [`To ${undo.verb}: ${undo.formatCommand(done.join(' '))}`] : effect.lines;
    printResult(args.json, typed.length === 1 ? results[0] : results, () => [...dashboard.lines, ...lines]);
  }

  for (const error of errors.slice(0, -1)) printError(error);
  if (errors.length > 0) throw errors.at(-1);
}

export function kill(args: OnNodes): Promise<void> {
  return applyToNodes(args, {
    takesMeters: true,
    async apply(faults, name) {
      const { pid, slot } = await faults.kill(name);
      const how = slot === undefined ? `pid ${pid}` : 'in one process: connections reset, files closed';
      return `Killed ${name} (${how})`;
    },
    undo: { verb: 'restart', formatCommand: (names) => `wattmesh testnet start ${names}` },
  });
}

export function start(args: OnNodes & { build?: string | undefined }): Promise<void> {
  return applyToNodes(args, {
    takesMeters: true,
    width: availableParallelism(),
    bringsBack: true,
    async apply(faults, name, { dir }) {
      const url = await faults.start(name, { build: args.build });
      const root = readChosenBuild(dir, name);
      if (root === null) return `${name} is up at ${url}`;

      const build = formatBuild(await callOf({ url })('node_info', {}));
      return `${name} is up at ${url}, on build ${build} from ${root}`;
    },
  });
}

export function pause(args: OnNodes): Promise<void> {
  return applyToNodes(args, {
    async apply(faults, name) {
      await faults.pause(name);
      return `${name} is paused`;
    },
    fields: { paused: true },
    undo: { verb: 'resume', formatCommand: (names) => `wattmesh testnet resume ${names}` },
  });
}

export function resume(args: OnNodes): Promise<void> {
  return applyToNodes(args, {
    async apply(faults, name) {
      await faults.resume(name);
      return `${name} resumed`;
    },
    bringsBack: true,
    fields: { paused: false },
  });
}

export function blackHole(args: OnNodes): Promise<void> {
  return applyToNodes(args, {
    async apply(faults, name) {
      await faults.blackHole(name);
      return `all bytes to and from ${name} are dropped`;
    },
    fields: { blackHole: true },
    undo: { verb: 'undo', formatCommand: () => 'wattmesh testnet heal' },
  });
}
