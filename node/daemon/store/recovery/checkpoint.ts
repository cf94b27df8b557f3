/** Creates and verifies recovery checkpoints against a node's chain. */

import { listNewestByAuthor, quorumOf } from '../../../chain/consensus/finality.ts';
import { ancestorAt } from '../../../chain/consensus/header-chain.ts';
import {
  type ChangedSet,
  heightOf,
  listChangesUpTo,
  pendingSets,
} from '../../../chain/consensus/miner-set.ts';
import type { Chain } from '../../../chain/core/chain.ts';
import { ifReadable } from '../../../chain/core/header-archive.ts';
import { isProven } from '../../../chain/core/light/proven-state.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { authoritiesOf } from '../../../chain/protocol/authorities.ts';
import { blockId } from '../../../chain/protocol/codec.ts';
import { type Signer, signingMessage, verifySignature } from '../../../chain/protocol/signing.ts';
import { adviseWait } from '../../../platform/time/waiting.ts';
import { equalBytes, fromHex } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import type { CheckpointFile } from '../../rpc/schema/authorities.ts';

export interface CheckpointReview {
  /** Null unless the block is a miner change on the best known branch. */
  height: number | null;
  /** The changes that it would apply; empty if it is unknown or already in force. */
  pending: ChangedSet[];
  /** Whether this node has the state at or above the block, and so knows the regulators entitled to sign it. */
  isSynced: boolean;
  signedBy: Uint8Array[];
  missing: number;
}

const hashOf = ({ signed }: ChangedSet): string => blockId(signed.header).toHex();

const messageOf = ({ rules }: Chain, { blockHash }: CheckpointFile): Uint8Array =>
  signingMessage('checkpoint', rules.genesisRoot, fromHex(blockHash)!);

/** Throws RECOVERY_CHAIN. */
export function reviewCheckpoint(chain: Chain, file: CheckpointFile): CheckpointReview {
  if (file.genesisHash !== chain.genesis.idHex) {
    throw new WattmeshError({
      code: 'RECOVERY_CHAIN',
      message: `the checkpoint is for chain ${file.genesisHash}, but this node runs ${chain.genesis.idHex}`,
      remedy: "use the file from this community's regulator, or select another node",
    });
  }

  const { genesis, verifier } = chain.rules;
  // The best branch always contains this node's final block.
  const schedule = chain.minerSchedule(chain.bestHeader());
  const set = listChangesUpTo(schedule.decreed).find((change) => hashOf(change) === file.blockHash);
  const height = set === undefined ? null : heightOf(set);

  const { state } = chain.execution(chain.tip());
  const { regulators, regulatorThreshold } = isProven(state) ? authoritiesOf(genesis, state) : genesis;
  const message = messageOf(chain, file);
  const signatures = [...new Set(file.signatures)].map((hex) => fromHex(hex)!);
  const signedBy = regulators.filter((publicKey) =>
    signatures.some((signature) => verifySignature(verifier, { publicKey, message, signature })),
  );

  return {
    height,
    pending: pendingSets(schedule).filter((change) => height !== null && heightOf(change) <= height),
    isSynced:
      height !== null &&
      isProven(state) &&
      ifReadable(() => ancestorAt(chain.tip(), height))?.idHex === file.blockHash,
    signedBy,
    missing: Math.max(0, regulatorThreshold - signedBy.length),
  };
}

const notSynced = ({ blockHash }: CheckpointFile, remedy: string) =>
  new WattmeshError({
    code: 'RECOVERY_BLOCK',
    message: `block ${blockHash} is not a miner change on the chain that this node has verified`,
    remedy,
  });

/** An unsigned checkpoint on the last pending change. Throws RECOVERY_NOT_NEEDED. */
export function newCheckpoint(chain: Chain): CheckpointFile {
  const last = pendingSets(chain.minerSchedule(chain.tip())).at(-1);
  if (last === undefined) {
    throw new WattmeshError({
      code: 'RECOVERY_NOT_NEEDED',
      message: 'there is no pending miner change to apply',
      remedy: 'if miners are lost, first run for each: wattmesh regulator miner replace OLD NEW',
    });
  }

  return {
    format: 'wattmesh-checkpoint',
    genesisHash: chain.genesis.idHex,
    blockHash: hashOf(last),
    signatures: [],
  };
}

/** A miner counts as missing if it authored none of the most recent blocks, this many per miner. */
const RECENT_BLOCKS_PER_MINER = 3;

/**
 * Missing miners that form a quorum may be finalising a chain of their own. Missing are those that the checkpoint
 * removes, and those without a recent block above it. Throws RECOVERY_MAY_SPLIT.
 */
