/** Checks that what the homes' agents decided to trade reached the chain. */
import { accountName } from '../../node/chain/protocol/accounts.ts';
import type { DecidedTrade } from '../../node/daemon/rpc/schema/lab-activity.ts';
import { type Check, concludeCheck } from '../../node/outputs/reports/chain/check.ts';
import type { ChainData } from '../../node/outputs/reports/chain/collect.ts';
import { countCauses } from '../../node/outputs/reports/chain/lost.ts';
import { NO_CHAIN } from '../../node/outputs/reports/chain/verdict.ts';
import { listNames } from '../../node/platform/util/list-names.ts';
import { describeExcess, type Excuse, findUnprovenSender, type MarketEvidence } from './causes.ts';
import { DEFECTS, findExcuse, listUndelivered } from './delivery.ts';
import { type Activity, listActivities } from './records.ts';

const NAME = 'what the agents decided to order reached a block';

interface Decision extends DecidedTrade {
  record: Activity;
  member: string;
  parties: string[];
}

function indexMined({ orders, trades }: ChainData): Set<string> {
  const contracts = trades.filter(({ kind }) => kind === 'P2P');
  return new Set([
    ...orders.map(({ account, step, energyWh }) => `order ${account} ${step} ${energyWh}`),
    ...contracts.flatMap(({ seller, buyer, step, energyWh }) =>
      [seller, buyer].map((member) => `contract ${member} ${step} ${energyWh}`),
    ),
  ]);
}

/** A decision has no id. If no outbox shows one for it, a node has refused it unsigned, or the outboxes were not read. */
function findRefusal(evidence: MarketEvidence, decision: Decision): string | null {
  const { record, member, kind, step } = decision;
  const signed = listUndelivered(evidence, decision);
  if (signed.length > 0) return signed.every(({ excuse }) => excuse) ? signed[0]!.excuse!.text : null;

  const kinds = kind === 'order' ? ['order', 'sealedOrder', 'reveal'] : [kind];
  const refusals = listActivities(evidence).flatMap(({ node, activity }) =>
    activity.refused.filter(({ parties }) => parties?.includes(member) ?? node.name === record.node.name),
  );
  return refusals.find((each) => each.step === step && kinds.includes(each.kind))?.code ?? null;
}

export function checkOrders(evidence: MarketEvidence): Check {
  const { manifest, data, problems, steps } = evidence;
  if (!data.complete) return concludeCheck(NAME, { unread: NO_CHAIN });

  const homes = listActivities(evidence).filter(({ node }) => node.member !== null);
  const decided = homes.flatMap((record) => {
    const member = accountName(record.node.member!);
    return record.activity.decided.flatMap((each) =>
      each.step < steps ? { ...each, record, member, parties: [member, each.partner ?? []].flat() } : [],
    );
  });

  const mined = indexMined(data);
  const absent = decided.filter(
    ({ kind, member, step, energyWh }) => !mined.has(`${kind} ${member} ${step} ${energyWh}`),
  );
  const reached = decided.length - absent.length;

  const excuses = new Map<Decision, Excuse>();
  const failures: { node: string; text: string }[] = [];
  for (const decision of absent) {
    const refusal = findRefusal(evidence, decision);
    // A market in which everything is refused is broken, whatever the reason.
    const isExcuse = refusal !== null && !DEFECTS.includes(refusal) && reached > 0;
    const cause = findExcuse(evidence, decision) ?? (isExcuse ? { text: refusal, isTotal: true } : null);

    const text = `${decision.kind} of step ${decision.step} (${refusal ?? 'no reason was recorded'})`;
    if (cause === null) failures.push({ node: decision.record.node.name, text });
    else excuses.set(decision, cause);
  }

  const causes = [...excuses.values()];
  const attempts = decided.map((each) => ({
    group: `the orders of ${each.record.node.name}`,
    step: each.step,
    excuse: excuses.get(each) ?? null,
  }));

  for (const { node, activity } of homes) {
    const failed = activity.refused.find(({ code }) => code === 'AGENT_FAILED');
    if (failed !== undefined)
      failures.unshift({ node: node.name, text: `agent failed in step ${failed.step}` });
  }

  const counts = `${reached} of ${decided.length} orders and contracts`;
  const summary =
    causes.length === 0 ? counts : `${counts}; the others: ${countCauses(causes.map(({ text }) => text))}`;
  const idle = manifest.agents === false ? 'the homes have no agents' : 'no agent recorded an order';

  return concludeCheck(NAME, {
    observed: reached,
    evidence: summary,
    failure:
      failures.length > 0 &&
      `${counts}; ${listNames(
        failures.map(({ node, text }) => `${node}'s ${text}`),
        3,
      )}`,
    unread: problems[0] ?? (describeExcess(reached, causes) || findUnprovenSender(attempts)),
    skip: decided.length === 0 ? idle : summary,
    nodes: failures.map(({ node }) => node),
  });
}
