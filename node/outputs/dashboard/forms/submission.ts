/** The one way in which a form sends what it signs. */
import { type FormEvent, useEffect, useRef, useState } from 'react';
import type { RpcFailure } from '../rpc/client.ts';
import { refresh } from '../rpc/queries.ts';
import { onToken, readToken } from '../rpc/token.ts';

/** It has neither an answer nor a failure while it is being sent. */
export interface Attempt<Terms, Answer> {
  readonly terms: Terms;
  readonly answer?: Answer;
  readonly failure?: RpcFailure;
  /** The form was edited since, or its user has asked to send again. */
  readonly isReleased?: boolean;
}

export interface Submission<Terms, Answer> {
  readonly attempt: Attempt<Terms, Answer> | null;
  readonly isSending: boolean;
  /** The node accepted the last attempt, and the form has not been released since. */
  readonly isSpent: boolean;
  /** Does nothing while an attempt is being sent, or the form is spent. */
  submit(terms: Terms): void;
  /** Call it on each edit, and for an explicit "again". It also removes a failure, which was about the former terms. */
  release(): void;
}

const isSending = (attempt: Attempt<unknown, unknown> | null): boolean =>
  attempt !== null && attempt.answer === undefined && attempt.failure === undefined;

const isSpent = (attempt: Attempt<unknown, unknown> | null): boolean =>
  attempt?.answer !== undefined && attempt.isReleased !== true;

export function useSubmission<Terms, Answer>(
  send: (terms: Terms) => Promise<Answer>,
): Submission<Terms, Answer> {
  const [attempt, setAttempt] = useState<Attempt<Terms, Answer> | null>(null);
  // Two events can arrive before the next render.
  const latest = useRef(attempt);
  const update = (next: typeof attempt): void => {
    latest.current = next;
    setAttempt(next);
  };

  // A failure leaves the screen with its cause.
  useEffect(() =>
    onToken(
      () => readToken() !== null && latest.current?.failure?.code === 'RPC_UNAUTHORISED' && update(null),
    ),
  );

  const submit = (terms: Terms): void => {
    if (isSending(latest.current) || isSpent(latest.current)) return;
    update({ terms });

    void send(terms)
      .then(
        (answer) => update({ ...latest.current, terms, answer }),
        (failure: RpcFailure) => update({ ...latest.current, terms, failure }),
      )
      .then(() => refresh('all'));
  };

  const release = (): void => {
    const last = latest.current;
    update(last === null || last.failure !== undefined ? null : { ...last, isReleased: true });
  };

  return { attempt, isSending: isSending(attempt), isSpent: isSpent(attempt), submit, release };
}

/** A form's submit handler. It calls `send` unless a field shows a problem, which then gets the focus. */
export function handleSubmit(send: () => void): (event: FormEvent<HTMLFormElement>) => void {
  return (event) => {
    event.preventDefault();

    const invalid = event.currentTarget.querySelector<HTMLElement>('[aria-invalid="true"]');
    if (invalid === null) send();
    else invalid.focus();
  };
}
