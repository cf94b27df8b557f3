/** Handlers of `recovery_*`. */

import { dataFolder } from '../../inputs/config/data-folder.ts';
import { fromHex } from '../../platform/util/bytes.ts';
import type { NodeAccess } from '../access/node-access.ts';
import type { CheckpointFile } from '../rpc/schema/authorities.ts';
import type { HandlersOf, Result } from '../rpc/schema/methods.ts';
import {
  type CheckpointReview,
  newCheckpoint,
  requireAcceptable,
  reviewCheckpoint,
  signCheckpoint,
} from '../store/recovery/checkpoint.ts';
import { storeAccepted } from '../store/recovery/files.ts';
import { describeMinerChange } from './authorities.ts';
import { asOf, type Queries } from './queries.ts';
import { requireRegulatorKey } from './regulator/decrees.ts';

type Inspection = Result<'recovery_inspectFile'>;

function determineStatus(
  { isSynced, pending, missing }: CheckpointReview,
  isAccepted: boolean,
): Inspection['status'] {
  if (isSynced && pending.length === 0) return 'in-force';
  if (isAccepted) return 'accepted';
  return missing > 0 ? 'partly-signed' : 'signed';
}

function inspect(access: NodeAccess, file: CheckpointFile): Inspection {
  const { chain } = access.core;
  const review = reviewCheckpoint(chain, file);

  return {
    file,
    status: determineStatus(review, chain.checkpoints.has(fromHex(file.blockHash)!)),
    height: review.height,
    finalHeight: chain.finalOnDisk().height,
    changes: review.pending.map(describeMinerChange),
    signedBy: review.signedBy.map((key) => key.toHex()),
    missing: review.missing,
    asOf: asOf(access),
  };
}

export function recoveryHandlers({ access }: Queries): HandlersOf<'recovery'> {
  const sign = (file: CheckpointFile, confirmMinersLost = false) =>
    inspect(
      access,
      signCheckpoint(access.core.chain, file, requireRegulatorKey(access).signer, { confirmMinersLost }),
    );
  return {
    recovery_createFile: ({ confirmMinersLost }) => sign(newCheckpoint(access.core.chain), confirmMinersLost),
    recovery_signFile: ({ file, confirmMinersLost }) => sign(file, confirmMinersLost),
    recovery_inspectFile: ({ file }) => inspect(access, file),
    recovery_acceptFile({ file, trust }) {
      requireAcceptable(access.core.chain, file, { trust, isLight: access.config.roles.includes('light') });
      storeAccepted(dataFolder(access.dataDir).checkpoints, access.core.chain, file);
      return inspect(access, file);
    },
  };
}
