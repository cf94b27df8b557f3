/** Runs a step's settlement on the chain's state and books the result. */
import { AGGREGATOR, FUND, NETWORK_OPERATOR } from '../../protocol/accounts.ts';
import { NO_RATES } from '../../protocol/incentives.ts';
import type { ClearedStep } from '../../protocol/state.ts';
import { valueNanoEur } from '../../protocol/units.ts';
import { rulesOfStep } from '../../protocol/versions.ts';
import type { BlockContext } from '../context.ts';
import { computeIncentiveCaps } from '../incentives.ts';
import type { MeteredMember } from '../metered-member.ts';
import type { AggregatorPrices } from '../tariff.ts';
import { stepsPerDay } from '../windows.ts';
import type { Participant } from './netting.ts';
import { closeStep } from './open-incentives.ts';
import { type StepInput, settleSharing } from './payments.ts';
import { levyNanoEur, rewardsNanoEur } from './savings.ts';
import { computePoolPrices, sharingTerms } from './terms.ts';

/** Books all payments of a step except for energy traded with the aggregator. Results follow `members`' order. */
export function bookSharing(
  context: BlockContext,
  cleared: ClearedStep,
  members: readonly MeteredMember[],
  prices: AggregatorPrices,
): ({ metered: MeteredMember } & Pick<Participant, 'sharing' | 'penaltyNanoEur' | 'incentives'>)[] {
  const { genesis, state, ledger } = context;
  const { tariff } = cleared.policy;
  const savings = state.savingsNanoEur();
  const announced = state.announced().find(({ step }) => step === cleared.step);
  const openLevies = new Map(state.openLevies().map(({ member, ...levy }) => [member, levy]));

  const input: StepInput = {
    terms: sharingTerms(genesis, tariff),
    prices,
    pool: computePoolPrices(tariff, prices),
    incentiveMicroEurPerKwh: tariff.sharedMicroEurPerKwh,
    announced,
    caps: computeIncentiveCaps(tariff, prices),
    endsDay: (cleared.step + 1) % stepsPerDay(genesis) === 0,
    guardsRelief: rulesOfStep(state, cleared.step).guardsRelief,
    fundNanoEur: ledger.balanceNanoEur(FUND),
    agreements: cleared.agreements,
    offers: cleared.offers,
    members: members.map((metered) => {
      const { bonusBps, penaltyBps } = ledger.account(metered.member);
      const openLevy = openLevies.get(metered.member);
      return { metered, bonusBps, penaltyBps, savingNanoEur: savings[metered.member]!, openLevy };
    }),
  };

  const { participants, reliefs, rewardsDueNanoEur, fundNanoEur } = settleSharing(input);
  context.observer?.onStep(context, cleared, input, fundNanoEur);

  for (const participant of participants) {
    const { metered, sharing, penaltyNanoEur, savingNanoEur } = participant;
    const { member } = metered;

    // The aggregator's account clears the pool, without a margin.
    const nettedWh = sharing.nettedBoughtWh - sharing.nettedSoldWh;
    ledger.pay(member, AGGREGATOR, valueNanoEur(nettedWh, sharing.poolMicroEurPerKwh));
    ledger.transfer(member, NETWORK_OPERATOR, sharing.chargesNanoEur);
    ledger.transfer(member, FUND, penaltyNanoEur + levyNanoEur(participant));
    ledger.transfer(FUND, member, rewardsNanoEur(participant) + sharing.refundNanoEur);
    savings[member] = savingNanoEur;
  }
  for (const { from, to, amountNanoEur } of reliefs) ledger.transfer(from, to, amountNanoEur);

  context.bonusesDue.push({ step: cleared.step, nanoEur: rewardsDueNanoEur });
  state.setSavingsNanoEur(savings);
  closeStep(state, cleared.step, announced ?? NO_RATES, participants);

  return participants.map(({ sharing, penaltyNanoEur, incentives }, i) => ({
    metered: members[i]!,
    sharing,
    penaltyNanoEur,
    incentives,
  }));
}
