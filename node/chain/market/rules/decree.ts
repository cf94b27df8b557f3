/** Rules shared by all decrees: they are applied in sequence, and most take effect after a delay. */
import type { StateStore } from '../../protocol/state-store.ts';
import type { Genesis, TransactionBody } from '../../protocol/types.ts';
import { rulesOfState } from '../../protocol/versions.ts';
import type { BlockContext } from '../context.ts';
import { type Violation, violation } from '../violation.ts';
import { orderWindow } from '../windows.ts';
import { checkWindow, type Rule } from './shared.ts';

/** Sequence numbers of decrees are 16 bits wide and wrap to 0. */
const SEQUENCES = 65_536;

/** Inclusion window of a decree that expires at the start of `step`. */
export function decreeWindow(genesis: Genesis, state: StateStore, step: number) {
  const { fromMs } = orderWindow(genesis, step - rulesOfState(state).decreeLeadSteps);
  return { fromMs, untilMs: orderWindow(genesis, step).untilMs };
}

function checkDecree(context: BlockContext, body: TransactionBody): Violation | null {
  const { step, account, sequence } = body;
  const { genesis, state } = context;

  const refused = checkWindow(
    context,
    step,
    decreeWindow(genesis, state, step),
    rulesOfState(state).decreeLeadSteps,
  );
  if (refused) return refused;

  if (account !== 0) return violation('TX_UNKNOWN_ACCOUNT', 'decrees must use account 0');

  // Decrees are strictly numbered. One that is ahead has its own code, because it may wait for its turn.
  const { adminSequence } = context.state.market();
  if (sequence === adminSequence) return null;
  const ahead = (sequence - adminSequence + SEQUENCES) % SEQUENCES < SEQUENCES / 2;
  return violation(
    ahead ? 'ADMIN_SEQUENCE_AHEAD' : 'ADMIN_SEQUENCE',
    `invalid sequence ${sequence}: expected ${adminSequence}`,
  );
}

/** Wraps the rule of a decree: requires the next sequence number and increments it. */
export function decreeRule(rule: Rule): Rule {
  return {
    check: (context, body) => checkDecree(context, body) ?? rule.check(context, body),
    apply(context, body) {
      context.state.setMarket({ adminSequence: (body.sequence + 1) % SEQUENCES });
      rule.apply(context, body);
    },
  };
}

/** First step at which a change submitted now may take effect. */
export function lockedUntilStep(context: BlockContext): number {
  return context.state.market().nextToClear + context.genesis.params.timeLockSteps;
}
