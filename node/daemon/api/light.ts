/** The RPC methods of a light node: those about its own member, and headers. */

import { notStoredError } from '../../chain/core/light/proven-state.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import type { NodeAccess } from '../access/node-access.ts';
import { findMethod, type RpcHandlers } from '../rpc/schema/methods.ts';
import { loadBase } from './history/base.ts';

/** Restricts the handlers to a light node's data: a method without `light` in its schema row throws LIGHT_DISABLED. */
export function lightHandlers(access: NodeAccess, all: RpcHandlers): RpcHandlers {
  const refuse = (method: string) => () => {
    throw notStoredError(`the data for ${method}`);
  };
  const entries = Object.entries(all).map(([method, handler]) => [
    method,
    findMethod(method)?.light ? handler : refuse(method),
  ]);
  const handlers = Object.fromEntries(entries) as RpcHandlers;

  return {
    ...handlers,
    billing_getActivity(params, context) {
      if (params.member === undefined) throw notStoredError("other members' accounts");
      return all.billing_getActivity(params, context);
    },
    async chain_verify(params, context) {
      const checked = await all.chain_verify(params, context);
      const { member } = access.config;
      if (!checked.ok || member === null) return checked;

      // The member's receipts must add up to the balance that was proven.
      const id = accountName(member);
      const { firstStep } = await loadBase(access);
      const statement = await all.prosumer_getStatement(
        { id, fromStep: firstStep, toStep: firstStep },
        context,
      );
      const { residualNanoEur, asOf } = statement;
      if (residualNanoEur === '0') return checked;

      const message = `receipts and balance of ${id} differ by ${residualNanoEur} nanoEUR`;
      return { ...checked, ok: false, firstFailure: { ...asOf, rule: 'LIGHT_BALANCE', message } };
    },
  };
}
