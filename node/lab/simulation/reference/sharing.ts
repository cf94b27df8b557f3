/** Payments from version 6 on in the reference model: docs/protocol.md, section 11.4, points 1 to 6. */
import { AGGREGATOR, FUND, NETWORK_OPERATOR } from '../../../chain/protocol/accounts.ts';
import type { Sharing } from '../../../chain/protocol/receipts.ts';
import type { ClearedStep } from '../../../chain/protocol/state.ts';
import type { SharingTerms } from '../../../chain/protocol/types.ts';
import { afterStep, incentivesOf, type LineIncentives, rewardCap } from './incentives.ts';
import { DAY_MS, type Metered } from './metering.ts';
import { balanceNanoEur, pay } from './money.ts';
import { deliveryOf, inWh, isExact, type Netted, netStep } from './netting.ts';
import { greatest, least, quotientDown, quotientUp, sumOf } from './numbers.ts';
import type { Audited } from './objectives.ts';
import { penalisedPrice, type StepPrices, sharingCharges } from './prices.ts';
import { type Progress, type ReferenceState, versionOfStep, withExtension } from './state.ts';

const ONE_BPS = 10_000n;

export type MeteredLine = Omit<Audited, 'sharing'> & Metered;

export interface SettledLine extends MeteredLine {
  readonly penaltyNanoEur: bigint;
  readonly sharing?: Sharing;
  readonly incentives?: LineIncentives | undefined;
}

interface Line extends MeteredLine, Netted {
  penaltyNanoEur: bigint;
  readonly sharing: Sharing;
  incentives?: LineIncentives | undefined;
}

/** Working copy of one settlement, which each point changes in place. */
interface Sheet {
  state: ReferenceState;
  readonly savings: bigint[];
  readonly lines: readonly Line[];
  readonly cleared: ClearedStep;
  readonly terms: SharingTerms;
  readonly prices: StepPrices & { readonly charges: bigint; readonly pool: bigint; readonly cap: bigint };
  readonly isVersion7: boolean;
}

/** A payment that counts towards the savings of the members involved. */
function transfer(sheet: Sheet, from: number, to: number, amountNanoEur: bigint): bigint {
  sheet.state = pay(sheet.state, from, to, amountNanoEur);
  if (from !== FUND) sheet.savings[from]! -= amountNanoEur;
  if (to !== FUND) sheet.savings[to]! += amountNanoEur;
  return amountNanoEur;
}

/** Points 1 and 2. */
function payPool(sheet: Sheet, line: Line): void {
  const { buy, sell, charges, pool } = sheet.prices;
  const { member } = line;
  const gridBoughtWh = line.gridBoughtWh - line.nettedBoughtWh;
  const gridSoldWh = line.gridSoldWh - line.nettedSoldWh;

  const pooled = (line.nettedBoughtWh - line.nettedSoldWh) * pool;
  const charged = line.chargedWh * charges;
  sheet.state = pay(pay(sheet.state, member, AGGREGATOR, pooled), member, NETWORK_OPERATOR, charged);
  line.sharing.chargesNanoEur = charged;
  if (!isExact(line)) return;

  const cost = (energyWh: bigint) => energyWh * (energyWh > 0n ? buy : sell);
  let saving = cost(line.importWh - line.exportWh) - cost(gridBoughtWh - gridSoldWh) - pooled - charged;
  for (const agreement of sheet.cleared.agreements) {
    const energyWh = BigInt(agreement.energyWh);
    const earned = BigInt(agreement.sellerMicroEurPerKwh);
    const paid = BigInt(agreement.buyerMicroEurPerKwh);
    if (agreement.seller === member)
      saving += energyWh * (sheet.isVersion7 ? greatest(earned, pool) : earned);
    if (agreement.buyer === member) saving -= energyWh * (sheet.isVersion7 ? least(paid, pool) : paid);
  }

  sheet.savings[member]! += saving;
}

function payRelief(sheet: Sheet): void {
  const { savings, prices, isVersion7 } = sheet;
  const relieve = (claimant: Line, payer: Line, claim: bigint): void => {
    const amount = greatest(0n, least(claim, -savings[claimant.member]!, savings[payer.member]!));
    transfer(sheet, payer.member, claimant.member, amount);
    claimant.sharing.reliefNanoEur += amount;
    payer.sharing.reliefPaidNanoEur += amount;
  };

  for (const agreement of sheet.cleared.agreements) {
    const { seller, buyer, energyWh, exportedWh, importedWh } = deliveryOf(sheet.lines, agreement);
    if (!isExact(seller) || !isExact(buyer)) continue;

    const needWh = seller.gridBoughtWh;
    const spareWh = buyer.gridSoldWh;
    const sold = BigInt(agreement.sellerMicroEurPerKwh);
    const bought = BigInt(agreement.buyerMicroEurPerKwh);

    if (needWh > 0n && (!isVersion7 || sold <= prices.pool)) {
      const paid = seller.nettedBoughtWh * prices.pool + (needWh - seller.nettedBoughtWh) * prices.buy;
      const loss = quotientUp(paid, needWh) - (isVersion7 ? prices.pool : sold);
      relieve(seller, buyer, (energyWh - exportedWh) * loss);
    }

    if (spareWh > 0n && (!isVersion7 || bought >= prices.pool)) {
      const earned = buyer.nettedSoldWh * prices.pool + (spareWh - buyer.nettedSoldWh) * prices.sell;
      const loss = (isVersion7 ? prices.pool : bought) - quotientDown(earned, spareWh);
      relieve(buyer, seller, (energyWh - importedWh) * loss);
    }
  }
}

