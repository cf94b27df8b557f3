/** The closing lines of `testnet up`: the nodes, and how to reach them. */

import { accountName } from '../../node/chain/protocol/accounts.ts';
import type { Manifest } from '../../node/inputs/community/manifest.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { readToken } from '../../node/inputs/config/running-file.ts';
import { tableLines } from '../../node/outputs/reports/terminal/table.ts';
import type { PacedMark } from './paced-mark.ts';
import { chooseFrontNode, dashboardLine, type UpNode } from './up.ts';

/** A longer table would scroll out of sight; the full nodes come first. */
const MAX_ROWS = 20;

/** Gives the dashboard's address and token. Only a terminal gets the token, since other output may end up in a log. */
function describeDashboard(nodes: readonly UpNode[], isTerminal: boolean): string[] {
  const { dataDir } = chooseFrontNode(nodes);
  const token = isTerminal ? readToken(dataDir) : null;

  return token === null
    ? [dashboardLine(nodes), `Token for the dashboard's buttons: ${dataFolder(dataDir).token}`]
    : [`${dashboardLine(nodes)}#token=${token}`];
}

/** Lists the nodes and how to reach them. */
export function describeUp(
  manifest: Manifest,
  nodes: readonly UpNode[],
  isTerminal: boolean,
  paced: PacedMark | null = null,
): string[] {
  const rows = nodes.slice(0, MAX_ROWS).map(({ name, roles, rpc, p2p }) => {
    const member = manifest.nodes.find((node) => node.name === name)?.member ?? null;
    return [
      name,
      member === null ? '-' : accountName(member),
      roles.join(','),
      rpc,
      p2p.replace(/\/p2p\/.*/, ''),
    ];
  });
  const unlisted = nodes.length - rows.length;

  const { rpc } = chooseFrontNode(nodes);
  const request = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'chain_getInfo' });

  return [
    nodes.length === 1 ? '1 node is up' : `${nodes.length} nodes are up`,
    ...tableLines(['NODE', 'MEMBER', 'ROLES', 'JSON-RPC', '?P2P'], rows),
    ...(unlisted === 0 ? [] : [`and ${unlisted} more; "wattmesh testnet status" lists all`]),
    '',
    `JSON-RPC:  curl ${rpc} -H 'content-type: application/json' -d '${request}'`,
    ...describeDashboard(nodes, isTerminal),
    ...(paced === null
      ? []
      : [
          `${paced.manualClock ? 'The clock is manual. To advance it' : 'To advance the clock'}: wattmesh testnet advance --steps 3`,
        ]),
    'Status: wattmesh testnet status    Stop: wattmesh testnet down',
  ];
}
