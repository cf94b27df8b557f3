/** Checks that the auction matched the orders that cross, and that the homes' agents gave it any. */
import { accountName } from '../../../node/chain/protocol/accounts.ts';
import { TRADE } from '../../../node/lab/simulation/reference/codes.ts';
import type { Settlement } from '../../../node/outputs/reports/chain/collect.ts';
import { groupByStep } from '../../../node/outputs/reports/chain/steps.ts';
import type { MarketEvidence } from '../causes.ts';
import { findExcuse } from '../delivery.ts';
import type { Audit } from './blocks.ts';

/** Far above the smallest order, 10 Wh. */
const LEAST_WH = 200;
/** A forecast can miss a single step, or a cloud. */
const LEAST_STEPS = 4;

/** Charges on shared energy can leave members no gain from a trade, and the pool price is then the feed-in price. */
const hasGain = ({ sharing }: Settlement): boolean =>
  sharing === undefined ||
  (sharing.metering === 'exact' && sharing.poolMicroEurPerKwh > sharing.sellMicroEurPerKwh);

/** The steps in which one undisturbed home with an agent exported what another imported. */
function listTradableSteps(evidence: MarketEvidence): number[] {
  // An agent cannot foresee readings that a test has set.
  const stated = new Set(evidence.manifest.stated?.meters.map(({ member }) => member));
  const traders = new Set(
    evidence.nodes.flatMap(({ node, config: { household } }) =>
      node.member === null || household === null || household.trading === false || stated.has(node.member)
        ? []
        : accountName(node.member),
    ),
  );

  return [...groupByStep(evidence.data.settlements)].flatMap(([step, lines]) => {
    const hasFlow = (sign: number): boolean =>
      lines.some(
        (line) =>
          traders.has(line.member) &&
          sign * (line.importWh - line.exportWh) >= LEAST_WH &&
          !line.substituted &&
          hasGain(line) &&
          findExcuse(evidence, { kind: 'order', step, parties: [line.member] }) === null,
      );
    return step >= evidence.fromStep && hasFlow(1) && hasFlow(-1) ? step : [];
  });
}

/** Describes agents that never order although they could, which the check of their orders cannot notice. */
function describeIdleAgents(evidence: MarketEvidence): string | false {
  const { orders, trades } = evidence.data;
  if (orders.length > 0 || trades.some(({ kind }) => kind === 'P2P')) return false;

  const steps = listTradableSteps(evidence).length;
  return (
    steps >= LEAST_STEPS && `no agent placed an order, although neighbours could trade in ${steps} steps`
  );
}

export function startAuctionAudit(evidence: MarketEvidence): Audit {
  const seen = { steps: 0, energyWh: 0 };
  const idle: string[] = [];

  return {
    add(block, { receipts }) {
      for (const { step } of receipts.clearings.filter((clearing) => clearing.step < evidence.steps)) {
        const dueWh = receipts.trades
          .filter((trade) => trade.step === step && trade.kind === TRADE.auction)
          .reduce((sum, { energyWh }) => sum + energyWh, 0);
        if (dueWh === 0) continue;

        seen.steps++;
        seen.energyWh += dueWh;
        if (block.receipts!.trades.some((trade) => trade.step === step && trade.kind === 'AUCTION')) continue;
        idle.push(`${dueWh} Wh in step ${step}`);
      }
    },
    finish: () => ({
      observed: seen.steps,
      evidence: `${seen.energyWh} Wh in ${seen.steps} ${seen.steps === 1 ? 'step' : 'steps'}`,
      failure:
        idle.length > 0
          ? `no trade in ${idle.length} of the ${seen.steps} steps with crossing orders, first ${idle[0]}`
          : describeIdleAgents(evidence),
      skip: 'no bid met an offer',
    }),
  };
}
