/** Order form for this node's member. It always sends the step that it names. */
import { useRef, useState } from 'react';
import { useSearch } from 'wouter/use-browser-location';
import { warnOfLoss } from '../../../../daemon/rpc/limit-warning.ts';
import { Notice } from '../../app/parts.tsx';
import { TokenNote } from '../../app/token.tsx';
import { setQuery } from '../../app/urls.ts';
import { communityFormats, money, price } from '../../format.ts';
import { Confirm, OnceButton } from '../../forms/controls.tsx';
import { NumberField } from '../../forms/fields.tsx';
import { readNumber, writeNumber } from '../../forms/read-number.ts';
import { handleSubmit, useSubmission } from '../../forms/submission.ts';
import { messages } from '../../messages.ts';
import { chooseOrderStep, type OpenStep } from './open-steps.ts';
import { OrderFailure, UnansweredOrder } from './order-failure.tsx';
import { nameStep, OrderResult, warnOfUnit } from './order-result.tsx';
import { OrderTarget } from './order-target.tsx';
import { hasTerms, isStepRefusal, listUnanswered, type Order, sendOrder, type Terms } from './submission.ts';

const text = messages.market;

/** The ranges that the protocol's fields hold. A limit is typed in cents, and read in hundredths of a cent. */
const ENERGY = { min: 1, max: 0xffff_ffff };
const LIMIT = { min: -20_000_000, max: 20_000_000, decimals: 2 };
const MICRO_EUR_PER_LIMIT_UNIT = 100;

/** The fields as they were typed. */
interface Draft {
  readonly side: Terms['side'];
  readonly energy: string;
  readonly limit: string;
}

/** An unanswered order is filled in again, so that it can be repeated after a visit to another page. */
function createDraft(): Draft {
  const terms = listUnanswered().at(-1)?.terms;
  if (terms === undefined) return { side: 'buy', energy: '500', limit: '15' };

  const limit = writeNumber(terms.limitMicroEurPerKwh / MICRO_EUR_PER_LIMIT_UNIT, LIMIT);
  return { side: terms.side, energy: String(terms.energyWh), limit };
}

/** Undefined while a field has a problem. */
function readTerms(draft: Draft): Terms | undefined {
  const energyWh = readNumber(draft.energy, ENERGY).value;
  const limit = readNumber(draft.limit, LIMIT).value;
  if (energyWh === undefined || limit === undefined) return undefined;

  return { side: draft.side, energyWh, limitMicroEurPerKwh: limit * MICRO_EUR_PER_LIMIT_UNIT };
}

const findLoss = ({ terms, target }: Order) => warnOfLoss(terms, target.tariff, { price, money });

function Fields({ draft, onChange }: { draft: Draft; onChange: (next: Draft) => void }) {
  return (
    <>
      <label>
        {text.side}
        <select
          name="side"
          value={draft.side}
          onChange={({ target }) => onChange({ ...draft, side: target.value as Terms['side'] })}
        >
          <option value="buy">{text.sides.buy}</option>
          <option value="sell">{text.sides.sell}</option>
        </select>
      </label>
      <NumberField
        name="energy"
        label={text.energyWh}
        rule={ENERGY}
        value={draft.energy}
        onChange={(energy) => onChange({ ...draft, energy })}
      />
      <NumberField
        name="limit"
        label={text.limitIn(communityFormats().priceUnit)}
        rule={LIMIT}
        value={draft.limit}
        onChange={(limit) => onChange({ ...draft, limit })}
      />
    </>
  );
}

/** Warns of a limit that is in the wrong unit, or worse than the grid's price in that step. */
function LimitWarnings({ terms, target: { tariff } }: { terms: Terms; target: OpenStep }) {
  const wrongUnit = warnOfUnit(terms.limitMicroEurPerKwh, tariff);
  const loss = warnOfLoss(terms, tariff, { price, money });

  return (
    <>
      {wrongUnit && <Notice>{wrongUnit}</Notice>}
      {loss && <Notice>{loss.text}</Notice>}
    </>
  );
}

