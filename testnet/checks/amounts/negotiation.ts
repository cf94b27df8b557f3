/**
 * Checks that negotiation worked where it had the chance. One dialogue may always end without a contract, so the check
 * fails only if a stage was due several times and never happened.
 */
import { orderWindow } from '../../../node/chain/market/windows.ts';
import { accountName } from '../../../node/chain/protocol/accounts.ts';
import type { Talk } from '../../../node/daemon/rpc/schema/lab-activity.ts';
import { nameStrategy } from '../../../node/inputs/config/strategy-name.ts';
import type { Findings } from '../../../node/outputs/reports/chain/check.ts';
import { type Excuse, findDisturbance, isGuest, type MarketEvidence } from '../causes.ts';
import { findExcuse } from '../delivery.ts';
import { listActivities } from '../records.ts';

/** How often a stage must have been due. */
const LEAST = { proposals: 3, proposalsToOne: 4, acceptances: 2, auctions: 4, disagreements: 6, pairs: 4 };

/** The decisions that only a partner's message leads to. */
const REACTIONS = ['counter', 'accept', 'reject', 'contract', 'answer', 'ignore', 'fault'];

interface Negotiator {
  node: string;
  member: string;
  zone: number;
  /** It uses the strategy whose rate of agreement was measured. */
  isDefault: boolean;
  talks: readonly Talk[];
  /** The steps for which its agent placed an order, as far back as `talks` reach. */
  orderedSteps: ReadonlySet<number>;
}

interface Market {
  evidence: MarketEvidence;
  negotiators: ReadonlyMap<string, Negotiator>;
}

function listNegotiators({ genesis, nodes, absent, steps }: MarketEvidence): Negotiator[] {
  const running = nodes.map(({ node, activity, config, startsMs }) => {
    return { node, activity, strategy: nameStrategy(config), restartsMs: startsMs.slice(1) };
  });

  // The journal of an earlier release holds no talks.
  const recorded = absent.filter(({ activity }) => activity.talks?.length);
  const stopped = recorded.map(({ node, activity }) => {
    const restartsMs = activity.disturbances.flatMap(
      ({ cause, untilMs }) => (cause === 'down' && untilMs) || [],
    );
    return { node, activity, strategy: activity.negotiation ?? 'custom', restartsMs };
  });

  return [...running, ...stopped].flatMap(({ node, activity, strategy, restartsMs }) => {
    if (node.member === null || strategy === 'off' || activity?.talks === undefined) return [];

    // An earlier release loses the log at a restart, and only the latest entries are served.
    const isLogged = (step: number): boolean =>
      step >= (activity.talks![0]?.step ?? 0) &&
      restartsMs.every((ms) => ms < orderWindow(genesis, step).fromMs);

    return {
      node: node.name,
      member: accountName(node.member),
      zone: node.home!.neighbourhood,
      isDefault: strategy === 'default',
      talks: activity.talks.filter(({ step }) => step < steps),
      orderedSteps: new Set(
        activity.decided.flatMap(({ kind, step }) => (kind === 'order' && isLogged(step) ? step : [])),
      ),
    };
  });
}

const isCalm = ({ evidence }: Market, step: number, parties: string[]): boolean =>
  findExcuse(evidence, { kind: 'contract', step, parties }) === null;

const hasTalk = ({ talks }: Negotiator, kind: string, step: number): boolean =>
  talks.some((talk) => talk.kind === kind && talk.step === step);

const hasHeard = ({ talks }: Negotiator): boolean =>
  talks.some(({ kind, partner }) => partner !== undefined && REACTIONS.includes(kind));

/** The messages of one kind among the testnet's own homes, each with what disturbed either member at that time. */
function listSent({ evidence, negotiators }: Market, kind: string): (Talk & { excuse: Excuse | null })[] {
  return [...negotiators.values()].flatMap(({ member, talks }) =>
    talks
      .filter((talk) => talk.kind === kind && !isGuest(evidence, talk.partner!))
      .map((talk) => {
        const loss = { kind: 'contract' as const, step: talk.step, parties: [member, talk.partner!] };
        return { ...talk, excuse: findDisturbance(evidence, loss) };
      }),
  );
}

