/** A client that leaves the choice of another client to a function, request by request. */
import type { RpcClient } from '../daemon/rpc/client.ts';

export type Request<T> = (client: RpcClient) => Promise<T>;

export function createForwardingClient(
  send: <T>(request: Request<T>) => Promise<T>,
  close: () => void,
): RpcClient {
  return {
    call: (method, ...params) => send((client) => client.call(method, ...params)),
    callAny: (method, params) => send((client) => client.callAny(method, params)),
    batch: (calls) => send((client) => client.batch(calls)),
    subscribe: (topic, onEvent, options) => send((client) => client.subscribe(topic, onEvent, options)),
    close,
  };
}