function OtherSteps({ steps, onChoose }: { steps: readonly OpenStep[]; onChoose: (step: OpenStep) => void }) {
  if (steps.length === 0) return <p className="quiet">{text.noOtherStep}</p>;

  return (
    <p className="other-steps">
      {steps.map((other) => (
        <OnceButton key={other.step} onClick={() => onChoose(other)}>
          {text.sendInstead(nameStep(other))}
        </OnceButton>
      ))}
    </p>
  );
}

/** Sends orders, and asks first about one that can lose much. */
function useOrders(target: OpenStep | undefined, chosen: string | null) {
  const submission = useSubmission(sendOrder);
  const { attempt, isSending, isSpent, submit, release } = submission;
  const [asked, setAsked] = useState<Order | null>(null);

  // Choosing another step is an edit. The clock's move to another one is not, because it can fall between two presses.
  const [chosenThen, setChosenThen] = useState(chosen);
  const isOtherStep = chosen !== chosenThen && target?.step !== attempt?.terms.target.step;
  const isLocked = isSpent && !isOtherStep;

  const sendUnasked = (order: Order) => {
    if (isSpent) release();
    submit(order);
  };

  /** It sends even if the form is locked. */
  const send = (order: Order, shownStep = chosen) => {
    if (isSending) return;
    setChosenThen(shownStep);

    if (findLoss(order)?.isSevere) setAsked(order);
    else sendUnasked(order);
  };

  const question = asked && (
    <Confirm
      title={text.confirmLoss}
      action={text.sendAnyway}
      onClose={(isConfirmed) => {
        setAsked(null);
        if (isConfirmed) sendUnasked(asked);
      }}
    >
      <p>{findLoss(asked)?.text}</p>
    </Confirm>
  );

  return { submission, isLocked, send, question };
}

export function OrderForm({ open, shown }: { open: readonly OpenStep[]; shown: number }) {
  const [draft, setDraft] = useState(createDraft);
  const button = useRef<HTMLButtonElement>(null);

  // The form follows the address at once, because the page's book lags on a busy machine.
  const chosen = new URLSearchParams(useSearch()).get('step');

  const terms = readTerms(draft);
  const repeated = terms && listUnanswered().find((order) => hasTerms(order, terms));
  const target = repeated?.target ?? chooseOrderStep(open, Number(chosen ?? shown));
  const order = terms && target && { terms, target };
  const { submission, isLocked, send, question } = useOrders(target, chosen);
  const { attempt, isSending, release } = submission;
  const others = open.filter(({ step }) => step !== attempt?.terms.target.step);

  // The focus leaves a button that is about to disappear.
  const sendFromButton = (to: OpenStep, shownStep?: string) => {
    button.current?.focus();
    if (terms) send({ terms, target: to }, shownStep);
    if (shownStep !== undefined) setQuery({ step: shownStep });
  };

  return (
    <form className="form order-form" onSubmit={handleSubmit(() => order && !isLocked && send(order))}>
      <OrderTarget target={isSending ? attempt?.terms.target : target} shown={shown} />
      <Fields
        draft={draft}
        onChange={(next) => {
          setDraft(next);
          release();
        }}
      />
      <OnceButton
        ref={button}
        type="submit"
        className={target && !isLocked ? 'primary' : undefined}
        isAvailable={target !== undefined && !isLocked}
        aria-busy={isSending}
      >
        {isSending ? text.sending : (repeated ? text.repeat : text.send)(target?.step)}
      </OnceButton>
      {attempt?.answer && <OrderResult order={attempt.terms} answer={attempt.answer} />}
      {isLocked && target && (
        <p>
          <OnceButton className="link" onClick={() => sendFromButton(target)}>
            {text.sendAgain(target.step)}
          </OnceButton>
        </p>
      )}
      {attempt?.failure && (
        <OrderFailure
          of={submission}
          order={attempt.terms}
          failure={attempt.failure}
          isOpen={others.length < open.length}
        >
          {isStepRefusal(attempt.failure) && (
            <OtherSteps steps={others} onChoose={(other) => sendFromButton(other, String(other.step))} />
          )}
        </OrderFailure>
      )}
      {repeated && !isSending && <UnansweredOrder order={repeated} />}
      {order && !isLocked && <LimitWarnings {...order} />}
      <TokenNote />
      <p className="order-step">
        <small>
          {text.command} <code>wattmesh market order</code>
        </small>
      </p>
      {question}
    </form>
  );
}
