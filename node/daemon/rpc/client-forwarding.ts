/** A client that leaves the choice of another client to a function, request by request. */
import { hasCode } from '../../platform/util/errors.ts';
import type { RpcClient } from './client.ts';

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

/** Uses `second` where the node refuses the credentials of `first`. It serves readers whose token a restart may replace. */
export function readWithEither(first: RpcClient, second: RpcClient): RpcClient {
  const send = <T>(request: Request<T>): Promise<T> =>
    request(first).catch((error: unknown) => {
      if (hasCode(error, 'RPC_UNAUTHORISED')) return request(second);
      throw error;
    });

  return createForwardingClient(send, () => {
    first.close();
    second.close();
  });
}
