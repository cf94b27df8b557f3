/**
 * The types of the RPC methods, events and payloads. In the package these types are written out by
 * scripts/build/declarations.ts, so that users need no zod.
 */
import type { Payloads } from '../chain/protocol/types.ts';
import type { MethodName, ParamsInput, Result } from '../daemon/rpc/schema/methods.ts';
import type { Topic, TopicData } from '../daemon/rpc/schema/rpc.ts';

export type RpcMethods = { [M in MethodName]: { params: ParamsInput<M>; result: Result<M> } };
export type RpcEvents = { [T in Topic]: TopicData<T> };

/** The type of what `jsonOf` makes of a value. */
type AsJson<T> = T extends bigint | Uint8Array
  ? string
  : T extends object
    ? { [Field in keyof T]: AsJson<T[Field]> | (object extends Pick<T, Field> ? undefined : never) }
    : T;

export type TransactionPayloads = AsJson<Payloads>;
