/** Checks that negotiators learn the auction's prices. One that learns none still trades, from the middle of the tariff. */
import { orderWindow, readingWindow } from '../../node/chain/market/windows.ts';
import type { Findings } from '../../node/outputs/reports/chain/check.ts';
import { listNames } from '../../node/platform/util/list-names.ts';
import { isMemberIn, listDuring, type MarketEvidence } from './causes.ts';
import { type HomeStep, listHomeSteps } from './intents.ts';

/** A new agent, as after a change of equipment, misses the one auction whose orders had just closed. */
const LEAST_MISSED = 2;

/** Whether a fault may have kept the node from the block that cleared the step, or from recording it. */
function wasDisturbed({ genesis, disturbances }: MarketEvidence, { node, step }: HomeStep): boolean {
  const span = { fromMs: orderWindow(genesis, step).fromMs, untilMs: readingWindow(genesis, step).untilMs };
  return listDuring(disturbances, span).some(
    (fault) => fault.node.name === node.name && fault.cause !== 'meter' && fault.sizeMs === undefined,
  );
}

export function auditLearning(evidence: MarketEvidence): Findings {
  const recorded = listHomeSteps(evidence);
  if (recorded.length === 0) return { skip: 'no home recorded a negotiation' };

  const auctions = new Set(
    evidence.data.trades.flatMap(({ kind, step }) => (kind === 'AUCTION' ? step : [])),
  );
  const due = recorded.filter(
    (home) =>
      auctions.has(home.step) &&
      isMemberIn(evidence, home.member, home.step) &&
      (home.hasLearnt || !wasDisturbed(evidence, home)),
  );

  const homes = Map.groupBy(due, ({ node }) => node.name);
  const idle = [...homes].flatMap(([name, own]) => {
    const missed = own.filter(({ hasLearnt }) => !hasLearnt).length;
    return missed >= LEAST_MISSED && 2 * missed > own.length ? name : [];
  });

  const learnt = due.filter(({ hasLearnt }) => hasLearnt).length;
  const count = `${homes.size} homes learnt from ${learnt} of the ${due.length} auctions that they saw`;

  return {
    observed: learnt,
    evidence: count,
    failure: idle.length > 0 && `${listNames(idle)} learnt nothing from most auctions; ${count}`,
    nodes: idle,
    skip: 'too few auctions traded while a negotiating home was free of faults',
  };
}
