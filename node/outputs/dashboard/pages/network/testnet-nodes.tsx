/** The status reported by each testnet node. */
import type { LabNode } from '../../../../daemon/rpc/schema/lab.ts';
import { AccountLink, HashLink, Table } from '../../app/parts.tsx';
import { count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { readCondition } from './marks.tsx';

const text = messages.network;

export function NodeTable({ nodes }: { nodes: readonly LabNode[] }) {
  return (
    <Table
      caption={text.nodes}
      rows={nodes}
      keyOf={({ name }) => name}
      columns={[
        { title: text.node, cell: ({ name }) => name },
        {
          title: text.state,
          cell: (node) => (
            <span className={`state ${node.state}`} data-state={node.state}>
              {text.states[readCondition(node)]}
            </span>
          ),
        },
        {
          title: messages.market.member,
          cell: ({ member }) => (member === null ? '–' : <AccountLink account={member} />),
        },
        { title: text.roles, cell: ({ roles }) => roles.join(', ') },
        { title: text.height, numeric: true, cell: ({ height }) => (height === null ? '–' : count(height)) },
        {
          title: text.tip,
          cell: ({ hash }) => (hash === null ? '–' : <HashLink what="block" hash={hash} />),
        },
        {
          title: text.final,
          numeric: true,
          cell: ({ finalHeight }) => (finalHeight === null ? '–' : count(finalHeight)),
        },
        { title: text.peersShort, numeric: true, cell: ({ peers }) => count(peers.length) },
        { title: text.reorgs, numeric: true, cell: ({ reorgs }) => (reorgs === null ? '–' : count(reorgs)) },
      ]}
    />
  );
}
