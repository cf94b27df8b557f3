/** The status reported by each testnet node. */
import type { LabNode } from '../../../../daemon/rpc/schema/lab.ts';
import { listOthers } from '../../app/outage.tsx';
import { AccountLink, HashLink, Table } from '../../app/parts.tsx';
import { ledgerHref } from '../../app/urls.ts';
import { count, shortHash } from '../../format.ts';
import { messages } from '../../messages.ts';
import type { Testnet } from '../../rpc/testnet.ts';
import { NodeState } from './marks.tsx';

const text = messages.network;

/** A node's tip. One that this node does not follow opens on a full node that has it, if a browser can reach one. */
export function TipLink({ testnet, node: tip }: { testnet: Testnet; node: LabNode }) {
  const { hash, name } = tip;
  if (hash === null) return '–';

  const own = testnet.nodes.find((node) => node.name === testnet.self);
  const isOnOwnBranch = testnet.branches.some(
    ({ dropped, nodes }) => !dropped && nodes.includes(name) && nodes.includes(testnet.self),
  );
  const isHeld = isOnOwnBranch && (tip.height ?? 0) <= (own?.height ?? 0);

  const holders = listOthers(testnet).filter((node) => node.hash === hash && !node.roles.includes('light'));
  const holder = isHeld ? undefined : (holders.find((node) => node.name === name) ?? holders[0]);
  if (holder === undefined) return <HashLink what="block" hash={hash} />;

  return (
    <a href={`${holder.url}${ledgerHref('block', hash)}`} title={hash}>
      <code>{shortHash(hash)}</code>
    </a>
  );
}

export function NodeTable({ testnet, onChoose }: { testnet: Testnet; onChoose: (name: string) => void }) {
  const builds = new Set(testnet.nodes.flatMap(({ build }) => build ?? []));
  const buildColumn = { title: text.build, cell: ({ build }: LabNode) => build ?? '–' };

  return (
    <Table
      caption={text.nodes}
      rows={testnet.nodes}
      keyOf={({ name }) => name}
      columns={[
        {
          title: text.node,
          cell: ({ name }) => (
            <button type="button" className="link" onClick={() => onChoose(name)}>
              {name}
            </button>
          ),
        },
        {
          title: text.state,
          cell: (node) => <NodeState network={testnet} node={node} />,
        },
        {
          title: messages.market.member,
          cell: ({ member }) => (member === null ? '–' : <AccountLink account={member} />),
        },
        { title: text.roles, cell: ({ roles }) => roles.join(', ') },
        ...(builds.size > 1 ? [buildColumn] : []),
        { title: text.height, numeric: true, cell: ({ height }) => count(height) },
        {
          title: text.tip,
          cell: (node) => <TipLink testnet={testnet} node={node} />,
        },
        { title: text.final, numeric: true, cell: ({ finalHeight }) => count(finalHeight) },
        {
          title: text.peersShort,
          numeric: true,
          cell: ({ state, peers }) => count(state === 'up' ? peers.length : null),
        },
        { title: text.reorgs, numeric: true, cell: ({ reorgs }) => count(reorgs) },
      ]}
    />
  );
}
