/** Whether, and as which member, this node may author a block. */

import { equalBytes } from '../../platform/util/bytes.ts';
import type { HeaderNode } from '../consensus/header-chain.ts';
import { pendingSets } from '../consensus/miner-set.ts';
import { blockId } from '../protocol/codec.ts';
import type { Signer } from '../protocol/signing.ts';
import type { Miner } from '../protocol/types.ts';
import type { Chain } from './chain.ts';

export interface MinerKeys {
  readonly signer: Signer;
  /** The replacement key during a rotation. */
  readonly nextSigner?: Signer | null | undefined;
}

export interface MinerIdentity {
  readonly member: number;
  readonly signer: Signer;
  readonly minerCount: number;
  /** Present if the block must signal the recovery from this checkpoint. */
  readonly checkpoint?: Uint8Array;
}

export function findMinerIdentity(miners: readonly Miner[], keys: MinerKeys): MinerIdentity | null {
  for (const signer of [keys.signer, keys.nextSigner]) {
    const miner = signer && miners.find(({ key }) => equalBytes(key, signer.publicKey));
    if (miner) return { member: miner.member, signer, minerCount: miners.length };
  }
  return null;
}

/**
 * Chooses the member and key that sign the next block, and whether it signals a recovery; null if this node may not
 * mine. Only the miners that a recovery adds signal it, or any miner if it adds none. The others can therefore accept
 * the checkpoint over days without forking away from those that have not yet.
 */
export function chooseMinerIdentity(chain: Chain, parent: HeaderNode, keys: MinerKeys): MinerIdentity | null {
  const schedule = chain.minerSchedule(parent);
  const { miners } = schedule.inForce;
  const seat = findMinerIdentity(miners, keys);

  const accepted = pendingSets(schedule).findLast(({ signed }) =>
    chain.checkpoints.has(blockId(signed.header)),
  );
  if (accepted === undefined) return seat;

  const addsKey = accepted.miners.some(({ key }) => !miners.some((old) => equalBytes(old.key, key)));
  const recovered = findMinerIdentity(accepted.miners, keys);
  if (recovered === null || (addsKey && recovered.signer === seat?.signer)) return seat;
  return { ...recovered, checkpoint: blockId(accepted.signed.header) };
}
