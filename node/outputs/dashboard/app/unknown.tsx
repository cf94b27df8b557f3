/** What a page shows in place of an answer that it lacks, so that "not known" never passes for a value. */
import type { UseQueryResult } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { messages } from '../messages.ts';
import type { RpcFailure } from '../rpc/client.ts';
import { describeFailure, Figure, LoadingMark, Notice, notYetWords } from './parts.tsx';

export type Request = Pick<
  UseQueryResult<unknown, RpcFailure>,
  'data' | 'error' | 'isFetching' | 'isPlaceholderData'
>;

/** An error that is expected on a new chain is an answer: there is nothing yet. */
export const isAnswered = ({ data, error }: Request): boolean =>
  data !== undefined || (error !== null && notYetWords(error.code) !== undefined);

const findFailure = (requests: readonly Request[]): RpcFailure | null =>
  requests.find((request) => request.error !== null && !isAnswered(request))?.error ?? null;

/** A figure whose requests are loading or have failed. */
export function UnknownFigure({ label, requests }: { label: ReactNode; requests: readonly Request[] }) {
  const failure = findFailure(requests);
  const hint = failure === null ? messages.app.loading : describeFailure(failure);
  return <Figure label={label} value="–" hint={hint} bad={failure !== null} />;
}

/** Stands before something that is drawn without `what` while these requests are loading or have failed. */
export function Lacking({ what, requests }: { what: string; requests: readonly Request[] }) {
  const failure = findFailure(requests);
  if (failure !== null) {
    return (
      <Notice>
        {messages.unknown.lacking(what)} {describeFailure(failure)}
      </Notice>
    );
  }

  const isLoading = (request: Request) =>
    request.isFetching && (request.isPlaceholderData || !isAnswered(request));
  return requests.some(isLoading) && <LoadingMark />;
}
