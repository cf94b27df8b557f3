/** What has become of the order that the form has sent. */

import { warnOfLimit, warnOfLoss } from '../../../../daemon/rpc/limit-warning.ts';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { HashLink, Notice } from '../../app/parts.tsx';
import { calendar, cents, communityFormats, energy, money, price, toSentence } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import type { OpenStep } from './open-steps.ts';
import type { Order } from './submission.ts';

const text = messages.market;

type Listed = Result<'market_listOrders'>['items'][number];

const STANDING: readonly Listed['state'][] = ['pending', 'sealed', 'open'];
const LOST: readonly Listed['state'][] = ['expired', 'dropped'];

export const nameStep = ({ step, calendarMs }: OpenStep): string => text.stepAt(step, calendar(calendarMs));

export function describeState({ state, filledWh, priceMicroEurPerKwh, note }: Listed): string {
  const fill = filledWh ? text.fill(energy(filledWh), price(priceMicroEurPerKwh!)) : '';
  return [text.states[state], fill, note && toSentence(note)].filter(Boolean).join(' ');
}

/** The warning for a limit that seems to be in another unit than the form's, else null. */
export const warnOfUnit = (limitMicroEurPerKwh: number, tariff: OpenStep['tariff']): string | null =>
  warnOfLimit(limitMicroEurPerKwh, tariff, {
    unit: communityFormats().priceUnit,
    isCents: true,
    format: cents,
  });

export function OrderResult({ order, answer }: { order: Order; answer: Result<'market_submitOrder'> }) {
  const listed = useRpc('market_listOrders', { step: answer.step, placedBy: 'owner' }).data?.items.find(
    ({ id }) => id === answer.id,
  );
  const { state = 'pending', canCancel = true } = listed ?? {};

  // The sent terms stand in until the node lists the order, and where it hides a sealed one.
  const terms = {
    side: listed?.side ?? order.terms.side,
    energyWh: listed?.energyWh ?? order.terms.energyWh,
    limitMicroEurPerKwh: listed?.limitMicroEurPerKwh ?? order.terms.limitMicroEurPerKwh,
  };
  const what = text.terms[terms.side](energy(terms.energyWh), price(terms.limitMicroEurPerKwh));
  const step = nameStep({ ...order.target, step: answer.step });
  const link = <HashLink what="tx" hash={answer.id} />;

  if (LOST.includes(state)) {
    return (
      <Notice tone="bad">
        {text.lost(step, what)} {listed && describeState(listed)} {link}
      </Notice>
    );
  }

  const tariff = answer.tariff ?? order.target.tariff;
  const doubts = [
    warnOfUnit(terms.limitMicroEurPerKwh, tariff),
    warnOfLoss(terms, tariff, { price, money })?.text,
  ];
  const doubt = doubts.filter(Boolean).join(' ');
  const isStanding = STANDING.includes(state);
  const describeOrder = answer.repeated ? text.sentBefore : isStanding ? text.sent : text.placed;
  return (
    <>
      <Notice tone={isStanding || listed?.filledWh ? 'good' : undefined}>
        {describeOrder(step, what)} {listed && describeState(listed)} {link}
      </Notice>
      {doubt !== '' && canCancel && <Notice>{`${doubt} ${text.howToCancel}`}</Notice>}
      {state === 'pending' &&
        answer.warnings?.map((warning) => <Notice key={warning}>{toSentence(warning)}</Notice>)}
    </>
  );
}
