/** The shown step beside the others that are in play: the one in delivery, and every one that takes orders. */
import { useQueries } from '@tanstack/react-query';
import { Link } from 'wouter';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { calendar } from '../../format.ts';
import { messages } from '../../messages.ts';
import { readOf } from '../../rpc/queries.ts';

const text = messages.market;

type Offer = Result<'market_listOpenSteps'>;

/** A step of sealed orders stops taking them before its phase ends. */
function describePhase({ step, phase }: Result<'market_getStep'>, offer: Offer | undefined): string {
  if (offer?.items.some((open) => open.step === step)) return messages.phases.orders;
  return phase === 'orders' && offer?.isSealed ? text.revealing : messages.phases[phase];
}

export function StepBar(given: { shown: number; inPlay: readonly number[]; offer: Offer | undefined }) {
  const { shown, inPlay, offer } = given;

  // Another shown step comes last, so that the others keep their places.
  const listed = [...new Set([...inPlay, shown])];
  const reads = useQueries({ queries: listed.map((step) => readOf('market_getStep', { step })) });

  return (
    <nav className="step-bar" aria-label={text.stepBar}>
      {listed.map((step, place) => {
        const state = reads[place]?.data;
        return (
          <Link key={step} href={`/market?step=${step}`} aria-current={step === shown ? 'true' : undefined}>
            <span>
              <strong>{text.stepName(step)}</strong> {state && calendar(state.calendarMs)}
            </span>{' '}
            <small>
              <i className={`swatch round ${state?.phase ?? ''}`} aria-hidden="true" />
              {state && describePhase(state, offer)}
            </small>
          </Link>
        );
      })}
    </nav>
  );
}
