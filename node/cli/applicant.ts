/** `member register` and `member status` for a folder that awaits admission, and so has no RPC server. */
import { accountName } from '../chain/protocol/accounts.ts';
import { awaitsAdmission, type DataFolder, dataFolder } from '../inputs/config/data-folder.ts';
import type { NodeOptions } from './options.ts';
import { resolveDataDir } from './paths.ts';

/** Null if the options select a node in another way. */
function selectFolder(options: NodeOptions): DataFolder | null {
  const selectsOther =
    options.rpc || (process.env.WATTMESH_RPC && !options['data-dir']) || options.node || options.dir;
  return selectsOther ? null : dataFolder(resolveDataDir(options['data-dir']));
}

/** Null if the node must be asked. It does not know a request id from before its admission. */
export async function registerApplicant(options: NodeOptions, requestId: string | undefined, waits: boolean) {
  const applicant = await findApplicant(options);
  if (applicant !== null) return applicant.register(requestId, waits);

  const { findApplication } = await import('../daemon/setup/admission/application-file.ts');
  const folder = selectFolder(options);
  const earlier = folder && findApplication(folder, requestId);
  return earlier && { ...earlier.answer, repeated: true, asOf: null };
}

/** Null if the options select an ordinary node. Results have the RPC methods' fields, without chain data. */
export async function findApplicant(options: NodeOptions) {
  const folder = selectFolder(options);
  if (folder === null || !awaitsAdmission(folder)) return null;

  const { readNodeConfig } = await import('../inputs/config/layers.ts');
  const { publicKeyHex, readNodeKeys } = await import('../daemon/setup/keys/keys-file.ts');
  const { applicationStatus, submitApplication } = await import('../daemon/setup/admission/applicant.ts');
  const { config } = readNodeConfig({ path: folder.config, env: process.env, settings: [] });
  const keys = await readNodeKeys(folder, config);
  const applicant = { folder, config, keys };
  return {
    async register(requestId: string | undefined, waits: boolean) {
      const sent = await submitApplication(applicant, requestId);

      if (waits) {
        const { pollUntil } = await import('./await-effect.ts');
        await pollUntil('the registration is in a block', async () => {
          const { status } = await applicationStatus(applicant);
          return status === 'registered' || status === 'admitted' ? status : null;
        });
      }
      return { ...sent, asOf: null };
    },
    async status() {
      const { member, openStep: _, ...status } = await applicationStatus(applicant);
      return {
        ...status,
        key: keys.account === null ? null : publicKeyHex(keys.account),
        member: member === null ? null : accountName(member),
        memberStatus: null,
        suspendedUntilStep: null,
        asOf: null,
      };
    },
  };
}
