/** Warnings about the member's readings on the chain. Uses only state that a light node also holds. */

import { checkMemberRegisters } from '../../../chain/market/rules/readings.ts';
import { calendarMs } from '../../../chain/market/windows.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { hasHousehold } from '../../../chain/protocol/households.ts';
import { localeOf } from '../../../chain/protocol/locale.ts';
import { STATUS } from '../../../chain/protocol/membership.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { rulesOfStep } from '../../../chain/protocol/versions.ts';
import { calendarText } from '../../../platform/time/local-time.ts';
import { equalBytes, toHex } from '../../../platform/util/bytes.ts';
import type { Warning } from '../../rpc/schema/warnings.ts';
import type { CausedWarning } from '../../rpc/warning-cause.ts';
import type { Metering } from './metering.ts';

/** The registers of a reading transaction. */
export interface SubmittedReading {
  step: number;
  importRegisterWh: number;
  exportRegisterWh: number;
}

/** What was submitted last, which the reading store still knows after a restart. */
export function readLastClose({ store, meterId }: Metering): SubmittedReading | null {
  const close = store.lastClose(meterId);
  return close && { step: close.step, importRegisterWh: close.importWh, exportRegisterWh: close.exportWh };
}

export interface ReadingFacts {
  genesis: Genesis;
  state: StateStore;
  account: number;
  /** Public key that signs the readings; null: this node submits none. */
  meterKey: Uint8Array | null;
  submitted: SubmittedReading | null;
  /** The member's MQTT meter, with the calendar time of its newest reading; null: none is configured. */
  meter: { id: string; latestMs: number | null; problem: Cause | undefined } | null;
}

type Cause = Pick<Warning, 'message' | 'remedy'>;

const NOT_INCLUDED: Cause = {
  message: 'no reading reached a block within the reading window',
  remedy: 'keep the node running and connected, and have the meter report at least once per step',
};

/** Whether readings were substituted although the meter reports, as after a split of the network. */
export const isReadingLate = ({ cause }: CausedWarning): boolean => cause === 'reading-late';

const registersText = (registers: Omit<SubmittedReading, 'step'>): string =>
  `${registers.importRegisterWh} Wh import and ${registers.exportRegisterWh} Wh export`;

/** Applies the chain's rules locally: only a miner sees why a transaction is left out of a block. */
export function explainRefusal(facts: Omit<ReadingFacts, 'meter'>): Cause | null {
  const { state, account, meterKey, submitted } = facts;
  const member = state.member(account);
  if (member.status !== STATUS.active) {
    return {
      message: `the chain refuses all readings (TX_EXPELLED): ${accountName(account)} was expelled`,
      remedy: 'contact the regulator; see wattmesh member status',
    };
  }

  if (meterKey !== null && !equalBytes(meterKey, member.meterKey)) {
    return {
      message: 'the chain refuses all readings: the meter key in keys.json is not the registered one',
      remedy: `restore keys.json from a backup, or ask for: wattmesh regulator update-member ${accountName(account)} --meter-key ${toHex(meterKey)}`,
    };
  }

  const settled = state.account(account);
  if (submitted === null || submitted.step < settled.nextMeteredStep) return null;
  const violation = checkMemberRegisters(facts, { step: submitted.step, account }, settled, submitted);
  if (violation === null) return null;

  return {
    message:
      `the chain refuses the reading of step ${submitted.step} (${violation.code}): ${violation.message}; ` +
      `it reports ${registersText(submitted)}, the last settled one ${registersText(settled)}`,
    remedy:
      violation.code === 'READING_BACKWARDS'
        ? 'restore readings/ (household.json for a simulated home), or add the difference with importOffsetWh and exportOffsetWh in metering.meters'
        : `check the unit and offsets in metering.meters against the registered connection of ${member.connectionW} W`,
  };
}

/** Why `step` had no reading although the chain would have accepted one. */
function explainAbsence({ genesis, state, meter, meterKey }: ReadingFacts, step: number): Cause {
  if (meterKey === null) {
    return {
      message: 'this node has no household or no meter key',
      remedy: 'set household and metering in node.json, and check the meter key in keys.json',
    };
  }

  if (meter?.problem !== undefined) return meter.problem;
  if (meter !== null && (meter.latestMs === null || meter.latestMs < calendarMs(genesis, step + 1))) {
    const { timeZone } = localeOf(state.policy());
    const since = meter.latestMs === null ? 'yet' : `since ${calendarText(meter.latestMs, timeZone)}`;
    return {
      message: `meter ${meter.id} has sent no usable reading ${since}`,
      remedy:
        "check the device's power, broker login and topic; wattmesh meters list --json shows the expected topics",
    };
  }

  return NOT_INCLUDED;
}

function expulsionWarning({ state, account }: ReadingFacts): Warning {
  const { substitutedWh } = state.account(account);
  const open = substitutedWh === 0 ? '' : `; ${substitutedWh} Wh billed by substitution are uncorrected`;
  const hasLeft = state.member(account).status === STATUS.left;

  return {
    code: hasLeft ? 'MEMBER_LEFT' : 'MEMBER_EXPELLED',
    message: `${accountName(account)} ${hasLeft ? 'has left' : 'was expelled'} and no longer trades; only earlier steps are reported and billed${open}`,
    remedy:
      'keep the node running until those steps are settled, then save the final statement: wattmesh prosumer statement',
  };
}

export function readingWarnings(facts: ReadingFacts): CausedWarning[] {
  const { state, account } = facts;
  if (!hasHousehold(state.member(account))) return [];
  const { billsExpelled } = rulesOfStep(state, state.market().nextToSettle);
  if (state.member(account).status !== STATUS.active && !billsExpelled) return [expulsionWarning(facts)];
  if (state.member(account).connectionW === 0 && !billsExpelled) return [];

  const refusal = explainRefusal(facts);
  const warnings: Warning[] = refusal === null ? [] : [{ code: 'READING_REFUSED', ...refusal }];

  const { nextMeteredStep: first, substitutedWh } = state.account(account);
  const last = state.market().nextToSettle - 1;
  if (first > last) return warnings;

  const cause =
    refusal === null
      ? explainAbsence(facts, last)
      : { ...refusal, message: 'the chain refuses its readings' };
  const steps = first === last ? `step ${last}` : `steps ${first} to ${last}`;
  const message = `${accountName(account)} was billed on substituted readings for ${steps} (${substitutedWh} Wh): ${cause.message}`;
  const late = cause === NOT_INCLUDED && ({ cause: 'reading-late' } as const);
  return [...warnings, { code: 'READING_SUBSTITUTED', message, remedy: cause.remedy, ...late }];
}
