/** The peer graph beside the block tree: of the whole testnet with its controls, or else as this node knows them. */
import { useMemo } from 'react';
import { FaultBanner } from '../../app/fault-banner.tsx';
import { Await, Panel } from '../../app/parts.tsx';
import { messages } from '../../messages.ts';
import { isOutsideTestnet, type Testnet, useTestnet } from '../../rpc/testnet.ts';
import { ForkTree } from '../ledger/fork-tree.tsx';
import { BlockTree } from './block-tree.tsx';
import { buildGraph } from './graph.ts';
import { NodePanel } from './node-panel.tsx';
import { OwnPeers, PeerGraph } from './peer-graph.tsx';
import type { Selection } from './selection.ts';

const text = messages.network;

export function NetworkPictures({ selection }: { selection: Selection }) {
  const testnet = useTestnet('live');
  if (!isOutsideTestnet(testnet.error))
    return (
      <Await query={testnet}>{(data) => <TestnetPictures testnet={data} selection={selection} />}</Await>
    );

  return (
    <div className="grid pictures">
      <Panel title={text.graph}>
        <OwnPeers />
      </Panel>
      <Panel title={text.tree}>
        <ForkTree />
      </Panel>
    </div>
  );
}

function TestnetPictures({ testnet, selection }: { testnet: Testnet; selection: Selection }) {
  const graph = useMemo(() => buildGraph(testnet), [testnet]);

  return (
    <div>
      <FaultBanner keepsPlace />
      <div className="grid pictures operated">
        <Panel title={text.graph}>
          <div className="graph-and-node">
            <PeerGraph graph={graph} note={text.spread} selection={selection} />
            <NodePanel testnet={testnet} graph={graph} selection={selection} />
          </div>
        </Panel>
        <Panel title={text.tree}>
          <BlockTree network={testnet} />
        </Panel>
      </div>
    </div>
  );
}
