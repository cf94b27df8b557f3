/** The one way in which a form sends what it signs. */
import { type FormEvent, useEffect, useRef, useState } from 'react';
import type { RpcFailure } from '../rpc/client.ts';
import { refresh } from '../rpc/queries.ts';
import { onToken, readToken } from '../rpc/token.ts';
import { readStored, store } from '../storage.ts';

/** It has neither an answer nor a failure while it is being sent. */
export interface Attempt<Terms, Answer> {
  readonly terms: Terms;
  readonly answer?: Answer;
  readonly failure?: RpcFailure;
  /** The form was edited since, or its user has asked to send again. */
  readonly isReleased?: boolean;
}

/**
 * How far an attempt's subject has come, by the node's latest answers.
 * - `open`: more will happen to it.
 * - `done`: it has had its effect.
 * - `lapsed`: it will have none, so the form may send again.
 * - `over`: nothing that the form said of it is true any more.
 */
export type Stage = 'open' | 'done' | 'lapsed' | 'over';

export interface Submission<Terms, Answer> {
  readonly attempt: Attempt<Terms, Answer> | null;
  readonly isSending: boolean;
  /** The node accepted the last attempt, and the form has not been released since. */
  readonly isSpent: boolean;
  /** Does nothing while an attempt is being sent, or the form is spent. */
  submit(terms: Terms): void;
  /** Call it on each edit, and for an explicit "again". It also removes a failure, which was about the former terms. */
  release(): void;
  /** Only `FormResult` calls it. */
  follow(stage: Stage): void;
}

const isSending = (attempt: Attempt<unknown, unknown> | null): boolean =>
  attempt !== null && attempt.answer === undefined && attempt.failure === undefined;

const isSpent = (attempt: Attempt<unknown, unknown> | null): boolean =>
  attempt?.answer !== undefined && attempt.isReleased !== true;

/** The form's fields start anew after a reload, so they may send at once. */
function loadAttempt<Terms, Answer>(storageKey: string | undefined): Attempt<Terms, Answer> | null {
  const stored = storageKey === undefined ? null : readStored('sessionStorage', storageKey);
  return stored === null ? null : { ...JSON.parse(stored), isReleased: true };
}

/** With a `storageKey`, an answer outlasts a reload and a visit to another page, for as long as it is open. */
export function useSubmission<Terms, Answer>(
  send: (terms: Terms) => Promise<Answer>,
  storageKey?: string,
): Submission<Terms, Answer> {
  const [attempt, setAttempt] = useState(() => loadAttempt<Terms, Answer>(storageKey));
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

  const follow = (stage: Stage): void => {
    // The stage is that of the rendered attempt, which a newer one may have replaced.
    if (attempt === null || attempt !== latest.current) return;

    if (storageKey !== undefined && attempt.answer !== undefined)
      store('sessionStorage', storageKey, stage === 'open' ? JSON.stringify(attempt) : null);
    if (stage === 'over') update(null);
    if (stage === 'lapsed' && isSpent(attempt)) release();
  };

  return { attempt, isSending: isSending(attempt), isSpent: isSpent(attempt), submit, release, follow };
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
