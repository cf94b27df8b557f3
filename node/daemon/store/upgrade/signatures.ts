/** Verifies an upgrade file against a chain's genesis. */
import type { Core } from '../../../chain/core/node.ts';
import { checkUpgradeFileBody } from '../../../chain/market/rules/upgrade.ts';
import { upgradeFileBody } from '../../../chain/market/upgrade.ts';
import { transactionMessage, verifySignature } from '../../../chain/protocol/signing.ts';
import type { Transaction } from '../../../chain/protocol/types.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import type { UpgradeFile } from '../../rpc/schema/upgrade.ts';

export interface VerifiedUpgrade {
  /** The message that regulators sign. */
  message: Uint8Array;
  /** Distinct signers' keys, in genesis order. */
  signedBy: Uint8Array[];
  missing: number;
  /** Has at most the threshold of signatures, in genesis order, as consensus requires. */
  transaction: Transaction;
}

/** Throws UPGRADE_CHAIN, UPGRADE_VERSION or UPGRADE_SIGNATURE. */
export function verifyUpgradeFile({ chain }: Core, file: UpgradeFile): VerifiedUpgrade {
  const { genesis, genesisRoot, verifier } = chain.rules;
  if (file.genesisHash !== chain.genesis.idHex) {
    throw new WattmeshError({
      code: 'UPGRADE_CHAIN',
      message: `the upgrade file is for chain ${file.genesisHash}, but this node runs ${chain.genesis.idHex}`,
      remedy: "use the file from this community's regulator, or select another node",
    });
  }

  const remedy = 'get an unmodified copy from the regulator; a different step needs a new file';
  const body = upgradeFileBody({ version: file.version, fromStep: file.fromStep });
  const violation = checkUpgradeFileBody(body);
  if (violation !== null) throw new WattmeshError({ ...violation, remedy });

  const message = transactionMessage(genesisRoot, body);
  const signatures = new Map<Uint8Array, Uint8Array>();
  for (const hex of new Set(file.signatures)) {
    const signature = fromHex(hex)!;
    const key = genesis.regulators.find((publicKey) =>
      verifySignature(verifier, { publicKey, message, signature }),
    );
    if (key === undefined) {
      throw new WattmeshError({
        code: 'UPGRADE_SIGNATURE',
        message: `signature ${file.signatures.indexOf(hex) + 1} of the upgrade file is invalid: the file was changed, or the signer is not a regulator`,
        remedy,
      });
    }
    signatures.set(key, signature);
  }

  const signedBy = genesis.regulators.filter((key) => signatures.has(key));
  const quorum = signedBy.slice(0, genesis.regulatorThreshold);
  return {
    message,
    signedBy,
    missing: genesis.regulatorThreshold - quorum.length,
    transaction: { body, signatures: quorum.map((key) => signatures.get(key)!) },
  };
}

/** Throws UPGRADE_QUORUM and the errors of `verifyUpgradeFile`. */
export function upgradeTransaction(core: Core, file: UpgradeFile): Transaction {
  const { signedBy, missing, transaction } = verifyUpgradeFile(core, file);
  if (missing === 0) return transaction;

  throw new WattmeshError({
    code: 'UPGRADE_QUORUM',
    message: `the upgrade file has ${signedBy.length} of ${signedBy.length + missing} required regulator signatures`,
    remedy: 'have another regulator run: wattmesh upgrade sign FILE',
  });
}
