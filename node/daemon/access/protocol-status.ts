/** The protocol versions of a running node's chain. */
import { isProven } from '../../chain/core/light/proven-state.ts';
import { activationMs } from '../../chain/market/upgrade.ts';
import { type Genesis, PROTOCOL_VERSION, type Upgrade } from '../../chain/protocol/types.ts';
import { stateVersion } from '../../chain/protocol/versions.ts';
import type { ProtocolStatus } from '../rpc/schema/upgrade.ts';
import { genesisOf, type NodeAccess, tipState } from './node-access.ts';

const MAX_DATE_MS = 8.64e15;

/** The activation time for display: a step number can lie beyond the range of `Date`. */
export function activationDateMs(genesis: Genesis, upgrade: Upgrade): number {
  return Math.min(activationMs(genesis, upgrade), MAX_DATE_MS);
}

export function protocolStatusOf(access: NodeAccess): ProtocolStatus {
  const state = tipState(access);
  if (!isProven(state)) return { supportedVersion: PROTOCOL_VERSION, activated: null, pending: null };

  const { activated, pending } = state.schedule();
  const file = access.upgrade?.file();
  const next = pending[0] ?? (file && file.version > stateVersion(state) ? file : null);

  return {
    supportedVersion: PROTOCOL_VERSION,
    activated: [...activated],
    pending: next && {
      version: next.version,
      fromStep: next.fromStep,
      activationMs: activationDateMs(genesisOf(access), next),
      source: next === file ? 'file' : 'chain',
    },
  };
}
