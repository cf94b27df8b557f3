/** The warning that the chain has, or will soon have, an account key for this node's member that the node lacks. */

import { isProven } from '../../chain/core/light/proven-state.ts';
import { calendarMs } from '../../chain/market/windows.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { localeOf } from '../../chain/protocol/locale.ts';
import { CHANGE, STATUS } from '../../chain/protocol/membership.ts';
import type { StateStore } from '../../chain/protocol/state-store.ts';
import { calendarText } from '../../platform/time/local-time.ts';
import { equalBytes } from '../../platform/util/bytes.ts';
import { genesisOf, type NodeAccess, tipState } from '../access/node-access.ts';
import type { AccountSigner } from '../roles/member/key-change.ts';
import type { Warning } from '../rpc/schema/warnings.ts';

const REMEDY =
  'restart the node if you have made a new key since its start; otherwise restore keys.json from the newest backup, or make a new key with: wattmesh key rotate';

/** The member that this node ran for before its key was replaced. A change of the account key keeps the meter key. */
function findFormerMember(access: NodeAccess, state: StateStore, ownKey: Uint8Array): number | null {
  const founder = genesisOf(access).members.findIndex(({ key }) => equalBytes(key, ownKey));
  if (founder >= 0) return founder;

  // A node that is still fetching the chain, or cannot reach it, may hold a newer key than its tip knows.
  const { meterKey, core, network } = access;
  const { state: sync, isBehind } = core.sync.status();
  const isCurrent = !isBehind && (sync === 'in-sync' || network.isRefused?.() === true);
  if (meterKey === undefined || !isCurrent) return null;

  for (let member = 0; member < state.memberCount(); member++) {
    if (equalBytes(state.member(member).meterKey, meterKey)) return member;
  }
  return null;
}

export function checkAccountKey(access: NodeAccess): Warning[] {
  const { config, core } = access;
  const signer: AccountSigner | null = access.signer;
  const state = tipState(access);
  if (!signer || !isProven(state) || core.sync.status().isBehind) return [];

  const member = config.member ?? findFormerMember(access, state, signer.publicKey);
  if (member === null || state.member(member).status !== STATUS.active) return [];

  // Only the last change matters: once it is in force, the node works if it holds that key.
  const change = state
    .pendingChanges()
    .findLast((held) => held.member === member && held.kind === CHANGE.key);
  const { key } = change ?? state.member(member);
  if (equalBytes(key, signer.publicKey) || (signer.nextKey && equalBytes(key, signer.nextKey))) return [];

  const code = 'MEMBER_KEY_REPLACED';
  const name = accountName(member);
  if (change === undefined || config.member === null) {
    const message = `this node neither reports readings nor trades: it lacks the account key that the chain holds for ${name}, ${key.toHex()}`;
    return [{ code, message, remedy: REMEDY }];
  }

  const from = calendarText(
    calendarMs(genesisOf(access), change.fromStep),
    localeOf(state.policy()).timeZone,
  );
  const message = `this node will stop reporting readings and trading at ${from}: it lacks the account key that ${name} gets then, ${key.toHex()}`;
  return [{ code, message, remedy: REMEDY }];
}
