/** The steps that take orders, and the one that the order form names. */
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';

export type OpenStep = Result<'market_listOpenSteps'>['items'][number];

/** The shown step if it takes orders, or else the latest open one; undefined if none is open. */
export function chooseOrderStep(open: readonly OpenStep[], shown: number): OpenStep | undefined {
  return open.find(({ step }) => step === shown) ?? open.at(-1);
}
