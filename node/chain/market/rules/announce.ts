/** The decree that announces levies and rewards for coming steps. */
import { NOBODY } from '../../protocol/accounts.ts';
import { bodyRoot, payloadOf } from '../../protocol/codec.ts';
import { RATE_FIELDS } from '../../protocol/incentives.ts';
import { addAction } from '../actions.ts';
import { findAnnounceableSteps, maxRateMicroEurPerKwh, withAnnounced } from '../incentives.ts';
import { violation } from '../violation.ts';
import { decreeRule } from './decree.ts';
import type { Rule } from './shared.ts';

export const announceRule: Rule = decreeRule({
  check({ genesis, state, clockMs }, body) {
    const { entries } = payloadOf(body, 'announce');
    if (entries.length === 0 || entries.some(({ step }, i) => i > 0 && step <= entries[i - 1]!.step)) {
      return violation('INCENTIVE_STEP', 'an announcement needs at least one step, in ascending order');
    }

    // Once a step is open for orders, its rates cannot change.
    const { first, end } = findAnnounceableSteps(genesis, clockMs);
    const outside = entries.find(({ step }) => step < first || step >= end);
    if (outside) {
      const why = outside.step < first ? 'has already opened for orders' : 'is more than two days ahead';
      return violation(
        'INCENTIVE_STEP',
        `step ${outside.step} ${why}; steps ${first} to ${end - 1} can be announced`,
      );
    }

    const max = maxRateMicroEurPerKwh(state.policy().tariff);
    const high = entries.find((entry) => RATE_FIELDS.some((field) => entry[field] > max));
    return high
      ? violation('INCENTIVE_RANGE', `step ${high.step} has a rate above ${max / 1e6} per kWh`)
      : null;
  },
  apply(context, body) {
    const { entries } = payloadOf(body, 'announce');
    context.state.setAnnounced(withAnnounced(context.state.announced(), entries));

    const steps = { fromStep: entries[0]!.step, untilStep: entries.at(-1)!.step + 1 };
    addAction(context, { kind: 'announce', member: NOBODY, ...steps, transaction: bodyRoot(body) });
  },
});
