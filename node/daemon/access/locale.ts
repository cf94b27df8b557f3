/** The time zone and currency that a running node reports. */
import { isProven } from '../../chain/core/light/proven-state.ts';
import { type Locale, localeOf } from '../../chain/protocol/locale.ts';
import { genesisOf, type NodeAccess, tipState } from './node-access.ts';

/** Empty on a chain without local terms. A light node uses the genesis until it has a proven state. */
export function declaredLocale(access: NodeAccess): Partial<Locale> {
  const state = tipState(access);
  const policy = isProven(state) ? state.policy() : genesisOf(access).policy;
  return policy.tariff.local === undefined ? {} : localeOf(policy);
}
