/** JSON-RPC client for the node that served the page. Calls made in the same tick are sent as one batch. */

import type { MethodName, ParamsInput, Result } from '../../../daemon/rpc/schema/methods.ts';
import { SIGNING_METHODS } from '../../../daemon/rpc/signing-methods.ts';
import { readKey } from '../messages/read-key.ts';
import { messages } from '../messages.ts';
import { noteAnswer, noteFailure } from './outage.ts';
import { fetchWithSecret } from './read-key.ts';

/** An error returned by the node, or a failure to get a valid response. */
export class RpcFailure extends Error {
  /** Stable code, such as `BLOCK_NOT_FOUND`. */
  readonly code: string;
  readonly remedy: string;

  constructor(code: string, message: string, remedy: string) {
    super(message);
    this.code = code;
    this.remedy = remedy;
  }
}

/** Whether a write may have arrived. `WRITE_PENDING` can be the first failure, because a browser repeats a request by itself. */
export const isUnanswered = ({ code }: RpcFailure): boolean =>
  ['NODE_UNREACHABLE', 'RPC_BAD_RESPONSE', 'WRITE_PENDING'].includes(code);

interface Waiting {
  id: number;
  method: string;
  params: unknown;
  resolve(result: unknown): void;
  reject(error: RpcFailure): void;
}

interface Answer {
  id: number | null;
  result?: unknown;
  error?: { message: string; data?: { reason?: string; hint?: string; access?: string } };
}

/** The server takes up to 100 calls in a batch. */
const MAX_BATCH = 50;
const TIMEOUT_MS = 20_000;
/** The node answers these when their command has ended, which it allows three minutes. */
const LAB_METHODS = ['lab_act', 'lab_advance'];
const LAB_TIMEOUT_MS = 200_000;

let waiting: Waiting[] = [];
let nextId = 1;

/** Rejects with an `RpcFailure` carrying the node's code, `NODE_UNREACHABLE` or `RPC_BAD_RESPONSE`. */
export function call<M extends MethodName>(method: M, params: ParamsInput<M>): Promise<Result<M>> {
  return SIGNING_METHODS.has(method) ? callOnce(method, params) : enqueue(method, params);
}

/** The request ids of writes that got no answer yet, by method and parameters. */
const unanswered = new Map<string, string>();

/** A browser repeats a request by itself when a kept connection breaks, so every write carries a request id. */
async function callOnce<M extends MethodName>(method: M, params: ParamsInput<M>): Promise<Result<M>> {
  const key = JSON.stringify([method, params]);
  const requestId = unanswered.get(key) ?? crypto.getRandomValues(new Uint32Array(4)).join('-');
  unanswered.set(key, requestId);

  try {
    const result = await enqueue(method, { ...(params as object), requestId });
    unanswered.delete(key);
    return result;
  } catch (error) {
    const { code } = error as RpcFailure;

    // The node's own remedy is for programs, and does not say that a reload loses the request id.
    if (code === 'WRITE_PENDING') {
      throw new RpcFailure(
        code,
        'The node is still waiting for its disk, so the request may still take effect.',
        'Send it again later, unchanged and without reloading this page: the node submits it at most once.',
      );
    }

    if (!isUnanswered(error as RpcFailure)) throw error;

    throw new RpcFailure(
      code,
      'The node did not answer, but the request may have arrived.',
      'Send it again unchanged, without reloading this page: the node submits it at most once.',
    );
  }
}

function enqueue<M extends MethodName>(method: M, params: unknown): Promise<Result<M>> {
  return new Promise((resolve, reject) => {
    if (waiting.length === 0) queueMicrotask(flush);
    waiting.push({ id: nextId++, method, params, resolve: resolve as (result: unknown) => void, reject });
  });
}

function flush(): void {
  const calls = waiting;
  waiting = [];
  for (let i = 0; i < calls.length; i += MAX_BATCH) void send(calls.slice(i, i + MAX_BATCH));
}

async function send(calls: Waiting[]): Promise<void> {
  const body = calls.map(({ id, method, params }) => ({ jsonrpc: '2.0', id, method, params }));
  const timeoutMs = calls.some(({ method }) => LAB_METHODS.includes(method)) ? LAB_TIMEOUT_MS : TIMEOUT_MS;
  const sentMs = Date.now();
  let answers: Answer[];
  try {
    answers = await post(JSON.stringify(body.length === 1 ? body[0] : body), timeoutMs);
    noteAnswer();
  } catch (error) {
    const failure = error instanceof RpcFailure ? error : unreachable();
    noteFailure(sentMs);
    for (const { reject } of calls) reject(failure);
    return;
  }
  const byId = new Map(answers.map((answer) => [answer.id, answer]));
  const failed = byId.get(null);
  for (const { id, resolve, reject } of calls) {
    const answer = byId.get(id) ?? failed;
    if (answer === undefined) reject(badResponse());
    else if (answer.error !== undefined) reject(failureOf(answer.error));
    else resolve(answer.result);
  }
}

async function post(body: string, timeoutMs: number): Promise<Answer[]> {
  const response = await fetchWithSecret('/', {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body,
    signal: AbortSignal.timeout(timeoutMs),
  });

  let given: unknown;
  try {
    given = await response.json();
  } catch {
    throw badResponse();
  }
  return (Array.isArray(given) ? given : [given]) as Answer[];
}

function failureOf({ message, data }: NonNullable<Answer['error']>): RpcFailure {
  // The node's own remedy is for programs.
  if (data?.reason === 'RPC_UNAUTHORISED') {
    if (data.access === 'read') return new RpcFailure(data.reason, readKey.needed, readKey.source);

    const { needed, source, paste } = messages.app.token;
    return new RpcFailure(data.reason, needed, `${source()} ${paste}`);
  }

  return new RpcFailure(data?.reason ?? 'RPC_ERROR', message, data?.hint ?? '');
}

function unreachable(): RpcFailure {
  return new RpcFailure(
    'NODE_UNREACHABLE',
    'The node is not responding.',
    'It may be restarting. Retrying automatically.',
  );
}

function badResponse(): RpcFailure {
  return new RpcFailure(
    'RPC_BAD_RESPONSE',
    'Invalid JSON-RPC response.',
    'Open the dashboard at the RPC address of the node.',
  );
}
