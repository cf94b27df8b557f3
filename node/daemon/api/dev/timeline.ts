/** Finds a transaction on the other nodes of a testnet, such as those on the other side of a split. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { nodeFolder } from '../../../inputs/community/folder.ts';
import { readRunningFile } from '../../../inputs/config/running-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { createRpcClient } from '../../rpc/client.ts';
import { notFound } from '../../rpc/errors.ts';
import type { Result } from '../../rpc/schema/methods.ts';

type Timeline = Result<'tx_getTimeline'>;

const ANSWER_LIMIT_MS = 3000;
/** The statuses, furthest first. The answer is that of the node that got furthest with the transaction. */
const PROGRESS: readonly Timeline['status'][] = [
  'final',
  'confirmed',
  'included',
  'pending',
  'dropped',
  'expired',
];

async function askNode(dataDir: string, id: string): Promise<Timeline | 'unknown' | 'silent'> {
  const running = readRunningFile(dataDir);
  if (running === null) return 'silent';

  const client = createRpcClient({ url: running.url, timeoutMs: ANSWER_LIMIT_MS });
  try {
    return await client.call('tx_getTimeline', { id, local: true });
  } catch (error) {
    if (!(error instanceof WattmeshError)) throw error;
    return ['TX_NOT_FOUND', 'HISTORY_NOT_KEPT'].includes(error.code) ? 'unknown' : 'silent';
  } finally {
    client.close();
  }
}

/** Asks the other nodes for a transaction's timeline. Throws TX_NOT_FOUND, naming those that did not answer. */
export async function askOtherNodes(folder: string, askedNode: string, id: string): Promise<Timeline> {
  const names = readdirSync(join(folder, 'nodes'))
    .filter((name) => name !== askedNode)
    .sort();
  const answers = await Promise.all(names.map((name) => askNode(nodeFolder(folder, name), id)));

  const [best] = answers
    .filter((answer) => typeof answer !== 'string')
    .sort((a, b) => PROGRESS.indexOf(a.status) - PROGRESS.indexOf(b.status));
  if (best !== undefined) return { ...best, askedNode };

  const silent = names.filter((_, i) => answers[i] === 'silent');
  throw notFound(
    'TX',
    `transaction ${id} not found on any testnet node that answered`,
    silent.length === 0
      ? 'check the id, or submit it again'
      : `check the id, or try again when these answer: ${silent.join(', ')}`,
  );
}
