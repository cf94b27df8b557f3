/** Labels the readings of a statement that came from a simulated home. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import * as z from 'zod';
import { readingWindow } from '../../../chain/market/windows.ts';
import { kindOf, payloadOf } from '../../../chain/protocol/codec.ts';
import { readJsonFile } from '../../../inputs/config/json-file.ts';
import { genesisOf, type NodeAccess } from '../../access/node-access.ts';
import { mapPool } from '../../rpc/concurrency.ts';
import type { Result } from '../../rpc/schema/methods.ts';
import { TERMS } from '../../store/chain/index/terms.ts';
import {
  isOpen,
  isSimulatedInNode,
  type Periods,
  readSimulatedPeriods,
} from '../../warnings/simulated-home.ts';
import { readBlock } from '../blocks.ts';
import { clockOf, lookUpBlocks } from '../history/branch.ts';
import { queriesOf } from '../queries.ts';

type Statement = Result<'prosumer_getStatement'>;
type Reading = Statement['readings'][number];

/** Reads that overlap share the cost of waking the database's threads. */
const PARALLEL_READS = 16;

const TestnetNodes = z.object({ nodes: z.array(z.object({ name: z.string(), member: z.int().nullable() })) });

/**
 * Returns a reader of when a member's home was simulated over MQTT. The chain does not record that, so only the
 * member's node and its local testnet know.
 */
function createPeriodReader({ config, dataDir }: NodeAccess): (member: number) => Periods {
  let nodes: z.infer<typeof TestnetNodes>['nodes'] | undefined;

  return (member) => {
    if (member === config.member) return readSimulatedPeriods(dataDir);
    if (config.lab === null) return [];

    const manifest = resolve(dataDir, config.lab, 'manifest.json');
    nodes ??= existsSync(manifest) ? readJsonFile(manifest, TestnetNodes).nodes : [];
    const node = nodes.find((entry) => entry.member === member);
    return node === undefined ? [] : readSimulatedPeriods(resolve(dataDir, config.lab, 'nodes', node.name));
  };
}

/**
 * Finds the members whose reading of a step was attested without telemetry, as those of a home simulated inside its
 * node are.
 */
async function findWithoutTelemetry(
  access: NodeAccess,
  members: readonly number[],
  { step, blockHeight }: Reading,
): Promise<Set<number>> {
  const { fromMs } = readingWindow(genesisOf(access), step);
  const unseen = new Set(members);
  const found = new Set<number>();

  for (const node of (await lookUpBlocks(access, TERMS.transactionsOfStep(step))).reverse()) {
    if (node.height > blockHeight) continue;
    // Earlier blocks hold only the step's orders.
    if (unseen.size === 0 || clockOf(node) < fromMs) break;

    for (const { body } of (await readBlock(access, node)).transactions) {
      if (kindOf(body) !== 'reading' || body.step !== step || !unseen.delete(body.account)) continue;
      const { attested, telemetryRoot } = payloadOf(body, 'reading');
      if (attested && telemetryRoot.every((byte) => byte === 0)) found.add(body.account);
    }
  }
  return found;
}

type Labelled = Pick<Statement, 'simulated' | 'readings'>;

/**
 * Returns `labelSimulated` for the members of one request. It reads the blocks of a step once for all of them, and
 * keeps the result until it is dropped.
 */
export function createLabeller(
  access: NodeAccess,
  members: readonly number[],
): (member: number, settled: readonly Reading[]) => Promise<Labelled> {
  const { readingLabels } = queriesOf(access);
  const readPeriods = createPeriodReader(access);
  const steps = new Map<string, Promise<Set<number>>>();

  async function lacksTelemetry(member: number, reading: Reading): Promise<boolean> {
    const stepKey = `${reading.blockHash}/${reading.step}`;
    const key = `${stepKey}/${member}`;
    const readStep = () => findWithoutTelemetry(access, members, reading);

    const isLacking =
      readingLabels.get(key) ?? (await steps.getOrInsertComputed(stepKey, readStep)).has(member);
    readingLabels.set(key, isLacking);
    return isLacking;
  }

  return async (member, settled) => {
    const periods = readPeriods(member);
    const readings = await mapPool(settled, PARALLEL_READS, async (reading) => {
      const { step, substituted } = reading;
      // The reading of a pruned step was labelled while its transaction was stored.
      const simulated =
        reading.simulated === true ||
        periods.some(
          ({ fromStep, untilStep }) => fromStep <= step && (untilStep === null || step < untilStep),
        ) ||
        (!substituted && (await lacksTelemetry(member, reading)));
      return { ...reading, simulated };
    });

    const isSimulatedNow =
      isOpen(periods) || (member === access.config.member && isSimulatedInNode(access.config));
    const isUnread = readings.every(({ substituted }) => substituted);
    return {
      readings,
      simulated: readings.some(({ simulated }) => simulated) || (isUnread && isSimulatedNow),
    };
  };
}

/** Labels each reading, and the statement as a whole. One without any actual reading takes the home's current label. */
export function labelSimulated(
  access: NodeAccess,
  member: number,
  settled: readonly Reading[],
): Promise<Labelled> {
  return createLabeller(access, [member])(member, settled);
}