function payPenalty(sheet: Sheet, line: Line): void {
  const { member } = line;
  const { buy } = sheet.prices;
  const buyers = sheet.cleared.agreements.filter(({ seller }) => seller === member).map(({ buyer }) => buyer);
  const factorBps = greatest(...[member, ...buyers].map((who) => sheet.state.accounts[who]!.penaltyBps));
  const amount = line.avoidableWh * (penalisedPrice(buy, factorBps) - buy);
  line.penaltyNanoEur = transfer(sheet, member, FUND, amount);
}

function payLevy(sheet: Sheet, line: Line): void {
  line.incentives = incentivesOf(sheet.state, sheet.cleared.step, line, sheet.prices.cap);
  transfer(sheet, line.member, FUND, line.incentives?.levyNanoEur ?? 0n);
}

function promisesOf({ cleared, prices, state }: Sheet, line: Line) {
  const value = greatest(0n, line.deliveredWh * prices.pool);
  const { bonusBps } = state.accounts[line.member]!;
  const isConsumer = inWh(line) > 0n;
  const bonus = isConsumer
    ? value - quotientUp(value * ONE_BPS, bonusBps)
    : quotientDown(value * (bonusBps - ONE_BPS), ONE_BPS);

  const rate = BigInt(line.incentives?.sharedRewardMicroEurPerKwh ?? 0);
  return {
    line,
    bonus: rate > 0n ? least(bonus, line.sharedWh * (prices.cap - rate)) : bonus,
    incentive: isConsumer ? line.sharedWh * BigInt(cleared.policy.tariff.sharedMicroEurPerKwh) : 0n,
    reward: line.sharedWh * rate,
  };
}

function payRewards(sheet: Sheet): void {
  const promises = sheet.lines.map((line) => promisesOf(sheet, line));
  const due = sumOf(promises.map(({ bonus, incentive, reward }) => bonus + incentive + reward));
  const fund = balanceNanoEur(sheet.state, FUND);
  const funded = (amount: bigint) => (due > fund ? quotientDown(amount * fund, due) : amount);
  for (const { line, bonus, incentive, reward } of promises) {
    line.sharing.bonusNanoEur = transfer(sheet, FUND, line.member, funded(bonus));
    line.sharing.incentiveNanoEur = transfer(sheet, FUND, line.member, funded(incentive));
    if (line.incentives) line.incentives.rewardNanoEur = transfer(sheet, FUND, line.member, funded(reward));
  }
}

function payRefund(sheet: Sheet): void {
  const surplus = greatest(0n, balanceNanoEur(sheet.state, FUND) - sheet.terms.fundReserveNanoEur);
  for (const { member, sharing } of sheet.lines) {
    sharing.refundNanoEur = transfer(sheet, FUND, member, surplus / BigInt(sheet.lines.length));
  }
}

function unpaidLine(line: MeteredLine, netted: Netted, pool: bigint): Line {
  const sharing = {
    metering: ['exact', 'substituted', 'catch-up'].indexOf(line.metering),
    nettedBoughtWh: Number(netted.nettedBoughtWh),
    nettedSoldWh: Number(netted.nettedSoldWh),
    sharedWh: Number(netted.sharedWh),
    deliveredWh: Number(netted.deliveredWh),
    avoidableWh: Number(netted.avoidableWh),
    poolMicroEurPerKwh: Number(pool),
    buyMicroEurPerKwh: Number(line.prices.buy),
    sellMicroEurPerKwh: Number(line.prices.sell),
    correctionMicroEurPerKwh: line.correctedWh > 0n ? Number(line.prices.refund) : 0,
    chargesNanoEur: 0n,
    bonusNanoEur: 0n,
    incentiveNanoEur: 0n,
    reliefNanoEur: 0n,
    reliefPaidNanoEur: 0n,
    refundNanoEur: 0n,
  };
  return { ...line, ...netted, penaltyNanoEur: 0n, sharing };
}

/** Nets a step and makes all its payments except those for trades with the aggregator. */
export function shareStep(
  { genesis, state }: Progress,
  metered: readonly MeteredLine[],
  cleared: ClearedStep,
  now: StepPrices,
): { state: ReferenceState; lines: readonly SettledLine[] } {
  const terms = cleared.policy.tariff.sharing ?? {
    key: 0,
    sharesBps: [],
    networkMicroEurPerKwh: 0,
    leviesMicroEurPerKwh: 0,
    vatBps: 0,
    lossProtection: true,
    fundReserveNanoEur: genesis.grantNanoEur,
  };

  const charges = sharingCharges(cleared.policy, now);
  const pool = now.sell > now.buy ? now.sell : quotientDown(now.buy - charges + now.sell, 2n);
  const lines = netStep(metered, cleared, now.sell > now.buy ? null : terms).map((netted, i) =>
    unpaidLine(metered[i]!, netted, pool),
  );

  const savings = state.members.map((_, member) => state.extension!.savingsNanoEur[member] ?? 0n);
  const prices = { ...now, charges, pool, cap: rewardCap(cleared.policy.tariff, charges) };
  const isVersion7 = versionOfStep(state, cleared.step) === 7;
  const sheet: Sheet = { state, savings, lines, cleared, terms, prices, isVersion7 };

  for (const line of lines) payPool(sheet, line);
  if (terms.lossProtection) payRelief(sheet);
  for (const line of lines) payPenalty(sheet, line);
  for (const line of lines) payLevy(sheet, line);
  payRewards(sheet);
  if ((BigInt(cleared.step + 1) * BigInt(genesis.params.stepNominalMs)) % DAY_MS === 0n) payRefund(sheet);

  return {
    state: withExtension(afterStep(sheet.state, cleared.step, lines), { savingsNanoEur: savings }),
    lines,
  };
}
