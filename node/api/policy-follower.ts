/** Connects a policy to the regulator's node, real or simulated. */
import type { RegulatorAction } from '../protocol/receipts.ts';
import { transactionMessage } from '../protocol/signing.ts';
import { type NodeAccess, tipState } from '../services/node-access.ts';
import type { Regulator } from '../services/policy/regulator.ts';
import { WattmeshError } from '../util/errors.ts';
import { refusedAct } from './admin-transactions.ts';
import { tipAuthorities } from './authorities.ts';
import { waitingDecrees } from './decree-queue.ts';
import { blocksFrom } from './history/branch.ts';
import { createReceiptWalk } from './receipt-walk.ts';
import { ownKey } from './regulator-transactions.ts';

/**
 * Returns a function to call after new blocks, one call at a time. It shows final blocks to the policy, then signs and
 * submits its transactions. If it throws, the next call retries. Throws REGULATOR_KEY_*, POLICY_UNSUPPORTED.
 */
export function followChain(access: NodeAccess, regulator: Regulator): () => Promise<void> {
  const { chain } = access.core;
  const { signer } = ownKey(access);
  if (tipAuthorities(access).regulatorThreshold > 1 || access.config.roles.includes('light')) {
    throw new WattmeshError({
      code: 'POLICY_UNSUPPORTED',
      message: 'a policy file needs a full node whose regulator key can sign alone',
      remedy: 'remove "policyFile" from node.json',
    });
  }
  const walk = createReceiptWalk(chain, access.store);
  let observedHeight = chain.final().height;
  return async () => {
    const [tip, finalHeight] = [chain.tip(), chain.final().height];
    const unconfirmed: RegulatorAction[] = [];
    for (const node of blocksFrom(chain, Math.max(observedHeight, chain.baseHeight()) + 1)) {
      const { receipts } = await walk.receipts(node);
      if (node.height > finalHeight) unconfirmed.push(...receipts.actions);
      else {
        regulator.observe(receipts, tipState(access), node.id);
        observedHeight = node.height;
      }
    }
    // One batch at a time keeps the sequence numbers free of gaps.
    if (chain.tip() !== tip || waitingDecrees(access).length > 0) return;
    for (const body of regulator.decrees(tipState(access), access.core.clockMs(), unconfirmed)) {
      const signatures = [signer.sign(transactionMessage(chain.rules.genesisRoot, body))];
      const { violation } = await access.submit({ body, signatures });
      if (violation !== null) throw refusedAct(violation);
    }
  };
}
