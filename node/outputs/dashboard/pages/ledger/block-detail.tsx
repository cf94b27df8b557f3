/** The page of one block: its header, its place in the chain, and its contents. */
import { type UseQueryResult, useQuery } from '@tanstack/react-query';
import { Link } from 'wouter';
import { parseBlockName } from '../../../../daemon/rpc/block-names.ts';
import { Copyable } from '../../app/copyable.tsx';
import { AccountLink, Await, HashLink } from '../../app/parts.tsx';
import { ledgerHref } from '../../app/urls.ts';
import { clock, count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { call, RpcFailure } from '../../rpc/client.ts';
import { type Block, BlockContents } from './block-contents.tsx';
import { DetailPage } from './detail-page.tsx';
import { Fields } from './fields.tsx';
import { MainChainLink, MissingBlock, Replacement } from './missing-block.tsx';

const text = messages.ledger;
const DATE = new Intl.DateTimeFormat('en-GB', { timeZone: 'UTC', dateStyle: 'medium' });
const MISSING_CODES = ['BLOCK_NOT_FOUND', 'HISTORY_NOT_KEPT', 'LIGHT_DISABLED'];

type Answer = { block: Block } | { id: string; failure: RpcFailure };

/** A missing block is an answer and no error, so that it replaces a block that is deleted while its page is open. */
function useBlock(id: string): UseQueryResult<Answer, RpcFailure> {
  return useQuery<Answer, RpcFailure>({
    queryKey: ['block', 'page of a block', id],
    async queryFn() {
      try {
        return { block: await call('chain_getBlock', { ...parseBlockName(id), transactions: 'full' }) };
      } catch (failure) {
        if (failure instanceof RpcFailure && MISSING_CODES.includes(failure.code)) return { id, failure };
        throw failure;
      }
    },
  });
}

/** `id` is a height, a tag or a whole hash. */
export function BlockDetail({ id }: { id: string }) {
  const answer = useBlock(id);
  if (answer.data !== undefined && 'failure' in answer.data) return <MissingBlock {...answer.data} />;

  const block = answer.data?.block;
  return (
    <DetailPage
      title={block ? text.blockTitle(count(block.height)) : messages.app.block}
      neighbours={block && <Neighbours block={block} />}
    >
      <Await query={answer}>
        {() =>
          block && (
            <>
              {!block.mainChain && <OffChain block={block} />}
              <Header block={block} />
              <BlockContents block={block} />
            </>
          )
        }
      </Await>
    </DetailPage>
  );
}

function Neighbours({ block: { height, parent, mainChain, asOf } }: { block: Block }) {
  // The main chain's next block does not follow a block of another branch.
  const hasNext = mainChain && height < asOf.height;
  return (
    <nav className="neighbours" aria-label={text.neighbours}>
      {height > 0 ? (
        <Link href={ledgerHref('block', parent)}>{text.previous}</Link>
      ) : (
        <span>{text.previous}</span>
      )}
      {hasNext ? <Link href={ledgerHref('block', height + 1)}>{text.next}</Link> : <span>{text.next}</span>}
    </nav>
  );
}

function OffChain({ block: { hash, height, refusal, asOf } }: { block: Block }) {
  return (
    <div className="notice" role="status">
      {refusal === undefined ? (
        <p>
          <strong>{text.notOnChain}</strong> {text.notOnChainMeans}
        </p>
      ) : (
        <p style={{ overflowWrap: 'anywhere' }}>
          <strong>{text.refusedBlock(refusal.rule)}</strong> <code>{refusal.message}</code>
        </p>
      )}
      <Replacement hash={hash} />
      <p>
        <MainChainLink height={height} tipHeight={asOf.height} />
      </p>
    </div>
  );
}

function describeState({ mainChain, final, confirmations, height, refusal, asOf }: Block): string {
  if (refusal !== undefined) return text.refusedState;
  if (!mainChain) return text.offChain;
  if (final) return messages.app.final;
  return height === asOf.height ? text.tip : text.confirmations(count(confirmations));
}

function Header({ block }: { block: Block }) {
  const isGenesis = block.height === 0;
  return (
    <section className="panel">
      <Copyable name={text.hash} value={block.hash} />
      <Fields
        fields={[
          [text.author, isGenesis ? text.genesis : <AccountLink key="miner" account={block.author} />],
          [text.date, `${DATE.format(block.timestampMs)}, ${clock(block.timestampMs)}`],
          [text.state, describeState(block)],
          [text.parent, isGenesis ? '–' : <HashLink key="parent" what="block" hash={block.parent} />],
          [text.marketClock, clock(block.marketClockMs)],
          [text.bytes, count(block.sizeBytes)],
          [text.zeros, count(block.leadingZeros)],
        ]}
      />
      <Fields
        isWide
        fields={[
          [text.target, <code key="target">{block.targetHex}</code>],
          [text.nonce, <code key="nonce">{block.nonce}</code>],
          [text.stateRoot, <code key="state">{block.stateRoot}</code>],
          [text.receiptsRoot, <code key="receipts">{block.receiptsRoot}</code>],
        ]}
      />
    </section>
  );
}
