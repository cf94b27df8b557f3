/** Settlement of a delivered step: compares readings with positions and trades the rest with the aggregator. */

import { AGGREGATOR, FUND } from '../protocol/accounts.ts';
import type { SettledIncentives } from '../protocol/incentives.ts';
import { type SettlementLine, type Sharing, SUBSTITUTED, TRADE_KINDS } from '../protocol/receipts.ts';
import { valueNanoEur } from '../protocol/units.ts';
import { audit } from './audit.ts';
import { addTrade, type BlockContext } from './context.ts';
import { checkFeeder } from './feeder.ts';
import { meterMember } from './meter.ts';
import type { MeteredMember } from './metered-member.ts';
import type { AuditedMember } from './policies/interface.ts';
import { predictPrices, type SettledHousehold } from './prediction/predict.ts';
import { bookSharing } from './sharing/booking.ts';
import { penaltyNanoEur, stepPrices } from './tariff.ts';

/** A member whose penalty is paid, before it trades with the aggregator. */
interface Settled {
  readonly metered: MeteredMember;
  readonly penaltyNanoEur: bigint;
  readonly sharing?: Sharing;
  readonly incentives?: SettledIncentives | undefined;
}

const NO_POSITION = { boughtWh: 0, soldWh: 0, paidNanoEur: 0n, returnedNanoEur: 0n };
const GRID_BUY = TRADE_KINDS.indexOf('GRID_BUY');
const GRID_SELL = TRADE_KINDS.indexOf('GRID_SELL');

/** Settles one step for every member that has joined by then. */
export function settleStep(context: BlockContext, step: number): void {
  const { state, genesis } = context;
  const readings = new Map(state.readings(step).map((reading) => [reading.account, reading]));
  const positions = new Map(state.positions(step).map((position) => [position.account, position]));
  const { wholesaleMicroEurPerKwh } = state.stepScalars(step);

  // Recorded if the step's version settles on delivery.
  const cleared = state.clearedStep(step);
  const prices = stepPrices(genesis, cleared?.policy ?? state.policy(), { step, wholesaleMicroEurPerKwh });
  const departed = new Set(cleared?.departed);

  const members: MeteredMember[] = [];
  for (let member = 0; member < state.memberCount(); member++) {
    // A member that joined after this step, or left before it, is not settled and has no line.
    if (context.ledger.account(member).nextMeteredStep > step || departed.has(member)) continue;
    const position = positions.get(member) ?? NO_POSITION;
    members.push(meterMember(context, { step, member, prices, position }, readings.get(member)));
  }

  const settled: Settled[] =
    cleared === null
      ? members.map((metered) => penaliseDeviation(context, metered))
      : bookSharing(context, cleared, members, prices);
  const households = settled.map((member) => tradeWithAggregator(context, step, member));

  const audited = settled.map(toAuditedMember);
  checkFeeder(context, step, audited);
  const reasons = audit(context, { step, members: audited, wholesaleMicroEurPerKwh });

  for (const { metered, sharing, incentives } of settled) {
    const { p2pSteps, gridSteps, bonusBps, penaltyBps } = context.ledger.account(metered.member);
    const line: SettlementLine = {
      step,
      member: metered.member,
      importWh: metered.importWh,
      exportWh: metered.exportWh,
      boughtWh: metered.boughtWh,
      soldWh: metered.soldWh,
      correctedWh: metered.correctedWh,
      flags: metered.metering === 'substituted' ? SUBSTITUTED : 0,
      p2pSteps,
      gridSteps,
      bonusBps,
      penaltyBps,
      reasons: reasons.get(metered.member) ?? 0,
    };
    if (sharing !== undefined) line.sharing = sharing;
    if (incentives !== undefined) line.incentives = incentives;

    context.receipts.settlements.push(line);
  }

  predictPrices(context, {
    step,
    households,
    referenceMicroEurPerKwh: wholesaleMicroEurPerKwh,
    askedMicroEurPerKwh: prices.buyMicroEurPerKwh,
  });

  state.clearStep(step);
  state.dropClearedSteps(step + 1);
}

/** Without netting, the penalty applies to a member's whole shortfall. */
function penaliseDeviation({ ledger }: BlockContext, metered: MeteredMember): Settled {
  const penalty = penaltyNanoEur(metered.shortWh, metered.prices, ledger.account(metered.member).penaltyBps);
  ledger.transfer(metered.member, FUND, penalty);
  return { metered, penaltyNanoEur: penalty };
}

function toAuditedMember({ metered, sharing }: Settled): AuditedMember {
  const { member, metering, importWh, exportWh, boughtWh, soldWh, shortWh, longWh } = metered;
  return {
    member,
    metering,
    importWh,
    exportWh,
    boughtWh,
    soldWh,
    gridBoughtWh: shortWh,
    gridSoldWh: longWh,
    sharing,
  };
}

/** Trades the unnetted energy and refunds corrected substitutions. Returns the member's purchases in the step. */
function tradeWithAggregator(context: BlockContext, step: number, settled: Settled): SettledHousehold {
  const { metered, sharing } = settled;
  const { member, importWh, prices } = metered;
  const soldWh = metered.longWh - (sharing?.nettedSoldWh ?? 0);
  const boughtWh = metered.shortWh - (sharing?.nettedBoughtWh ?? 0);
  const costNanoEur = valueNanoEur(boughtWh, prices.buyMicroEurPerKwh);

  sellToAggregator(context, { step, member, energyWh: soldWh }, prices.sellMicroEurPerKwh);
  if (boughtWh > 0) {
    context.ledger.pay(member, AGGREGATOR, costNanoEur);
    addTrade(context, {
      step,
      kind: GRID_BUY,
      seller: AGGREGATOR,
      buyer: member,
      energyWh: boughtWh,
      priceMicroEurPerKwh: prices.buyMicroEurPerKwh,
      penaltyNanoEur: settled.penaltyNanoEur,
    });
  }
  sellToAggregator(context, { step, member, energyWh: metered.correctedWh }, prices.refundMicroEurPerKwh);

  const pooled = sharing
    ? valueNanoEur(sharing.nettedBoughtWh, sharing.poolMicroEurPerKwh) + sharing.chargesNanoEur
    : 0n;
  const paidNanoEur = metered.paidNanoEur + pooled + costNanoEur + settled.penaltyNanoEur;
  const { shortWh, longWh } = metered;
  const purchases = { energyWh: metered.boughtWh + shortWh, paidNanoEur };
  return { member, importWh, purchases, shortWh, spareWh: metered.metering === 'exact' ? longWh : 0 };
}

function sellToAggregator(
  context: BlockContext,
  sold: { step: number; member: number; energyWh: number },
  priceMicroEurPerKwh: number,
): void {
  const { step, member, energyWh } = sold;
  if (energyWh === 0) return;

  context.ledger.pay(AGGREGATOR, member, valueNanoEur(energyWh, priceMicroEurPerKwh));
  const parties = { seller: member, buyer: AGGREGATOR };
  addTrade(context, { step, kind: GRID_SELL, ...parties, energyWh, priceMicroEurPerKwh });
}
