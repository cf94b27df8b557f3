/** What the two sides of a strategy's thread say to each other; structured clones of plain data. */
import type { MessagePort } from 'node:worker_threads';

export const STRATEGY_METHODS = ['choosePartners', 'firstOffer', 'respond'] as const;
export type StrategyMethod = (typeof STRATEGY_METHODS)[number];

export interface StrategyThreadData {
  /** The strategy's file as a URL. */
  readonly url: string;
  readonly port: MessagePort;
  /** One Int32: answers given so far. */
  readonly answers: SharedArrayBuffer;
}

export interface StrategyCall {
  readonly method: StrategyMethod;
  /** All but the generator of random numbers, which the thread makes from the seed. */
  readonly args: readonly unknown[];
  /** Two words of 32 bits. */
  readonly seed: readonly [number, number];
}

export type StrategyAnswer =
  /** Once, before the first call. */
  | { readonly type: 'loaded'; readonly name: string | null }
  | { readonly type: 'unusable'; readonly why: string }
  | { readonly type: 'value'; readonly value: unknown }
  | { readonly type: 'threw'; readonly message: string };
