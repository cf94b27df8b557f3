/** Implements `chain blocks --follow`; loaded on demand. */
import { displayName, findHome, type HomeNames } from '../../../chain/protocol/home-names.ts';
import type { NamedHeight } from '../../../daemon/rpc/block-names.ts';
import type { RpcClient } from '../../../daemon/rpc/client.ts';
import { followBlocks, type Replaced } from '../../../daemon/rpc/client-blocks.ts';
import type { TopicData } from '../../../daemon/rpc/schema/rpc.ts';
import { kwhText, timeText } from '../../../outputs/reports/format.ts';
import { countText } from '../../../platform/util/text.ts';
import { listHomeNames } from '../../connect.ts';
import { createOutageNotes, followUntilInterrupt } from '../../following.ts';
import { printNote, printVerbatim } from '../../output.ts';

type Block = TopicData<'newBlock'>;

type ChainEvent =
  | ({ event: 'block'; authorName?: string | undefined } & Block)
  | ({ event: 'reorg' } & Replaced)
  | { event: 'final'; height: number; hash: string };

interface Following {
  client: RpcClient;
  url: string;
  from: NamedHeight | undefined;
  json: boolean;
}

const HASH_DIGITS = 12;

function describeEvent(event: ChainEvent, homes: readonly HomeNames[]): string {
  if (event.event === 'reorg') {
    const { forkHeight, depth, oldHeight, oldHash } = event;
    const dropped = `${countText(depth, 'block')} dropped, up to ${oldHeight} ${oldHash.slice(0, HASH_DIGITS)}`;
    return `reorg  after block ${forkHeight}: ${dropped}`;
  }

  const named = `${event.event}  ${event.height}  ${event.hash.slice(0, HASH_DIGITS)}`;
  if (event.event === 'final') return named;

  const { timestampMs, author, transactionCount, tradeCount, tradedWh } = event;
  const trades = tradeCount === 0 ? '' : `, ${countText(tradeCount, 'trade')}, ${kwhText(tradedWh)} kWh`;
  return `${named}  ${timeText(timestampMs)}  ${displayName(homes, author)}  ${transactionCount} tx${trades}`;
}

async function follow({ client, url, from, json }: Following, signal: AbortSignal): Promise<void> {
  const start = await client.call('chain_getInfo');
  const fromHeight = from === 'latest' ? start.height : from === 'final' ? start.finalHeight : from;
  let homes = await listHomeNames(client);
  let { finalHeight, height: shownHeight } = start;

  const print = (event: ChainEvent): void =>
    printVerbatim(json ? JSON.stringify(event) : describeEvent(event, homes));
  const noteOutage = createOutageNotes();

  const onBlock = (block: Block, replaced: Replaced | null): void => {
    if (replaced !== null) {
      print({ event: 'reorg', ...replaced });
      // A return to a saved testnet also replaces final blocks.
      finalHeight = Math.min(finalHeight, replaced.forkHeight);
    }

    print({ event: 'block', ...block, authorName: findHome(homes, block.author)?.node });
    shownHeight = block.height;
  };

  const onCaughtUp = async (): Promise<void> => {
    const info = await client.call('chain_getInfo');
    const behind = `, at block ${info.height}; output continues when it passes or replaces block ${shownHeight}`;
    noteOutage(true, info.height < shownHeight ? behind : '');

    // A home that joins a testnet has its name long before it can mine.
    if (homes.length > 0 && info.finalHeight > finalHeight) homes = await listHomeNames(client);

    // A block is shown before it is called final.
    if (info.finalHeight <= finalHeight || info.finalHeight > shownHeight) return;
    finalHeight = info.finalHeight;
    print({ event: 'final', height: finalHeight, hash: info.finalHash });
  };

  const onOutage = (): void => noteOutage(false);
  const { closed } = await followBlocks(client, onBlock, { fromHeight, signal, onCaughtUp, onOutage });
  printNote(`following ${url} at block ${start.height}, final ${start.finalHeight}; press Ctrl-C to stop`);
  await closed;
}

/** Prints the chain's events until the command is interrupted. */
export function followChain(options: Following): Promise<void> {
  return followUntilInterrupt(options.client, (signal) => follow(options, signal));
}
