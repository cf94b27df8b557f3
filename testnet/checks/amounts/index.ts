/**
 * The checks that judge a testnet by something other than its own code: amounts by the reference model, terms and prices
 * by its description, and each part of the market by whether it acted where it could.
 */
import type { RpcCall } from '../../../node/daemon/rpc/client-pool.ts';
import { type Check, concludeCheck } from '../../../node/outputs/reports/chain/check.ts';
import type { NodeAddress } from '../../../node/outputs/reports/chain/collect.ts';
import { NO_CHAIN } from '../../../node/outputs/reports/chain/verdict.ts';
import type { MarketEvidence } from '../causes.ts';
import { skipIfPruned } from '../evidence.ts';
import { listActivities } from '../records.ts';
import { startAuctionAudit } from './auction.ts';
import { visitBlocks, type Witness } from './blocks.ts';
import { auditNegotiation } from './negotiation.ts';
import { startOracleAudit } from './oracles.ts';
import { startReplay } from './replay.ts';
import { startStatementAudit } from './statements.ts';
import { auditTerms } from './terms.ts';

const NAMES = {
  terms: "the chain's tariff is that of the testnet's description",
  replay: 'the reference model computes the same amounts',
  statements: "each member's statement equals the reference model's",
  oracles: 'the oracles reported the described prices',
  auction: 'the auction traded where it could',
  negotiation: 'members negotiated where they could',
};

export interface Sources {
  addresses: readonly NodeAddress[];
  callAt(url: string): RpcCall;
  /** A local copy of the description's price file; undefined: there is none. */
  priceFile: string | undefined;
}

/** Lists the nodes on the majority's chain. The others are left to the check of the final block. */
function listWitnesses(evidence: MarketEvidence, { addresses, callAt }: Sources): Witness[] {
  const { manifest, verification } = evidence;
  const whole = listActivities(evidence).filter(({ activity }) => activity.history?.mayHaveGap === false);
  const read = verification.nodes.filter(({ isRead }) => isRead);
  const countHolders = (hash: string | null): number => read.filter((node) => node.hash === hash).length;
  const [usual] = read.flatMap(({ hash }) => hash ?? []).sort((a, b) => countHolders(b) - countHolders(a));

  return read
    .filter(({ hash }) => hash === usual || hash === null)
    .map(({ name, isLight }) => ({
      name,
      member: manifest.nodes.find((node) => node.name === name)?.member ?? null,
      isLight,
      isWhole: whole.some(({ node }) => node.name === name),
      call: callAt(addresses.find((address) => address.name === name)!.url),
    }));
}

/** Reads the final blocks once, and holds only the model's state and the lines of a few steps. */
export async function checkAmounts(evidence: MarketEvidence, sources: Sources): Promise<Check[]> {
  const { genesis, steps, verification, data } = evidence;
  const witnesses = listWitnesses(evidence, sources);
  const terms = await auditTerms({ ...evidence, witnesses });

  const replay = startReplay(genesis, verification.height);
  const statements = startStatementAudit({ genesis, witnesses, steps });
  const oracles = await startOracleAudit(evidence, sources.priceFile);
  const auction = startAuctionAudit(evidence);

  let memberSteps = 0;
  const gap = await visitBlocks(witnesses, verification.height, async (block, node) => {
    await oracles.add(block);
    const executed = replay.execute(block, node);
    if (executed === null) return;

    memberSteps += executed.receipts.settlements.filter(({ step }) => step < steps).length;
    await auction.add(block, executed);
    await statements.add(block, executed);
  });

  const recomputed = {
    observed: memberSteps,
    evidence: `${memberSteps} member-steps recomputed from ${verification.height} blocks`,
  };
  const skip = 'no final block settles a step';

  // Unread blocks outrank a model that stopped, and either outranks an audit's own findings.
  const unread = gap ?? (data.complete ? null : { unread: NO_CHAIN });
  const stopped =
    replay.refusedHeight === null ? null : { unread: `the model stopped at block ${replay.refusedHeight}` };
  const unexecuted = unread ?? stopped;

  return [
    concludeCheck(NAMES.terms, terms),
    concludeCheck(NAMES.replay, { skip, ...recomputed, ...replay.divergence, ...unread }),
    concludeCheck(NAMES.statements, { skip, ...(await statements.finish()), ...unexecuted }),
    concludeCheck(NAMES.oracles, { ...(await oracles.finish()), ...unread }),
    concludeCheck(NAMES.auction, { ...(await auction.finish()), ...unexecuted }),
    ...skipIfPruned(evidence, [
      concludeCheck(NAMES.negotiation, { ...auditNegotiation(evidence), ...(data.complete ? null : unread) }),
    ]),
  ];
}
