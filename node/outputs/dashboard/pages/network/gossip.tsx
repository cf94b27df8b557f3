/** Each testnet node's block propagation and traffic. */
import type { LabNode } from '../../../../daemon/rpc/schema/lab.ts';
import { Table } from '../../app/parts.tsx';
import { count, duration } from '../../format.ts';
import { messages } from '../../messages.ts';
import type { Testnet } from '../../rpc/testnet.ts';
import { hasFinding } from './marks.tsx';

const text = messages.network.gossip;

function formatTraffic(gossip: LabNode['gossip']): string {
  const rates = [gossip?.receivedBytesPerSecond ?? null, gossip?.sentBytesPerSecond ?? null];
  return rates.includes(null) ? '–' : rates.map((bytes) => count(bytes! / 1000, 1)).join(' / ');
}

export function GossipTable({ testnet }: { testnet: Testnet }) {
  // Only the nodes of a local testnet have a known process.
  const isLocal = testnet.nodes.some(({ pid }) => pid !== null);
  const drawName = ({ name }: LabNode) => (
    <>
      {name} {hasFinding(testnet, 'slow', name) && <span className="state down">{text.slow}</span>}
    </>
  );

  return (
    <>
      <Table
        caption={text.title}
        rows={testnet.nodes}
        keyOf={({ name }) => name}
        columns={[
          { title: messages.network.node, cell: drawName },
          { title: text.own, numeric: true, cell: ({ gossip }) => duration(gossip?.ownBlocksMs ?? null) },
          {
            title: text.others,
            numeric: true,
            cell: ({ gossip }) => duration(gossip?.otherBlocksMs ?? null),
          },
          { title: text.traffic, numeric: true, cell: ({ gossip }) => formatTraffic(gossip) },
        ]}
      />
      <p className="quiet">
        {text.hint} {!isLocal && text.clocks}
      </p>
    </>
  );
}
