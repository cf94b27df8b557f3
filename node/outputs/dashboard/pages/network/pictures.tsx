/** The peer graph beside the block tree: of the whole testnet, or else as this node knows them. */
import { Await, Panel } from '../../app/parts.tsx';
import { messages } from '../../messages.ts';
import { isOutsideTestnet, useTestnet } from '../../rpc/testnet.ts';
import { ForkTree } from '../ledger/fork-tree.tsx';
import { BlockTree } from './block-tree.tsx';
import { OwnPeers, TestnetGraph } from './peer-graph.tsx';

const text = messages.network;

export function NetworkPictures() {
  const testnet = useTestnet('live');
  const isAlone = isOutsideTestnet(testnet.error);
  return (
    <>
      <Panel title={text.graph}>
        {isAlone ? <OwnPeers /> : <Await query={testnet}>{(data) => <TestnetGraph network={data} />}</Await>}
      </Panel>
      <Panel title={text.tree}>
        {isAlone ? <ForkTree /> : <Await query={testnet}>{(data) => <BlockTree network={data} />}</Await>}
      </Panel>
    </>
  );
}
