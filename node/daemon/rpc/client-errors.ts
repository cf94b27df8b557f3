/** Converts every call failure to a WattmeshError. */

import type { IncomingMessage } from 'node:http';
import type { ErrorCode } from '../../platform/util/error-codes/registry.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { VERSION } from '../../platform/util/version.ts';

/** The outcome of one call in a batch. */
export type CallOutcome<T> = { ok: true; result: T } | { ok: false; error: WattmeshError };

export const RETRY = Symbol('retry');

const OUTAGES = ['NODE_UNREACHABLE', 'RPC_TIMEOUT', 'RPC_BUSY', 'RPC_RATE_LIMIT', 'RPC_CLIENT_LIMIT'];

/** Extracts the result or the error from a server response. */
export function answerOf(answer: unknown, url: string): CallOutcome<unknown> {
  const given = (typeof answer === 'object' && answer !== null ? answer : {}) as Record<string, unknown>;
  if (typeof given.error === 'object' && given.error !== null) {
    return { ok: false, error: serverError(given.error as Record<string, unknown>) };
  }
  if (given.jsonrpc !== '2.0' || !('result' in given)) {
    return { ok: false, error: connectionError('RPC_BAD_RESPONSE', url) };
  }

  return { ok: true, result: given.result };
}

function serverError(error: Record<string, unknown>): WattmeshError {
  const { reason, hint, ...details } = (
    typeof error.data === 'object' && error.data !== null ? error.data : {}
  ) as Record<string, unknown>;
  return new WattmeshError({
    code: typeof reason === 'string' ? (reason as ErrorCode) : 'RPC_ERROR',
    message: String(error.message),
    remedy: typeof hint === 'string' ? hint : "check the node's log",
    details: { ...details, rpcCode: error.code },
  });
}

/** Names both versions if the node, by its answer to `node_info`, is of another release. */
export function explainMissingMethod(error: WattmeshError, answer: CallOutcome<unknown>): WattmeshError {
  const nodeVersion = answer.ok ? (answer.result as { version?: unknown } | null)?.version : undefined;
  if (typeof nodeVersion !== 'string' || nodeVersion === VERSION) return error;

  const isOlder = nodeVersion.localeCompare(VERSION, 'en', { numeric: true }) < 0;
  return new WattmeshError({
    code: error.code,
    message: `${error.message}: the node runs ${nodeVersion}, and this client ${VERSION}`,
    remedy: isOlder ? `upgrade the node to ${VERSION} or later, and restart it` : error.remedy,
    details: { ...error.details, nodeVersion, clientVersion: VERSION },
  });
}

/** Whether the same call may succeed later. A proxy answers for a stopped node with a status from 500. */
export function isOutage(error: unknown): boolean {
  if (!(error instanceof WattmeshError)) return false;

  const status = error.details?.status;
  if (error.code === 'RPC_BAD_RESPONSE') return typeof status === 'number' && status >= 500;
  return OUTAGES.includes(error.code);
}

export async function readJson(response: IncomingMessage, url: string): Promise<unknown> {
  const parts: Buffer[] = [];
  for await (const part of response) parts.push(part as Buffer);

  try {
    return JSON.parse(Buffer.concat(parts).toString('utf8'));
  } catch (cause) {
    throw foreignResponse(response.statusCode!, url, cause);
  }
}

/** Why a WebSocket was not opened: the node's own error, a proxy's demand for its login, or else an outage. */
export async function explainRefusedUpgrade(response: IncomingMessage, url: string): Promise<WattmeshError> {
  const status = response.statusCode!;
  const body = await readJson(response, url).catch((cause: unknown) => ({ cause }));
  const outcome = answerOf(body, url);
  if (!outcome.ok && typeof outcome.error.details.rpcCode === 'number') return outcome.error;

  if (status === 401 || status === 403) return foreignResponse(status, url, body);
  return connectionError(`no WebSocket: HTTP status ${status}`, url, body);
}

export function explainReplacedKey(): WattmeshError {
  return new WattmeshError({
    code: 'RPC_UNAUTHORISED',
    message: "the node's read key was replaced",
    remedy: 'get the new one from the file "read-key" in its data folder',
  });
}

/** A response that is not JSON, such as a proxy's error page. */
export function foreignResponse(status: number, url: string, cause: unknown): WattmeshError {
  return new WattmeshError({
    code: 'RPC_BAD_RESPONSE',
    message: `the response from ${url} is not JSON-RPC (HTTP status ${status})`,
    remedy:
      status === 401
        ? "a proxy asks for its login; the library's client takes it as https://USER:PASSWORD@HOST"
        : "check that this address is a running node's RPC endpoint",
    details: { url, code: 'RPC_BAD_RESPONSE', status },
    cause,
  });
}

function adviseOnConnection(code: string): string {
  if (/CERT|UNABLE_TO_VERIFY/.test(code))
    return "check the certificate's name and dates; to trust a private one, set NODE_EXTRA_CA_CERTS to its file";
  if (code === 'EPROTO') return 'use http://, or the address of a TLS proxy: the node itself has no TLS';
  return 'start the node, or specify the address of a running one';
}

/** A transport error; `code` is the operating system's error code. */
export function connectionError(code: string, url: string, cause?: unknown): WattmeshError {
  const common = { details: { url, code }, ...(cause === undefined ? {} : { cause }) };
  if (code === 'RPC_BAD_RESPONSE') {
    return new WattmeshError({
      code,
      message: `the response from ${url} is not JSON-RPC`,
      remedy: "check that this address is a node's RPC endpoint",
      ...common,
    });
  }

  if (code === 'ETIMEDOUT') {
    return new WattmeshError({
      code: 'RPC_TIMEOUT',
      message: `request to ${url} timed out`,
      remedy: "retry; if this persists, check the node's log",
      ...common,
    });
  }

  return new WattmeshError({
    code: 'NODE_UNREACHABLE',
    message: `cannot reach a node at ${url} (${code})`,
    remedy: adviseOnConnection(code),
    ...common,
  });
}

/** Names the failure of a connection, unless it has its own error already. */
export function asConnectionError(error: unknown, url: string): WattmeshError {
  if (error instanceof WattmeshError) return error;

  const { code, message } = error as NodeJS.ErrnoException;
  return connectionError(code ?? message, url, error);
}

/** Rewords the failure of signing calls that were sent, and not answered. The code stays. */
export function explainUnknownOutcome(
  error: WattmeshError,
  writes: readonly { method: string; params: unknown }[],
): WattmeshError {
  // A proxy that refuses a request does not pass it on.
  const { status, url, code } = error.details;
  if (typeof status === 'number' && status >= 400 && status < 500) return error;

  const hasIds = writes.every(
    ({ params }) => typeof (params as { requestId?: unknown } | undefined)?.requestId === 'string',
  );
  const listing = writes.every(({ method }) => method.startsWith('market_'))
    ? '"wattmesh market orders" (market_listOrders)'
    : 'the outbox ("wattmesh rpc tx_getOutbox")';
  const failure =
    error.code === 'NODE_UNREACHABLE' ? `the connection to ${url} broke (${code})` : error.message;

  return new WattmeshError({
    code: error.code,
    message: `${failure}; the write may have arrived`,
    remedy: hasIds
      ? 'repeat it with the same request id: the node submits it at most once'
      : `once the node answers, look for it in ${listing}, and send it again only if it is missing; a write is safe to repeat if its first attempt had a --request-id (requestId)`,
    details: { ...error.details, mayHaveArrived: true },
    cause: error,
  });
}