/** Counts the auction's matches of two undisturbed agents that hear each other's intents, and that pass the test. */
function countAuctions(
  market: Market,
  test: (party: Negotiator, step: number) => boolean,
): { steps: number; pairs: number } {
  const { evidence, negotiators } = market;
  const zones = 1 + Math.max(...evidence.genesis.members.map(({ neighbourhood }) => neighbourhood));

  const matched = evidence.data.trades.filter(({ kind, step, seller, buyer }) => {
    const a = negotiators.get(seller);
    const b = negotiators.get(buyer);
    if (kind !== 'AUCTION' || !a?.isDefault || !b?.isDefault) return false;

    // Homes with adjacent numbers hear each other in every release. The check of intents judges the whole ring.
    const areNeighbours = [0, 1, zones - 1].includes(Math.abs(a.zone - b.zone));
    return areNeighbours && test(a, step) && test(b, step) && isCalm(market, step, [seller, buyer]);
  });
  return {
    steps: new Set(matched.map(({ step }) => step)).size,
    pairs: new Set(matched.map(({ seller, buyer }) => `${seller} ${buyer}`)).size,
  };
}

function findUndelivered(market: Market): Findings | null {
  const all = [...market.negotiators.values()];
  const possible = listSent(market, 'propose').filter(({ excuse }) => !excuse?.isTotal);
  const proposals = possible.filter(({ excuse }) => excuse === null);

  if (possible.length >= LEAST.proposals && !all.some(hasHeard)) {
    const text = `none of ${possible.length} proposals arrived`;
    const cause = possible.find(({ excuse }) => excuse !== null)?.excuse?.text;
    return proposals.length >= LEAST.proposals ? { failure: text } : { unread: `${text}, but ${cause}` };
  }

  // Its own intent shows that a member's log reaches back to the step.
  const deaf = all.filter((each) => {
    const steps = proposals.flatMap(({ partner, step }) =>
      partner === each.member && hasTalk(each, 'intent', step) ? step : [],
    );
    return steps.length >= LEAST.proposalsToOne && new Set(steps).size > 1 && !hasHeard(each);
  });
  const nodes = deaf.map(({ node }) => node);
  return nodes.length === 0 ? null : { failure: `no proposal arrived at ${nodes.join(', ')}`, nodes };
}

/** Describes the chances that a market without any contract has missed. */
function describeMissedChances(market: Market): string | false {
  const accepted = listSent(market, 'accept').filter(({ excuse }) => excuse === null).length;
  if (accepted >= LEAST.acceptances) return `no negotiated trade, although ${accepted} offers were accepted`;

  const all = [...market.negotiators.values()];
  const hasAny = (kind: string): boolean => all.some(({ talks }) => talks.some((talk) => talk.kind === kind));

  // Of two members whose limits cross, at least one is close enough to the expected price to publish an intent.
  if (!hasAny('intent')) {
    const { steps } = countAuctions(market, ({ orderedSteps }, step) => orderedSteps.has(step));
    return (
      steps >= LEAST.auctions &&
      `no member published an intent, although the auction matched some in ${steps} steps`
    );
  }

  const { steps, pairs } = countAuctions(market, (party, step) => hasTalk(party, 'intent', step));
  const although = `although the auction matched members with intents in ${steps} steps`;
  if (!hasAny('propose')) return steps >= LEAST.auctions && `no proposal, ${although}`;

  // A narrow margin can keep two members from agreeing, and can last.
  return steps >= LEAST.disagreements && pairs >= LEAST.pairs && `no negotiated trade, ${although}`;
}

export function auditNegotiation(evidence: MarketEvidence): Findings {
  const all = listNegotiators(evidence);
  const market = { evidence, negotiators: new Map(all.map((each) => [each.member, each])) };

  const contracts = evidence.data.trades.filter(
    ({ kind, step }) => kind === 'P2P' && step >= evidence.fromStep,
  );
  const signed = listActivities(evidence).flatMap(({ activity }) =>
    activity.decided.filter(({ kind }) => kind === 'contract'),
  );
  const proposals = all.flatMap(({ talks }) => talks.filter(({ kind }) => kind === 'propose')).length;

  return {
    observed: all.some(hasHeard) || signed.length > 0 ? 1 : 0,
    evidence: `${proposals} proposals, ${contracts.length} negotiated trades on the chain`,
    failure: contracts.length + signed.length === 0 && describeMissedChances(market),
    skip:
      all.length === 0
        ? 'no node reports an agent that negotiates'
        : proposals === 0
          ? 'no member found a partner to propose to'
          : `${proposals} unanswered proposals, too few of them made without a fault`,
    ...findUndelivered(market),
  };
}
