/** A client that stays with an address, whichever node or folder is behind it by now. */
import type { RpcClient } from '../daemon/rpc/client.ts';
import { createForwardingClient, type Request } from '../daemon/rpc/client-forwarding.ts';
import { isUnproven } from '../inputs/config/folder-secrets.ts';
import { hasCode } from '../platform/util/errors.ts';

/** `open` looks up the present secret. It runs again after a close, and when a secret is out of date. */
export function followAddress(open: () => Promise<RpcClient>): RpcClient {
  let client: RpcClient | undefined;

  const close = (): void => {
    client?.close();
    client = undefined;
  };

  const send = async <T>(request: Request<T>): Promise<T> => {
    client ??= await open();
    try {
      return await request(client);
    } catch (error) {
      // Neither refusal has run the method, so nothing runs twice.
      if (!isUnproven(error) && !hasCode(error, 'RPC_UNAUTHORISED')) throw error;

      client = await open();
      return request(client);
    }
  };

  return createForwardingClient(send, close);
}
