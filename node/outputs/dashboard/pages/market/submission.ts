/** Sends an order, and remembers one that the node may have received without answering. */
import type { Params, Result } from '../../../../daemon/rpc/schema/methods.ts';
import { messages } from '../../messages.ts';
import { call, isUnanswered, RpcFailure } from '../../rpc/client.ts';
import type { OpenStep } from './open-steps.ts';

export type Terms = Pick<Params<'market_submitOrder'>, 'side' | 'energyWh' | 'limitMicroEurPerKwh'>;

export interface Order {
  readonly terms: Terms;
  readonly target: OpenStep;
}

const STEP_REFUSAL_CODES = [
  'NODE_NOT_IN_SYNC',
  'ORDER_BOTH_SIDES',
  'ORDER_CREDIT',
  'ORDER_ENERGY',
  'ORDER_WINDOW_CLOSED',
  'TX_OVER_QUOTA',
  'TX_SUSPENDED',
  'TX_WINDOW_CLOSED',
  'TX_WINDOW_NOT_OPEN',
];

/** Whether the node judged the order for its step and placed nothing, so that another step may take it. */
export const isStepRefusal = (failure: RpcFailure | undefined): boolean =>
  failure !== undefined && STEP_REFUSAL_CODES.includes(failure.code);

export const hasTerms = ({ terms }: Order, other: { [Name in keyof Terms]: Terms[Name] | null }): boolean =>
  terms.side === other.side &&
  terms.energyWh === other.energyWh &&
  terms.limitMicroEurPerKwh === other.limitMicroEurPerKwh;

/**
 * The orders without an answer, oldest first. The node recognises a repetition only if its step is the same. They outlast
 * the form, as their request ids do.
 */
let unanswered: readonly Order[] = [];

export const listUnanswered = (): readonly Order[] => unanswered;

/** The node's own remedies name commands, and its causes the open steps, which soon change. */
function reword({ code, message, remedy }: RpcFailure, step: number): RpcFailure {
  const { causes, remedies } = messages.market;
  return new RpcFailure(code, causes[code]?.(step) ?? message, remedies[code] ?? remedy);
}

export const isTooLate = ({ code }: RpcFailure): boolean =>
  ['TX_WINDOW_CLOSED', 'ORDER_NOT_OPEN'].includes(code);

export async function cancelOrder(id: string): Promise<Result<'market_cancelOrder'>> {
  try {
    return await call('market_cancelOrder', { id });
  } catch (error) {
    const failure = error as RpcFailure;
    const { tooLate, lateCancel } = messages.market;
    throw isTooLate(failure) ? new RpcFailure(failure.code, tooLate, lateCancel) : failure;
  }
}

export async function sendOrder(order: Order): Promise<Result<'market_submitOrder'>> {
  const forget = () => {
    unanswered = unanswered.filter((other) => !hasTerms(other, order.terms));
  };

  try {
    const answer = await call('market_submitOrder', { ...order.terms, step: order.target.step });
    forget();
    return answer;
  } catch (error) {
    const failure = error as RpcFailure;

    // Any other failure, such as a missing token, does not tell whether an earlier attempt arrived.
    if (isUnanswered(failure) || isStepRefusal(failure)) forget();
    if (isUnanswered(failure)) unanswered = [...unanswered, order];
    throw reword(failure, order.target.step);
  }
}
