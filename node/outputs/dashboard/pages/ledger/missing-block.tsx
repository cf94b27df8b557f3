/** Says why this node lacks a block, and leads to a node that has it. */
import { Link } from 'wouter';
import { parseHeight, parseIdPrefix } from '../../../../daemon/rpc/block-names.ts';
import { Copyable } from '../../app/copyable.tsx';
import { useDisplayName } from '../../app/names.ts';
import { listOthers } from '../../app/outage.tsx';
import { ledgerHref } from '../../app/urls.ts';
import { clock, count } from '../../format.ts';
import { orphanText } from '../../messages/orphan.ts';
import { messages } from '../../messages.ts';
import type { RpcFailure } from '../../rpc/client.ts';
import { useRpc } from '../../rpc/queries.ts';
import { type Testnet, useTestnet } from '../../rpc/testnet.ts';
import { listRunningFullNodes, locateBlock, type Whereabouts } from './block-holders.ts';
import { DetailPage } from './detail-page.tsx';

const text = messages.ledger.missing;
const MAX_NAMED = 6;
const UNKNOWN: Whereabouts = { height: null, isDropped: false, holders: [] };

/** `name` is a height, a tag or a whole hash. */
function locate(testnet: Testnet | undefined, name: string): Whereabouts {
  const asked = parseHeight(name);
  if (asked === null) return testnet ? locateBlock(testnet, name) : UNKNOWN;

  const height = typeof asked === 'number' ? asked : null;
  const reached = testnet
    ? listRunningFullNodes(testnet).filter((node) => (node.height ?? 0) >= (height ?? 0))
    : [];
  return { height, isDropped: false, holders: reached.map((node) => node.name) };
}

/** Nodes by name. Those whose address a browser can reach link to their page of the block. */
function Nodes({ testnet, names, block }: { testnet: Testnet; names: readonly string[]; block: string }) {
  const nodes = testnet.nodes.filter(({ name }) => name === testnet.self || names.includes(name));
  const urls = new Map(listOthers({ ...testnet, nodes }).map(({ name, url }) => [name, url]));

  return names.slice(0, MAX_NAMED).map((name, index) => (
    <span key={name}>
      {index > 0 && ', '}
      {urls.has(name) ? <a href={`${urls.get(name)}${ledgerHref('block', block)}`}>{name}</a> : name}
    </span>
  ));
}

/** A link to the main chain's block at a height, or to the tip if the main chain is shorter. */
export function MainChainLink({ height, tipHeight }: { height: number; tipHeight: number }) {
  return height <= tipHeight ? (
    <Link href={ledgerHref('block', height)}>{text.openMain(count(height))}</Link>
  ) : (
    <Link href={ledgerHref('block', tipHeight)}>{text.openTip(count(tipHeight))}</Link>
  );
}

/** When this node dropped a block from its main chain; nothing if it never had the block there. */
export function Replacement({ hash }: { hash: string }) {
  const displayName = useDisplayName();
  const left = useRpc('chain_getReorgs', { limit: 1, orphan: hash, blocks: true }).data?.[0];
  const orphan = left?.blocks?.find((block) => block.hash.startsWith(hash));
  if (left === undefined || orphan === undefined) return null;

  const { height, author } = orphan;
  return (
    <p>{orphanText.replaced(count(height), displayName(author), clock(left.atMs), count(left.forkHeight))}</p>
  );
}

function explainAbsence(failure: RpcFailure, isHash: boolean, found: Whereabouts, tipHeight: number): string {
  const { height, isDropped, holders } = found;
  if (isDropped) return holders.length > 0 ? text.dropped : text.deleted;
  if (failure.code === 'LIGHT_DISABLED') return text.light;
  if (failure.code === 'HISTORY_NOT_KEPT') return text.notKept;

  if (isHash) return height === null ? text.unknown : text.notReceived;
  return height !== null && height > tipHeight ? text.notReached : text.notStored;
}

export function MissingBlock({ id, failure }: { id: string; failure: RpcFailure }) {
  const isHash = parseHeight(id) === null;
  const name = isHash ? parseIdPrefix(id)! : id;
  const { data: testnet, isFetched } = useTestnet();
  const tipHeight = useRpc('chain_getInfo', {}).data?.height;
  const reorgs = useRpc('chain_getReorgs', isHash ? { limit: 1, orphan: name, blocks: true } : { limit: 1 });
  const isReady = isFetched && reorgs.isFetched && tipHeight !== undefined;

  // The node's own record also serves outside a testnet, and for an old branch.
  const left = isHash ? reorgs.data?.[0] : undefined;
  const orphan = left?.blocks?.find(({ hash }) => hash.startsWith(name));
  const located = locate(testnet, name);
  const isOnlyRecorded = left !== undefined && located.height === null;
  const found = isOnlyRecorded
    ? { height: orphan?.height ?? left.forkHeight + left.depth, isDropped: true, holders: [] }
    : located;

  // The branches name only recent blocks. An older one is still on the main chain of the full nodes.
  const mayBeOld = failure.code !== 'BLOCK_NOT_FOUND' && !found.isDropped && found.holders.length === 0;
  const holders = mayBeOld && isHash ? locate(testnet, 'latest').holders : found.holders;
  const others = holders.filter((holder) => holder !== testnet?.self);

  return (
    <DetailPage
      title={messages.ledger.blockTitle(found.height === null ? name.slice(0, 10) : count(found.height))}
    >
      {isReady ? (
        <div className="notice" role="status">
          <p>
            <strong>{explainAbsence(failure, isHash, found, tipHeight)}</strong>
          </p>
          {isHash && <Replacement hash={name} />}
          {testnet !== undefined && others.length > 0 && (
            <p>
              {mayBeOld || failure.code === 'HISTORY_NOT_KEPT' ? text.tryOn : text.openOn}{' '}
              <Nodes testnet={testnet} names={others} block={name} />
            </p>
          )}
          {isHash && !found.isDropped && found.height !== null && others.length === 0 && (
            <p>{text.noHolder}</p>
          )}
          {failure.code === 'BLOCK_NOT_FOUND' &&
            found.height !== null &&
            (isHash || found.height > tipHeight) && (
              <p>
                <MainChainLink height={found.height} tipHeight={tipHeight} />
              </p>
            )}
        </div>
      ) : (
        <p className="quiet">{messages.app.loading}</p>
      )}
      {isHash && (
        <section className="panel">
          <Copyable name={messages.ledger.hash} value={name} />
        </section>
      )}
    </DetailPage>
  );
}
