/**
 * The types of the RPC methods and events. In the package these two types are written out by
 * scripts/build/declarations.ts, so that users need no zod.
 */
import type { MethodName, ParamsInput, Result } from '../daemon/rpc/schema/methods.ts';
import type { Topic, TopicData } from '../daemon/rpc/schema/rpc.ts';

export type RpcMethods = { [M in MethodName]: { params: ParamsInput<M>; result: Result<M> } };
export type RpcEvents = { [T in Topic]: TopicData<T> };
