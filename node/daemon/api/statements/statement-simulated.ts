/** Labels the readings of a statement that came from a simulated home. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import * as z from 'zod';
import { kindOf, payloadOf } from '../../../chain/protocol/codec.ts';
import { readJsonFile } from '../../../inputs/config/json-file.ts';
import type { NodeAccess } from '../../access/node-access.ts';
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
import { lookUpBlocks } from '../history/branch.ts';
import { queriesOf } from '../queries.ts';

type Statement = Result<'prosumer_getStatement'>;
type Reading = Statement['readings'][number];

/** Reads that overlap share the cost of waking the database's threads. */
const PARALLEL_READS = 16;

const TestnetNodes = z.object({ nodes: z.array(z.object({ name: z.string(), member: z.int().nullable() })) });

/**
 * Reads when a member's home was simulated over MQTT. The chain does not record that, so only the member's node and its
 * local testnet know.
 */
function readPeriods({ config, dataDir }: NodeAccess, member: number): Periods {
  if (member === config.member) return readSimulatedPeriods(dataDir);
  if (config.lab === null) return [];

  const manifest = resolve(dataDir, config.lab, 'manifest.json');
  if (!existsSync(manifest)) return [];
  const node = readJsonFile(manifest, TestnetNodes).nodes.find((entry) => entry.member === member);
  return node === undefined ? [] : readSimulatedPeriods(resolve(dataDir, config.lab, 'nodes', node.name));
}

/** Whether a reading was attested without telemetry, as those of a home simulated inside its node are. */
async function isAttestedWithoutTelemetry(
  access: NodeAccess,
  member: number,
  { step, blockHeight }: Reading,
): Promise<boolean> {
  for (const node of (await lookUpBlocks(access, TERMS.transactionsOfStep(step))).reverse()) {
    if (node.height > blockHeight) continue;
    for (const { body } of (await readBlock(access, node)).transactions) {
      if (kindOf(body) !== 'reading' || body.account !== member || body.step !== step) continue;
      const { attested, telemetryRoot } = payloadOf(body, 'reading');
      return attested && telemetryRoot.every((byte) => byte === 0);
    }
  }
  return false;
}

/** Remembers each answer, because it costs a block with every member's reading. */
async function lacksTelemetry(access: NodeAccess, member: number, reading: Reading): Promise<boolean> {
  const { readingLabels } = queriesOf(access);
  const key = `${reading.blockHash}/${reading.step}/${member}`;

  const isLacking = readingLabels.get(key) ?? (await isAttestedWithoutTelemetry(access, member, reading));
  readingLabels.set(key, isLacking);
  return isLacking;
}

/** Labels each reading, and the statement as a whole. One without any actual reading takes the home's current label. */
export async function labelSimulated(
  access: NodeAccess,
  member: number,
  settled: readonly Reading[],
): Promise<Pick<Statement, 'simulated' | 'readings'>> {
  const periods = readPeriods(access, member);
  const readings = await mapPool(settled, PARALLEL_READS, async (reading) => {
    const { step, substituted } = reading;
    // The reading of a pruned step was labelled while its transaction was stored.
    const simulated =
      reading.simulated === true ||
      periods.some(
        ({ fromStep, untilStep }) => fromStep <= step && (untilStep === null || step < untilStep),
      ) ||
      (!substituted && (await lacksTelemetry(access, member, reading)));
    return { ...reading, simulated };
  });

  const isSimulatedNow =
    isOpen(periods) || (member === access.config.member && isSimulatedInNode(access.config));
  const isUnread = readings.every(({ substituted }) => substituted);
  return { readings, simulated: readings.some(({ simulated }) => simulated) || (isUnread && isSimulatedNow) };
}
