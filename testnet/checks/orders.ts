/** Checks that what the homes' agents decided to trade reached the chain. */
import { accountName } from '../../node/chain/protocol/accounts.ts';
import { formatTerm } from '../../node/chain/protocol/display-terms.ts';
import type { DecidedTrade } from '../../node/daemon/rpc/schema/lab-activity.ts';
import type { Findings } from '../../node/outputs/reports/chain/check.ts';
import type { ChainData } from '../../node/outputs/reports/chain/collect.ts';
import { countCauses } from '../../node/outputs/reports/chain/lost.ts';
import { blame, type Charge, type Excuse, findUnproven, isGuest, type MarketEvidence } from './causes.ts';
import { DEFECTS, findExcuse, fulfils, listUndelivered } from './delivery.ts';
import { listActivities } from './records.ts';

interface Decision extends DecidedTrade {
  node: string;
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

/** Finds why a decision was refused: by the id of its transaction, or by kind and step if no outbox shows one. */
function findRefusal(evidence: MarketEvidence, decision: Decision): string | null {
  const { member, kind, step } = decision;
  const signed = listUndelivered(evidence, decision);
  if (signed.length > 0) return signed.every(({ excuse }) => excuse) ? signed[0]!.excuse!.text : null;

  const refusals = listActivities(evidence).flatMap(({ node, activity }) =>
    activity.refused.filter(({ parties }) => parties?.includes(member) ?? node.name === decision.node),
  );
  return refusals.find((each) => each.step === step && fulfils(each.kind, kind))?.code ?? null;
}

/** The refusals that only another trade of the member in the same step can cause. */
const CONFLICTS = ['ORDER_BOTH_SIDES', 'TX_DUPLICATE'];
const MIN_WITHHELD_STEPS = 3;

/** Finds the agents that withheld everything, although their members had no write or trade to give way to. */
function listWithholding(evidence: MarketEvidence): Charge[] {
  const { data, steps } = evidence;
  const contracts = data.trades.filter(({ kind }) => kind === 'P2P');
  const traders = new Set([
    ...data.orders.map(({ account }) => account),
    ...contracts.flatMap(({ seller, buyer }) => [seller, buyer]),
  ]);

  return listActivities(evidence).flatMap(({ node, activity: { decided, history, refused } }) => {
    if (node.member === null || decided.length > 0 || history?.writes.length) return [];
    const member = accountName(node.member);
    if (traders.has(member)) return [];

    // One home may lack credit or capacity, but a market in which all do is broken.
    const withheld = refused
      .filter(({ kind, step }) => kind === 'withheld' && step < steps)
      .filter(({ code }) => traders.size === 0 || CONFLICTS.includes(code))
      .filter(({ step }) => findExcuse(evidence, { kind: 'order', step, parties: [member] }) === null);
    if (new Set(withheld.map(({ step }) => step)).size < MIN_WITHHELD_STEPS) return [];

    return { node: node.name, text: `${node.name}'s agent withheld every trade (${withheld[0]!.code})` };
  });
}

export function auditOrders(evidence: MarketEvidence): Findings {
  const { manifest, data, steps } = evidence;
  const homes = listActivities(evidence).filter(({ node }) => node.member !== null);
  const recorded = homes.flatMap(({ node: { name: node, member: number }, activity }) => {
    const member = accountName(number!);
    return activity.decided.flatMap((each) =>
      each.step < steps ? { ...each, node, member, parties: [member, each.partner ?? []].flat() } : [],
    );
  });

  const mined = indexMined(data);
  const isMined = ({ kind, member, step, energyWh }: Decision) =>
    mined.has(`${kind} ${member} ${step} ${energyWh}`);

  // A contract that no outbox shows may have been a guest's to submit.
  const isLeftToGuest = (each: Decision): boolean =>
    each.parties.some((party) => isGuest(evidence, party)) && listUndelivered(evidence, each).length === 0;
  const decided = recorded.filter((each) => isMined(each) || !isLeftToGuest(each));
  const absent = decided.filter((each) => !isMined(each));
  const reached = decided.length - absent.length;

  const excuses = new Map<Decision, Excuse>();
  const failures = listWithholding(evidence);
  for (const decision of absent) {
    const refusal = findRefusal(evidence, decision);
    // A market in which everything is refused is broken, whatever the reason.
    const isExcuse = refusal !== null && !DEFECTS.includes(refusal) && reached > 0;
    const cause = findExcuse(evidence, decision) ?? (isExcuse ? { text: refusal, isTotal: true } : null);

    const { node, kind, step } = decision;
    const text = `${node}'s ${formatTerm(kind)} of step ${step} (${refusal ?? 'no reason was recorded'})`;
    if (cause === null) failures.push({ node, text });
    else excuses.set(decision, cause);
  }

  const causes = countCauses([...excuses.values()].map(({ text }) => text));
  const attempts = decided.map((each) => ({
    group: `the orders of ${each.node}`,
    step: each.step,
    excuse: excuses.get(each) ?? null,
  }));

  for (const { node, activity } of homes) {
    const failed = activity.refused.find(({ code }) => code === 'AGENT_FAILED');
    if (failed !== undefined)
      failures.unshift({ node: node.name, text: `${node.name}'s agent failed in step ${failed.step}` });
  }

  const counts = `${reached} of ${decided.length} orders and negotiated trades`;
  const summary = causes ? `${counts}; the others: ${causes}` : counts;
  const idle = manifest.agents === false ? 'the homes have no agents' : 'no agent recorded an order';
  const { failure, nodes } = blame(failures);

  return {
    observed: reached,
    evidence: summary,
    failure: failure && `${counts}; ${failure}`,
    unread: findUnproven(attempts),
    skip: decided.length === 0 ? idle : summary,
    nodes,
  };
}
