/** The table of all RPC methods. */

import type * as z from 'zod';
import { auditMethods } from './audit.ts';
import { authorityMethods } from './authorities.ts';
import { balanceMethods } from './balances.ts';
import { billingMethods } from './billing.ts';
import { bookMethods } from './book.ts';
import { chainMethods } from './chain.ts';
import { communityMethods } from './community.ts';
import { contentsMethods } from './contents.ts';
import { decisionMethods } from './decisions.ts';
import { devMethods } from './dev.ts';
import { labMethods } from './lab.ts';
import { labActivityMethods } from './lab-activity.ts';
import { labRecordMethods } from './lab-records.ts';
import { labStatusMethods } from './lab-status.ts';
import { marketMethods } from './market.ts';
import { memberMethods } from './member.ts';
import { meterMethods } from './meters.ts';
import type { Access, MethodDefinition, PrivateReads } from './method.ts';
import { miningMethods } from './mining.ts';
import { netMethods } from './net.ts';
import { nodeMethods } from './node.ts';
import { priceMethods } from './price.ts';
import { prosumerMethods } from './prosumer.ts';
import { regulatorMethods } from './regulator.ts';
import { rpcMethods } from './rpc.ts';
import { searchMethods } from './search.ts';
import { simulatePolicyMethods } from './simulate-policy.ts';
import { statementMethods } from './statement.ts';
import { traceMethods } from './trace.ts';
import { treeMethods } from './tree.ts';
import { txMethods } from './tx.ts';
import { upgradeMethods } from './upgrade.ts';

/** Version of the interface as a whole. */
export const RPC_VERSION = '1.0.0';

export const METHODS = {
  ...rpcMethods,
  ...nodeMethods,
  ...netMethods,
  ...chainMethods,
  ...contentsMethods,
  ...treeMethods,
  ...traceMethods,
  ...searchMethods,
  ...txMethods,
  ...miningMethods,
  ...marketMethods,
  ...bookMethods,
  ...priceMethods,
  ...auditMethods,
  ...prosumerMethods,
  ...decisionMethods,
  ...statementMethods,
  ...balanceMethods,
  ...billingMethods,
  ...communityMethods,
  ...regulatorMethods,
  ...upgradeMethods,
  ...authorityMethods,
  ...simulatePolicyMethods,
  ...memberMethods,
  ...meterMethods,
  ...devMethods,
  ...labMethods,
  ...labStatusMethods,
  ...labRecordMethods,
  ...labActivityMethods,
};

type Table = typeof METHODS;
export type MethodName = keyof Table;
/** Answered by the server itself. */
export type ServerMethodName = keyof typeof rpcMethods;
/** Answered by the node's handlers. */
export type HandlerName = Exclude<MethodName, ServerMethodName>;

/** Parameters as a handler gets them: checked, defaults filled in, hex without prefix. */
export type Params<M extends MethodName> = z.output<ReturnType<Table[M]['params']>>;
/** Parameters as a caller may give them. */
export type ParamsInput<M extends MethodName> = z.input<ReturnType<Table[M]['params']>>;
export type Result<M extends MethodName> = z.output<ReturnType<Table[M]['result']>>;

export interface RpcContext {
  readonly access: Access;
  /** What this caller may not read, because it has no key. Absent: nothing, for a caller within the process. */
  readonly withheld?: PrivateReads;
  /** Whether the client has closed its connection, or at least its sending side. Absent: it never leaves. */
  readonly hasLeft?: () => boolean;
}

export type RpcHandlers = {
  readonly [M in HandlerName]: (params: Params<M>, context: RpcContext) => Promise<Result<M>> | Result<M>;
};

/** The handlers of all methods with a prefix, such as `chain` for `chain_*`. */
export type HandlersOf<Prefix extends string> = Pick<
  RpcHandlers,
  Extract<HandlerName, `${Prefix}_${string}`>
>;

export type AnyMethod = MethodDefinition<z.ZodObject, z.ZodType>;

export const METHOD_NAMES = Object.keys(METHODS) as MethodName[];

const BY_NAME = new Map(Object.entries(METHODS) as unknown as [string, AnyMethod][]);

/** Null if the method is unknown. */
export function findMethod(name: string): AnyMethod | null {
  return BY_NAME.get(name) ?? null;
}
