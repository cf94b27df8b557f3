/** Parses request text into validated JSON-RPC envelopes. */

import type { ErrorCode } from '../../platform/util/error-codes/registry.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { limitExceeded } from './errors.ts';
import type { RpcLimits } from './limits.ts';

type RpcId = string | number | null;

export interface RpcRequest {
  jsonrpc: '2.0';
  method: string;
  /** Null means absent: Go's clients send it for a nil map. */
  params?: unknown[] | Record<string, unknown> | null;
  /** Absent: a notification. */
  id?: RpcId;
}

/** One entry of a request body: a valid envelope or its error. */
export type ParsedEntry = ({ request: RpcRequest } | { id: RpcId; error: WattmeshError }) & {
  /** Source text of a numeric id that a double may not represent exactly. */
  idSource?: string;
};

export interface ParsedBody {
  batch: boolean;
  entries: ParsedEntry[];
}

/** Never throws: invalid input becomes an entry with an error. */
export function parseBody(text: string, limits: RpcLimits, { isWebSocket = false } = {}): ParsedBody {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return refusal('RPC_PARSE', 'the body is not JSON', 'send one JSON-RPC 2.0 request, or an array of them');
  }

  const flaw = findFlaw(value, limits.maxDepth);
  if (flaw === 'deep') {
    return refusal(
      'RPC_DEPTH_LIMIT',
      `the body is nested more than ${limits.maxDepth} deep`,
      'send flatter parameters',
    );
  }
  if (flaw === 'proto') {
    return refusal('RPC_INVALID_REQUEST', 'the key "__proto__" is not allowed', 'remove that key');
  }

  if (!Array.isArray(value)) return { batch: false, entries: withIdSources([parseEnvelope(value)], text) };
  if (value.length === 0) {
    return refusal('RPC_INVALID_REQUEST', 'the batch is empty', 'put at least one request into the array');
  }
  if (value.length > limits.maxBatch) {
    const error = limitExceeded(
      'RPC_BATCH_LIMIT',
      `the batch has ${value.length} requests, the limit is ${limits.maxBatch}`,
      'send several smaller batches',
    );
    // Clients recognise this refusal over HTTP by its being no array.
    if (!isWebSocket) return { batch: false, entries: [{ id: null, error }] };
    return { batch: true, entries: [refuseFirstCall(value, text, error)] };
  }
  return { batch: true, entries: withIdSources(value.map(parseEnvelope), text) };
}

/** A WebSocket's client matches answers by id, and would wait forever for a refusal without one. */
function refuseFirstCall(calls: unknown[], text: string, error: WattmeshError): ParsedEntry {
  const ids = calls.map((call) => (call as { id?: unknown } | null)?.id);
  const index = ids.findIndex((id) => id !== null && isId(id));
  if (index === -1) return { id: null, error };

  const id = ids[index] as RpcId;
  return isInexact(id) ? { id, error, idSource: readIdSources(text)[index]!.id } : { id, error };
}

const idOf = (entry: ParsedEntry): RpcId | undefined => ('error' in entry ? entry.id : entry.request.id);

/** The JSON text of the id that the response must carry; undefined for a notification. */
export function responseId(entry: ParsedEntry): string | undefined {
  return entry.idSource ?? JSON.stringify(idOf(entry));
}

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

const isInexact = (id: RpcId | undefined): boolean => typeof id === 'number' && !Number.isSafeInteger(id);

/** Parses the valid body again with its numbers quoted. A reviver takes two to four times as long. */
function readIdSources(text: string): { id: string }[] {
  const quoted = text.replace(STRING_OR_NUMBER, (token) => (token.startsWith('"') ? token : `"${token}"`));
  return [JSON.parse(quoted)].flat();
}

function withIdSources(entries: ParsedEntry[], text: string): ParsedEntry[] {
  if (!entries.some((entry) => isInexact(idOf(entry)))) return entries;

  const sources = readIdSources(text);
  return entries.map((entry, i) => (isInexact(idOf(entry)) ? { ...entry, idSource: sources[i]!.id } : entry));
}

function refusal(code: ErrorCode, message: string, remedy: string): ParsedBody {
  return { batch: false, entries: [{ id: null, error: new WattmeshError({ code, message, remedy }) }] };
}

/** A value's depth counts its arrays and objects: `1` has 0, `[]` has 1. */
function findFlaw(value: unknown, depthLeft: number): 'deep' | 'proto' | null {
  if (typeof value !== 'object' || value === null) return null;
  if (depthLeft === 0) return 'deep';

  for (const key of Object.keys(value)) {
    if (key === '__proto__') return 'proto';
    const flaw = findFlaw((value as Record<string, unknown>)[key], depthLeft - 1);
    if (flaw !== null) return flaw;
  }

  return null;
}

function parseEnvelope(value: unknown): ParsedEntry {
  const given = (typeof value === 'object' && value !== null ? value : {}) as Record<string, unknown>;
  const id = isId(given.id) ? given.id : null;
  const fault = checkEnvelope(value, given);
  if (fault === null) return { request: given as unknown as RpcRequest };

  const error = new WattmeshError({
    code: 'RPC_INVALID_REQUEST',
    message: fault,
    remedy: 'send {"jsonrpc":"2.0","method":"…","params":{…},"id":1}',
  });
  return { id, error };
}

function checkEnvelope(value: unknown, given: Record<string, unknown>): string | null {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    return 'a request must be an object';
  if (given.jsonrpc !== '2.0') return 'jsonrpc must be "2.0"';
  if (typeof given.method !== 'string') return 'method must be a string';
  if (given.id !== undefined && !isId(given.id)) return 'id must be a string, a number or null';
  if (given.params !== undefined && typeof given.params !== 'object') {
    return 'params must be an array or an object';
  }
  return null;
}

function isId(id: unknown): id is RpcId {
  return id === null || typeof id === 'string' || typeof id === 'number';
}
