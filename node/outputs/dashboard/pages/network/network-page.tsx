/** The network: who reaches whom and which branches they follow, with a testnet's controls; then block shares and this node's health. */

import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { spanText } from '../../../../platform/util/time.ts';
import { useDisplayName } from '../../app/names.ts';
import { Await, Figure, Figures, Panel, Table } from '../../app/parts.tsx';
import { NodeWarnings } from '../../app/warnings.tsx';
import { clockCell, count, duration, share } from '../../format.ts';
import { nodes as controls } from '../../messages/nodes.ts';
import { messages } from '../../messages.ts';
import { useEnding } from '../../rpc/ended.ts';
import { useRpc } from '../../rpc/queries.ts';
import { isOutsideTestnet, useTestnet } from '../../rpc/testnet.ts';
import { SeedsPanel } from '../seeds/seeds.tsx';
import { BlockAges } from './block-ages.tsx';
import { DETAILS_PACE } from './details-pace.ts';
import { GossipTable } from './gossip.tsx';
import { GuestPanel, nameGuests } from './guests.tsx';
import { Health } from './health.tsx';
import { Miners } from './miners.tsx';
import { NetworkPictures } from './pictures.tsx';
import { useSelection } from './selection.ts';
import { NodeTable } from './testnet-nodes.tsx';
import { Toolbar } from './toolbar.tsx';

const text = messages.network;

export default function NetworkPage() {
  const { data: testnet, error } = useTestnet();
  const hasEnded = useEnding() !== undefined;
  const known = testnet === undefined ? [] : [...testnet.nodes, ...nameGuests(testnet)];
  const selection = useSelection(known.map(({ name }) => name));

  const showNode = (name: string) => {
    selection.replace([name]);
    const panel = document.querySelector<HTMLElement>('.node-facts');
    panel?.focus({ preventScroll: true });
    panel?.scrollIntoView({ block: 'center' });
  };

  return (
    <>
      <div className="heading network-heading">
        <h1>{text.title}</h1>
        {testnet && <Toolbar testnet={testnet} selection={selection} />}
      </div>
      {hasEnded ? (
        <p className="below">
          {controls.ended} <code>wattmesh testnet up</code>
        </p>
      ) : (
        <NetworkPictures selection={selection} />
      )}
      <NodeWarnings />
      <ChainFigures />
      <div className="grid">
        {!hasEnded && (
          <>
            <Panel title={text.health}>
              <Health />
            </Panel>
            {testnet && (
              <Panel title={text.gossip.title}>
                <GossipTable testnet={testnet} />
              </Panel>
            )}
            {isOutsideTestnet(error) && (
              <Panel title={text.ages}>
                <BlockAges />
              </Panel>
            )}
            <SeedsPanel />
          </>
        )}
        <Panel title={text.miners} wide>
          <Miners />
        </Panel>
        {testnet && (
          <Panel title={text.nodes} wide>
            <NodeTable testnet={testnet} onChoose={showNode} />
          </Panel>
        )}
        {testnet && <GuestPanel network={testnet} />}
        {!hasEnded && (
          <Panel title={text.peers} wide>
            <Peers />
          </Panel>
        )}
      </div>
    </>
  );
}

/** On a running testnet, the losses are those of the node that had the most. */
function Losses({ info }: { info: Result<'chain_getInfo'> }) {
  const nodes = useTestnet().data?.nodes ?? [];
  const findMost = (key: 'staleBlocks' | 'reorgs' | 'maxReorgDepth') =>
    count(Math.max(info[key], ...nodes.map((node) => node[key] ?? 0)));

  const { run, areReorgsKnown = true } = info.ended ?? {};
  const unknown = { value: '–', hint: text.notRecorded };
  const stale = run
    ? text.staleShare(share(10_000 * (run.blocksStale / run.blocksMined || 0)), count(run.blocksMined))
    : nodes.length > 0
      ? text.mostOfAny
      : text.staleHint;

  return (
    <>
      <Figure
        label={text.stale}
        href="/ledger"
        {...(run || areReorgsKnown ? { value: findMost('staleBlocks'), hint: stale } : unknown)}
      />
      <Figure
        label={text.reorgs}
        href="/ledger"
        {...(areReorgsKnown
          ? { value: findMost('reorgs'), hint: text.deepest(findMost('maxReorgDepth')) }
          : unknown)}
      />
    </>
  );
}

function ChainFigures() {
  const info = useRpc('chain_getInfo', {});
  const self = useTestnet().data?.self ?? text.thisNode;
  return (
    <Await query={info}>
      {(data) => (
        <Figures source={data.asOf}>
          <Figure
            label={text.onNode(text.height, self)}
            value={count(data.height)}
            href={`/ledger?block=${data.hash}`}
          />
          <Figure
            label={text.onNode(text.final, self)}
            value={count(data.finalHeight)}
            hint={text.finalHint(count(data.finality.quorum), count(data.finality.depth))}
            href={`/ledger?block=${data.finalHash}`}
          />
          <Figure label={text.spacing} value={duration(data.meanBlockMs)} />
          <Losses info={data} />
        </Figures>
      )}
    </Await>
  );
}

function PeerName({ peerId }: { peerId: string }) {
  const name = useDisplayName()(peerId);
  return name === peerId ? (
    <code title={peerId}>{peerId.slice(-10)}</code>
  ) : (
    <span title={peerId}>{name}</span>
  );
}

function Peers() {
  const peers = useRpc('net_peers', {}, DETAILS_PACE);
  return (
    <Await query={peers}>
      {(rows) => (
        <Table
          caption={text.peers}
          rows={rows}
          keyOf={({ peerId }) => peerId}
          empty={text.noPeers}
          columns={[
            { title: text.peer, cell: ({ peerId }) => <PeerName peerId={peerId} /> },
            {
              title: text.address,
              wrap: true,
              cell: ({ address }) => <code title={address}>{address.replace(/\/p2p\/[^/]*/g, '')}</code>,
            },
            { title: text.direction, cell: ({ direction }) => text.directions[direction] },
            { title: `${text.since} (UTC)`, cell: ({ connectedAtMs }) => clockCell(connectedAtMs) },
            { title: text.mesh, cell: ({ meshTopics }) => meshTopics.join(', ') },
            { title: text.roundTrip, numeric: true, cell: ({ rttMs }) => duration(rttMs) },
            {
              title: text.measured,
              numeric: true,
              cell: ({ rttAgeMs }) => (rttAgeMs === null ? '–' : text.ago(spanText(rttAgeMs))),
            },
            { title: text.score, numeric: true, cell: ({ score }) => count(score) },
          ]}
        />
      )}
    </Await>
  );
}
