/** Handlers of `mining_*`. */

import { isMinerChange } from '../../chain/market/rules/authorities.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { isKey } from '../../chain/protocol/authorities.ts';
import { payloadOf } from '../../chain/protocol/codec.ts';
import { adviseWait } from '../../platform/time/waiting.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { type NodeAccess, tipState } from '../access/node-access.ts';
import type { HandlersOf } from '../rpc/schema/methods.ts';
import { keepsSeat } from '../warnings/miner-seats.ts';
import { asOf, type Queries } from './queries.ts';
import { listWaitingDecrees } from './regulator/decree-queue.ts';

/** The member that this node mines as; null if it may not mine. */
function findAuthorName(access: NodeAccess): string | null {
  const member = access.miner === null ? null : access.core.author();
  return member === null ? null : accountName(member);
}

/** Finds the node's miner; null while it is on standby, without the role and without a seat from the regulator. */
function findMiner(access: NodeAccess): NodeAccess['miner'] {
  return access.config.roles.includes('miner') || findAuthorName(access) !== null ? access.miner : null;
}

/** Whether the regulator has given a seat that does not count yet: its decree is waiting for a block, or for finality. */
function awaitsSeat(access: NodeAccess, member: number): boolean {
  const { chain } = access.core;
  if (chain.miners(chain.tip()).some((miner) => miner.member === member)) return false;

  const changes = listWaitingDecrees(access)
    .filter((body) => isMinerChange({ body }))
    .map((body) => payloadOf(body, 'authority'));
  return (
    keepsSeat(tipState(access), member) ||
    changes.some((change) => isKey(change.newKey) && change.member === member)
  );
}

function adviseOnSeat(access: NodeAccess): string {
  const { member } = access.config;
  if (access.miner === null) return 'a light node cannot mine; use a full node';
  if (member !== null && awaitsSeat(access, member))
    return `${adviseWait()}: its seat is pending, and it starts by itself once that is final; see: wattmesh regulator authorities`;

  const seat = `the regulator gives it a miner's seat: wattmesh regulator miner add ${member === null ? 'MEMBER' : accountName(member)}`;
  return member === null
    ? `first it must be admitted: wattmesh member status; then ${seat}`
    : `it starts by itself once ${seat}`;
}

function switchMining(access: NodeAccess, on: boolean): { enabled: boolean } {
  if (findMiner(access) === null) {
    throw new WattmeshError({
      code: 'MINING_DISABLED',
      message: 'this node has no miner',
      remedy: adviseOnSeat(access),
    });
  }

  access.setMining(on);
  return { enabled: access.core.mining() };
}

export function miningHandlers({ access }: Queries): HandlersOf<'mining'> {
  return {
    mining_getInfo() {
      const stats = findMiner(access)?.stats() ?? null;
      const { blocksMined, blocksStale } = access.core.stats();

      return {
        enabled: stats !== null && access.core.mining(),
        member: findAuthorName(access),
        hashesPerSecond: Math.round(stats?.hashesPerSecond ?? 0),
        declaredHashesPerSecond:
          stats === null || stats.declaredHashesPerSecond === null
            ? null
            : Math.round(stats.declaredHashesPerSecond),
        hashesTotal: stats?.hashesTotal ?? 0,
        hasher: stats?.hasher ?? null,
        blocksMined,
        blocksStale,
        currentHeight: access.core.chain.tip().height + 1,
        asOf: asOf(access),
      };
    },
    mining_getOmissions() {
      const { toleranceMs, authors } = access.core.omissions();
      const named = authors.map((entry) => ({ ...entry, author: accountName(entry.author) }));
      return { toleranceMs, authors: named, asOf: asOf(access) };
    },
    mining_start: () => switchMining(access, true),
    mining_stop: () => switchMining(access, false),
  };
}
