/** Counts which rules the differential tests exercise. */
import type { Receipts } from '../../../../chain/protocol/receipts.ts';
import type { Genesis } from '../../../../chain/protocol/types.ts';
import { fullyNettedSteps } from '../billing.ts';
import {
  ACTIONS,
  bookOf,
  clearedStepOf,
  type ReferenceResult,
  versionOfState,
  versionOfStep,
} from '../state.ts';

/** Counts over all seeds, to detect a comparison that exercises nothing. */
export const seen = new Map<string, number>();
export function note(what: string, times = 1): void {
  if (times > 0) seen.set(what, (seen.get(what) ?? 0) + times);
}

function notePredictions({ predictions, predictionInputs }: Receipts): void {
  for (const { member, pricesMicroEurPerKwh, factorsBps } of predictions) {
    note(member === 0xffff_ffff ? 'community prediction' : 'household prediction');
    if (pricesMicroEurPerKwh.some((price) => price < 0)) note('negative prediction');
    if (member !== 0xffff_ffff && factorsBps[6] !== 10_000) note('own factor');
  }
  for (const {
    reportedTargets,
    recentShareBps,
    levelMicroEurPerKwh,
    newestStep,
    issuedStep,
  } of predictionInputs) {
    if (reportedTargets > 0) note('reported target');
    if (recentShareBps !== 0) note('recent share');
    if (levelMicroEurPerKwh !== 0) note('level');
    if (newestStep > issuedStep) note('observed since');
  }
  const errors = predictionInputs.at(-1)?.errorsBps;
  if (errors !== undefined && new Set(errors).size > 1) note('measured errors');
}

export function noteReceipts(receipts: Receipts): void {
  notePredictions(receipts);
  for (const trade of receipts.trades) {
    note(`trade of kind ${trade.kind}`);
    if (trade.feeNanoEur > 0n) note('trade across zones');
    if (trade.sellerBonusNanoEur + trade.buyerBonusNanoEur > 0n) note('bonus');
    if (trade.penaltyNanoEur > 0n) note(trade.kind === 1 ? 'rest for the fund' : 'penalty');
    if (trade.priceMicroEurPerKwh < 0) note('negative price');
  }
  for (const clearing of receipts.clearings) {
    note(clearing.staleFlags === 0 ? 'observed' : 'stale');
    note(`${clearing.tradedWh > 0 ? 'trade' : 'no trade'} under rule ${clearing.rule}`);
    note('unrevealed', clearing.unrevealed);
    if (clearing.wholesaleMicroEurPerKwh !== clearing.observedMicroEurPerKwh) note('forecast reference');
  }
  for (const action of receipts.actions) note(`action of kind ${action.kind}`);
  for (const check of receipts.feederChecks) note(check.isOutside === 1 ? 'feeder outside' : 'feeder inside');
  for (const line of receipts.settlements) {
    if (line.flags === 1 && line.importWh > 0) note('substituted');
    if (line.correctedWh > 0) note('corrected');
    for (let bit = 0; 2 ** bit <= line.reasons; bit++) {
      if (Math.floor(line.reasons / 2 ** bit) % 2 === 1) note(`reason ${bit}`);
    }
  }
  note('outage', receipts.emptyRanges.length);
  if (receipts.clearings.length + receipts.settlements.length > 0) note('phase');
}

export function noteStates({ receipts, parent, state }: ReferenceResult): void {
  if (receipts.settlements.length > 0) note(`objective ${state.policy.objective}`);
  for (const line of receipts.settlements) {
    if (line.member >= 14) note('late member');
    const before = parent.accounts[line.member]!.substitutedWh;
    if (line.flags === 0 && line.correctedWh === 0 && before > 0n) note('true-up over');
  }
}

export function noteVersion6({ receipts, parent, state }: ReferenceResult): void {
  if (parent.extension === null) return;
  note('fully netted step', fullyNettedSteps(parent, receipts).length);
  note('upgrade cancelled', parent.extension.pending.length - state.extension!.pending.length);
  for (const { step, contracts } of receipts.clearings) {
    note('contract of a departed member', bookOf(parent, step).contracts.length - contracts);
  }
  for (const { step, member, sharing } of receipts.settlements) {
    if (sharing === undefined) note('version 5 step in a version 6 block');
    const cleared = clearedStepOf(parent, step);
    if (sharing === undefined || cleared === undefined) continue;
    const terms = cleared.policy.tariff.sharing;
    for (const [field, value] of Object.entries(sharing)) note(field, Number(value));
    note(`netting by key ${terms?.key ?? 'default'}`, sharing.nettedBoughtWh);
    note(`delivery under objective ${state.policy.objective}`, sharing.deliveredWh);
    note('departed', cleared.departed.length);
    if (cleared.policy !== parent.policy) note('policy changed since clearing');
    if (parent.members[member]!.status !== 0 && sharing.metering !== 1) note('reading after expulsion');
    const purchase = receipts.trades.find((trade) => trade.step === step && trade.buyer === member);
    note(`penalty, loss protection ${terms?.lossProtection ?? true}`, Number(purchase?.penaltyNanoEur ?? 0n));
  }
}

function noteReports({ receipts, parent, state }: ReferenceResult, stepsPerDay: number): void {
  for (const { step, staleFlags, rule, orders } of receipts.clearings) {
    if (versionOfStep(state, step) < 7) continue;
    const { observations, contracts } = bookOf(parent, step);
    if (observations.length === 2) note(`two reports, stale flags ${staleFlags}`);
    const hasDayBefore = parent.priceRows.some((row) => row?.step === step - stepsPerDay);
    if (staleFlags % 2 === 1) note(hasDayBefore ? 'price of the day before' : 'no day before');
    const isClosed = rule === 255 && clearedStepOf(state, step)?.agreements.length === 0;
    if (isClosed && orders > 0 && contracts.length > 0) note('contracts without trading');
  }
}

export function noteVersion7({ params }: Genesis, result: ReferenceResult): void {
  const { receipts, parent, state } = result;
  if (versionOfState(state) < 7) return;
  noteReports(result, 86_400_000 / params.stepNominalMs);
  if (versionOfState(parent) < 7) note('activation of version 7');
  if (receipts.emptyRanges.length > 0)
    note('levies after an outage', state.extension!.incentives!.openLevies.length);
  const inForce = receipts.actions.filter(({ kind }) => ACTIONS[kind] === 'policy-in-force').length;
  note('superseded policy', parent.pendingPolicies.length - state.pendingPolicies.length - inForce);
  for (const { step, sharing, incentives } of receipts.settlements) {
    if (versionOfStep(state, step) < 7) note('version 6 step in a version 7 block');
    if (versionOfStep(state, step) < 7 || sharing === undefined) continue;
    note('guarded relief', Number(sharing.reliefNanoEur));
    if (sharing.sellMicroEurPerKwh > sharing.buyMicroEurPerKwh) note('inverted step');
    if (sharing.buyMicroEurPerKwh > 60_000_000) note('scaled price');
    if (Math.abs(sharing.buyMicroEurPerKwh) === 1_000_000_000) note('price at the limit');
    note(`import levy, metering ${sharing.metering}`, incentives?.leviedImportWh ?? 0);
    note(`export levy, metering ${sharing.metering}`, incentives?.leviedExportWh ?? 0);
    note('announced reward', Number(incentives?.rewardNanoEur ?? 0n));
  }
}