function requireMinority(chain: Chain, checkpoint: ChangedSet): void {
  const tip = chain.tip();
  const miners = chain.miners(tip);
  const lowest = Math.max(heightOf(checkpoint), tip.height - RECENT_BLOCKS_PER_MINER * miners.length) + 1;
  const authors = new Set(listNewestByAuthor(tip, lowest, miners.length).map(({ author }) => author));
  const missing = miners.filter(
    ({ member, key }) => !authors.has(member) || !checkpoint.miners.some((kept) => equalBytes(kept.key, key)),
  );

  const quorum = quorumOf(miners.length);
  if (missing.length < quorum) return;

  const names = missing.map(({ member }) => accountName(member));
  throw new WattmeshError({
    code: 'RECOVERY_MAY_SPLIT',
    message:
      `${missing.length} of ${miners.length} miners are missing (${names.join(', ')}), and ${quorum} are a quorum. ` +
      'If they are only cut off from this node, they finalise their own chain, and a recovery splits the community for good',
    remedy:
      'an outage needs no recovery: the chain heals by itself when they reconnect. Ask their operators, and only if these nodes will never run again, repeat with --confirm-miners-lost',
    details: { missing: names, quorum },
  });
}

/** A checkpoint in force can be signed again, for joiners that know other regulator keys. */
export function signCheckpoint(
  chain: Chain,
  file: CheckpointFile,
  signer: Signer,
  { confirmMinersLost }: { confirmMinersLost: boolean },
): CheckpointFile {
  const { height, pending, isSynced } = reviewCheckpoint(chain, file);
  if (height === null || !isSynced)
    throw notSynced(file, 'let the node sync; if the block was reorganised away, create a new checkpoint');

  const tip = chain.tip();
  const { sinceHeight } = chain.minerSchedule(tip);
  if (pending.length > 0 && chain.justifiedHeight(tip) >= Math.max(height, sinceHeight)) {
    throw new WattmeshError({
      code: 'RECOVERY_NOT_NEEDED',
      message: 'a quorum of the current miners has voted for this change, so a recovery would be unsafe',
      remedy: `${adviseWait()} for it to take effect; if a miner was lost since, replace it too and create a new checkpoint`,
    });
  }

  const wait = Math.max(height, sinceHeight) + chain.rules.genesis.params.finalityDepth - tip.height;
  if (pending.length > 0 && wait > 0) {
    throw new WattmeshError({
      code: 'RECOVERY_TOO_EARLY',
      message: 'the last miner change is too recent: it may still be reorganised, or become final by itself',
      remedy: `retry after ${wait} more block(s)`,
    });
  }

  if (pending.length > 0 && !confirmMinersLost) requireMinority(chain, pending.at(-1)!);
  return {
    ...file,
    signatures: [...new Set([...file.signatures, signer.sign(messageOf(chain, file)).toHex()])],
  };
}

/**
 * A node that has not synced to the checkpoint may know only retired regulator keys, so there the operator vouches for
 * the block hash instead. A light node needs both checks: it takes the regulator keys from its tip, whose state one
 * miner can invent. Throws RECOVERY_CHAIN, RECOVERY_BLOCK or RECOVERY_QUORUM.
 */
export function requireAcceptable(
  chain: Chain,
  file: CheckpointFile,
  { trust, isLight }: { trust: string | undefined; isLight: boolean },
): void {
  const { isSynced, signedBy, missing } = reviewCheckpoint(chain, file);
  if (trust !== undefined && trust.toLowerCase() !== file.blockHash) {
    throw new WattmeshError({
      code: 'RECOVERY_BLOCK',
      message: `the checkpoint is for block ${file.blockHash}, not the trusted ${trust}`,
      remedy: 'confirm the file and the hash with the regulator',
    });
  }

  if (isLight && trust === undefined) {
    throw new WattmeshError({
      code: 'RECOVERY_BLOCK',
      message: 'a light node cannot verify the regulator keys while blocks are not final',
      remedy: 'get the block hash from the regulator, not from the file, and add --trust HASH',
    });
  }

  if (!isSynced && trust === undefined) {
    throw notSynced(
      file,
      'let the node sync; on a new snapshot node, get the hash from the regulator and add --trust HASH',
    );
  }

  if (!isSynced || missing === 0) return;
  throw new WattmeshError({
    code: 'RECOVERY_QUORUM',
    message: `the checkpoint has ${signedBy.length} of ${signedBy.length + missing} required valid regulator signatures`,
    remedy: 'have another regulator run: wattmesh recovery sign FILE',
  });
}
