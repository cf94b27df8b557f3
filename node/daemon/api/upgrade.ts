/** Handlers of `upgrade_*`. */

import { openSteps } from '../../chain/market/windows.ts';
import { rulesOfState, stateVersion } from '../../chain/protocol/versions.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { genesisOf, type NodeAccess, tipState } from '../access/node-access.ts';
import { activationDateMs } from '../access/protocol-status.ts';
import type { HandlersOf, Result } from '../rpc/schema/methods.ts';
import type { UpgradeFile } from '../rpc/schema/upgrade.ts';
import { verifyUpgradeFile } from '../store/upgrade/signatures.ts';
import { chainName } from './node.ts';
import { asOf, type Queries } from './queries.ts';
import { requireRegulatorKey } from './regulator/decrees.ts';
import { explainRefusal } from './writes/refusals.ts';

type Inspection = Result<'upgrade_inspectFile'>;

function determineStatus(access: NodeAccess, file: UpgradeFile, missing: number): Inspection['status'] {
  if (stateVersion(tipState(access)) >= file.version) return 'activated';
  if (missing > 0) return 'partly-signed';
  return access.upgrade?.file()?.fromStep === file.fromStep ? 'installed' : 'signed';
}

function inspect(access: NodeAccess, file: UpgradeFile): Inspection {
  const { signedBy, missing } = verifyUpgradeFile(access.core, file);
  const activationMs = activationDateMs(genesisOf(access), file);

  return {
    file,
    chainName: chainName(access),
    status: determineStatus(access, file, missing),
    signedBy: signedBy.map((key) => key.toHex()),
    missing,
    activationMs,
    due: access.core.clockMs() >= activationMs,
    asOf: asOf(access),
  };
}

function sign(access: NodeAccess, file: UpgradeFile): Inspection {
  const signature = requireRegulatorKey(access).signer.sign(verifyUpgradeFile(access.core, file).message);
  return inspect(access, { ...file, signatures: [...new Set([...file.signatures, signature.toHex()])] });
}

function createFile(access: NodeAccess, fromStep: number): Inspection {
  const state = tipState(access);
  const current = stateVersion(state);
  if (rulesOfState(state).schedulesUpgrades) {
    throw new WattmeshError({
      code: 'UPGRADE_VERSION',
      message: `the chain already uses protocol ${current}, which needs no upgrade file`,
      remedy: 'for a later version use: wattmesh upgrade schedule',
    });
  }

  // Consensus accepts any step in a file, so a mistyped one would activate without notice.
  const genesis = genesisOf(access);
  const earliest = openSteps(genesis, access.core.clockMs()).end + 1 + genesis.params.timeLockSteps;
  if (fromStep < earliest) {
    throw explainRefusal({
      code: 'UPGRADE_TIME_LOCK',
      message: `step ${fromStep} is too early; step ${earliest} is the earliest`,
    });
  }

  const genesisHash = access.core.chain.genesis.idHex;
  return sign(access, {
    format: 'wattmesh-upgrade',
    genesisHash,
    version: current + 1,
    fromStep,
    signatures: [],
  });
}

export function upgradeHandlers({ access }: Queries): HandlersOf<'upgrade'> {
  return {
    upgrade_createFile: ({ fromStep }) => createFile(access, fromStep),
    upgrade_signFile: ({ file }) => sign(access, file),
    upgrade_inspectFile: ({ file }) => inspect(access, file),
    async upgrade_installFile({ file }) {
      if (access.upgrade === undefined) {
        throw new WattmeshError({
          code: 'UPGRADE_NOT_MINER',
          message: `node ${access.config.name} is not a miner and follows the upgrade without a file`,
          remedy: 'install the file on the miners',
        });
      }

      await access.upgrade.install(file);
      return inspect(access, file);
    },
  };
}
