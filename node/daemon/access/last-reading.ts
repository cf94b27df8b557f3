/** How far a member's readings reach on the chain. */
import { calendarMs } from '../../chain/market/windows.ts';
import { hasHousehold } from '../../chain/protocol/households.ts';
import type { StateStore } from '../../chain/protocol/state-store.ts';
import type { Genesis, Member } from '../../chain/protocol/types.ts';
import { rulesOfState } from '../../chain/protocol/versions.ts';
import { equalBytes } from '../../platform/util/bytes.ts';
import { NO_METER_KEY } from '../roles/member/without-node.ts';

export const hasNode = ({ meterKey }: Member): boolean => !equalBytes(meterKey, NO_METER_KEY);

/** False for a member without a node, and for one that only mines. */
export const sendsReadings = (member: Member): boolean => hasNode(member) && hasHousehold(member);

/** The calendar time at which the member's last settled reading ends; null if it has had none. */
export function findLastReadingMs(genesis: Genesis, state: StateStore, member: number): number | null {
  const { nextMeteredStep, importRegisterWh, exportRegisterWh } = state.account(member);
  const untilMs = calendarMs(genesis, nextMeteredStep);
  if (member < genesis.members.length) return nextMeteredStep === 0 ? null : untilMs;

  // A later member's account begins at the step of its admission, so only its meter shows whether it has reported.
  if (importRegisterWh > 0 || exportRegisterWh > 0) return untilMs;
  const records = rulesOfState(state).hasMembership ? state.meterRecords() : [];
  return records.some((record) => record.member === member) ? untilMs : null;
}
