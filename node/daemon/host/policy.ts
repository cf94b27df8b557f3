/** Runs the regulator of a node: the file of the `policyFile` setting, or else a built-in policy. */
import { resolve } from 'node:path';
import { readHomeModel } from '../../inputs/community/model-file.ts';
import { hashPolicyFile } from '../../inputs/community/testnet-file.ts';
import { markBug } from '../../platform/util/bugs.ts';
import { genesisOf, type NodeAccess, tipState } from '../access/node-access.ts';
import { followChain } from '../api/regulator/policy-follower.ts';
import { loadPolicyFile, type PolicyFile } from '../roles/policy/file.ts';
import { createObjectiveRegulator, hasAnnouncingObjective } from '../roles/policy/objective-regulator.ts';
import { createRegulator, type Regulator } from '../roles/policy/regulator.ts';
import { whyCannotAnnounce } from '../warnings/announcing.ts';
import type { Assembly } from './assembly.ts';
import type { TestnetObserver } from './testnet.ts';

type Follow = () => Promise<void>;

/** Logs each step's result. */
function followFile(
  { config, folder, log }: Assembly,
  access: NodeAccess,
  file: PolicyFile,
  testnet: TestnetObserver | null,
): Follow {
  const fileHash = hashPolicyFile(resolve(folder.root, config.policyFile!));
  const regulator = createRegulator(genesisOf(access), file, (result) => {
    const fields = { event: 'policy', policy: file.name, measure: file.measure ?? null, result } as const;
    testnet?.onPolicy({ ...fields, fileHash });

    const isReduced = result.notices.some(({ reason }) => reason !== 'settled');
    if (result.error !== null) log.error(fields, `policy failed at step ${result.step}: ${result.error}`);
    else if (result.isReorganised)
      log.warn(fields, 'policy decision is final, but its step settled differently');
    else if (isReduced) log.warn(fields, 'policy decision is final; some incentives were skipped or capped');
    else log.info(fields, 'policy decision is final');
  });

  return followChain(access, regulator);
}

function createBuiltInRegulator(access: NodeAccess): Regulator {
  const { nodePolicy, protectMembers, feeds } = access.config;
  const history = readHomeModel(access.dataDir, feeds)?.start?.history;
  return createObjectiveRegulator(genesisOf(access), { nodePolicy, protectMembers, history });
}

/** The objective, the protocol and the regulator's keys may change while the node runs. */
function followObjective(access: NodeAccess): Follow {
  let follow: Follow | null = null;
  return async () => {
    if (whyCannotAnnounce(access) !== null || access.unready().length > 0) return;
    // A sole miner is ready without a full peer, but announces no incentives by itself.
    if (access.network.meshPeers('block').length === 0) return;

    if (hasAnnouncingObjective(tipState(access), access.config.nodePolicy))
      follow ??= followChain(access, createBuiltInRegulator(access));
    await follow?.();
  };
}

/** Returns the handler for new tips; null without a file or a regulator key. Throws POLICY_*, REGULATOR_KEY_*. */
export function startPolicy(
  assembly: Assembly,
  access: NodeAccess,
  testnet: TestnetObserver | null = null,
): (() => void) | null {
  const { config, folder, log, teardown, options } = assembly;
  const { policyFile } = config;
  if (policyFile === undefined && access.regulator === undefined) return null;

  const file =
    policyFile === undefined ? null : loadPolicyFile(resolve(folder.root, policyFile), config.feeds.seed);

  let running = Promise.resolve();
  let isStopped = false;
  const stop = () => {
    isStopped = true;
    // The runtime of a killed node has already stopped, and would never answer a submission.
    return options.killed?.aborted ? file?.close() : running.then(file?.close);
  };
  teardown.add('policy', stop);

  const follow = file === null ? followObjective(access) : followFile(assembly, access, file, testnet);
  return () => {
    if (isStopped) return;
    running = running
      .then(follow)
      .catch((err) =>
        log.warn(markBug(err), 'policy transactions not submitted; retrying at the next block'),
      );
  };
}
