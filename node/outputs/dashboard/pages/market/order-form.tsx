/** Order form for this node's member. It always sends the step that it names. */
import { type FormEvent, type ReactNode, useRef, useState } from 'react';
import { Link } from 'wouter';
import { warnOfLimit, warnOfLoss } from '../../../../daemon/rpc/limit-warning.ts';
import { Failure, HashLink } from '../../app/parts.tsx';
import { TokenNote } from '../../app/token.tsx';
import { setQuery } from '../../app/urls.ts';
import { calendar, cents, communityFormats, energy, money, price } from '../../format.ts';
import { messages } from '../../messages.ts';
import { chooseOrderStep, type OpenStep } from './open-steps.ts';
import {
  type Attempt,
  hasTerms,
  isStepRefusal,
  listUnanswered,
  type Terms,
  useSubmission,
} from './submission.ts';

const text = messages.market;
const MICRO_EUR_PER_CENT = 10_000;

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

  const limit = String(terms.limitMicroEurPerKwh / MICRO_EUR_PER_CENT);
  return { side: terms.side, energy: String(terms.energyWh), limit };
}

const readTerms = (draft: Draft): Terms => ({
  side: draft.side,
  energyWh: Math.round(Number(draft.energy)),
  limitMicroEurPerKwh: Math.round(Number(draft.limit) * MICRO_EUR_PER_CENT),
});

const nameStep = ({ step, calendarMs }: OpenStep): string => text.stepAt(step, calendar(calendarMs));

function Notice({ children }: { children: ReactNode }) {
  return (
    <p role="status" className="notice">
      {children}
    </p>
  );
}

function Target({ target, shown }: { target: OpenStep | undefined; shown: number }) {
  if (target === undefined) return <p>{text.noOpenStep}</p>;

  const { step, tariff } = target;
  return (
    <p className="order-step">
      <strong>{text.orderFor(nameStep(target))}</strong>{' '}
      {step !== shown && <Link href={`/market?step=${step}`}>{text.showBook}</Link>}
      <small>{text.gridPrices(price(tariff.buyMicroEurPerKwh), price(tariff.sellMicroEurPerKwh))}</small>
    </p>
  );
}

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
      <label>
        {text.energyWh}
        <input
          name="energy"
          type="number"
          min={1}
          step={1}
          required
          value={draft.energy}
          onChange={({ target }) => onChange({ ...draft, energy: target.value })}
        />
      </label>
      <label>
        {text.limitIn(communityFormats().priceUnit)}
        <input
          name="limit"
          type="number"
          step="0.01"
          required
          value={draft.limit}
          onChange={({ target }) => onChange({ ...draft, limit: target.value })}
        />
      </label>
    </>
  );
}

/** Warns of a limit that is in the wrong unit, or worse than the grid's price in that step. */
function LimitWarnings({ terms, target: { tariff } }: { terms: Terms; target: OpenStep }) {
  const unit = communityFormats().priceUnit;
  const wrongUnit = warnOfLimit(terms.limitMicroEurPerKwh, tariff, { unit, isCents: true, format: cents });
  const loss = warnOfLoss(terms, tariff, { price, money });

  return (
    <>
      {wrongUnit && <Notice>{wrongUnit}</Notice>}
      {loss && <Notice>{loss.text}</Notice>}
    </>
  );
}

function Confirmation({ attempt: { terms, target, answer } }: { attempt: Attempt }) {
  if (answer === undefined) return null;

  const loss = warnOfLoss(terms, answer.tariff ?? target.tariff, { price, money });
  const what = text.terms[terms.side](energy(terms.energyWh), price(terms.limitMicroEurPerKwh));
  return (
    <>
      <p role="status" className="notice good">
        {(answer.repeated ? text.sentBefore : text.sent)(nameStep(target), what)}{' '}
        <HashLink what="tx" hash={answer.id} />
      </p>
      {loss && <Notice>{`${loss.text} ${text.howToCancel}`}</Notice>}
      {answer.warnings?.map((warning) => (
        <Notice key={warning}>{warning}</Notice>
      ))}
    </>
  );
}

function OtherSteps({ steps, onChoose }: { steps: readonly OpenStep[]; onChoose: (step: OpenStep) => void }) {
  if (steps.length === 0) return <p className="quiet">{text.noOtherStep}</p>;

  return (
    <p className="other-steps">
      {steps.map((other) => (
        <button key={other.step} type="button" onClick={() => onChoose(other)}>
          {text.sendInstead(nameStep(other))}
        </button>
      ))}
    </p>
  );
}

export function OrderForm({ open, shown }: { open: readonly OpenStep[]; shown: number }) {
  const { sending, attempt, submit } = useSubmission();
  const [draft, setDraft] = useState(createDraft);
  const button = useRef<HTMLButtonElement>(null);

  const terms = readTerms(draft);
  const repeated = listUnanswered().find((order) => hasTerms(order, terms));
  const target = (sending ?? repeated)?.target ?? chooseOrderStep(open, shown);
  const isAttempted = attempt !== null && hasTerms(attempt, terms);

  const send = (to: OpenStep | undefined): boolean => {
    if (to === undefined || sending !== null) return false;

    const loss = warnOfLoss(terms, to.tariff, { price, money });
    if (loss?.isSevere && !window.confirm(text.confirmLoss(loss.text))) return false;

    void submit({ terms, target: to });
    return true;
  };

  // The page follows the order, and the focus leaves a button that is about to disappear.
  const sendInstead = (other: OpenStep) => {
    if (!send(other)) return;
    setQuery({ step: String(other.step) });
    button.current?.focus();
  };

  const onSubmit = (event: FormEvent) => {
    event.preventDefault();
    send(target);
  };

  return (
    <form className="form order-form" onSubmit={onSubmit}>
      <Target target={target} shown={shown} />
      <Fields draft={draft} onChange={setDraft} />
      <button
        ref={button}
        type="submit"
        className={target && 'primary'}
        aria-disabled={target === undefined}
        aria-busy={sending !== null}
        // A quick answer would let the second half of a double click place a second order.
        onClick={(event) => event.detail > 1 && event.preventDefault()}
      >
        {sending ? text.sending : (repeated ? text.repeat : text.send)(target?.step)}
      </button>
      {attempt && <Confirmation attempt={attempt} />}
      <Failure failure={attempt?.failure ?? null} />
      {repeated && !sending && <Notice>{text.unanswered(repeated.target.step)}</Notice>}
      {isAttempted && isStepRefusal(attempt.failure) && (
        <OtherSteps steps={open.filter(({ step }) => step !== attempt.target.step)} onChoose={sendInstead} />
      )}
      {target && !(isAttempted && attempt.answer) && <LimitWarnings terms={terms} target={target} />}
      <TokenNote />
      <p className="order-step">
        <small>
          {text.command} <code>wattmesh market order</code>
        </small>
      </p>
    </form>
  );
}
