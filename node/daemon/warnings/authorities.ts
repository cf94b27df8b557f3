/** Warnings about this node's part in miner changes, oracle changes and recoveries. */

import { isProven } from '../../chain/core/light/proven-state.ts';
import { authoritiesOf, indexOfKey } from '../../chain/protocol/authorities.ts';
import type { Miner } from '../../chain/protocol/types.ts';
import { equalBytes } from '../../platform/util/bytes.ts';
import { genesisOf, type NodeAccess, tipState } from '../access/node-access.ts';
import type { Warning } from '../rpc/schema/warnings.ts';
import { announcingWarnings } from './announcing.ts';

function recoveryWarnings({ core: { chain } }: NodeAccess): Warning[] {
  const awaited = chain.checkpoints.awaited();
  const block = awaited === null ? undefined : chain.node(awaited);
  if (block === undefined || block.height <= chain.final().height) return [];

  return [
    {
      code: 'RECOVERY_PENDING',
      message: `a peer builds on the recovery checkpoint ${awaited}, which this node has not accepted`,
      remedy: 'get the signed file from the regulator and run: wattmesh recovery accept FILE',
    },
  ];
}

function idleMinerWarnings(access: NodeAccess): Warning[] {
  const { core, config, signer } = access;
  if (!signer || core.mining() || config.roles.includes('miner')) return [];

  const isOwn = ({ key }: Miner) => equalBytes(key, signer.publicKey);
  const { miners } = core.chain.minerSchedule(core.chain.tip()).decreed;
  if (!miners.some(isOwn) || genesisOf(access).miners.some(isOwn)) return [];

  return [
    {
      code: 'MINER_IDLE',
      message: "the regulator made this node's key a miner, but the node does not mine",
      remedy: 'run it as a full node with mining.enabled set to true in node.json',
    },
  ];
}

function oracleWarnings(access: NodeAccess): Warning[] {
  const { config, oracleKey } = access;
  const state = tipState(access);
  if (oracleKey === undefined || !isProven(state)) return [];

  const number = indexOfKey(authoritiesOf(genesisOf(access), state).oracles, oracleKey);
  if (number === (config.oracle ?? -1)) return [];

  const [cause, remedy] =
    number < 0
      ? ['is not an oracle key', 'ask the regulator to add it, or set "oracle" to null in node.json']
      : [`belongs to oracle ${number}`, `set "oracle" to ${number} in node.json and restart`];
  return [{ code: 'ORACLE_KEY', message: `this node reports no prices: its key ${cause}`, remedy }];
}

export function authorityWarnings(access: NodeAccess): Warning[] {
  return [
    ...recoveryWarnings(access),
    ...idleMinerWarnings(access),
    ...oracleWarnings(access),
    ...announcingWarnings(access),
  ];
}
