/** Converts manually read meter registers into on-chain registers, and rejects implausible values. */

import { connectionLimitWh, stepsPerDay } from '../../chain/market/windows.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { type MeterChange, STATUS } from '../../chain/protocol/membership.ts';
import { valueNanoEur } from '../../chain/protocol/units.ts';
import { eachRegister, REGISTERS, type Registers } from '../../home/metering/reading.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { genesisOf, type NodeAccess, tipState } from '../access/node-access.ts';
import { isWithin, settledMeter } from '../roles/metering/meter-anchor.ts';
import { followsRecord, isReplacement, NO_ENERGY, offsetOf } from '../roles/metering/meter-record.ts';
import type { Params, Result } from '../rpc/schema/methods.ts';
import { asOf, type Queries, requireAccount } from './queries.ts';
import { listActions } from './regulator/regulator-actions.ts';
import { requireWholeChain } from './retention.ts';
import { explainRefusal } from './writes/refusals.ts';

const createMeterError = (message: string, remedy: string) =>
  new WattmeshError({ code: 'METER_RECORD', message, remedy });

/** Throws unless `closing` is between `least` and `least + spanWh`. */
function checkClosing(closing: Registers, least: Registers, spanWh: number): void {
  for (const name of REGISTERS) {
    if (closing[name] >= least[name] && closing[name] <= least[name] + spanWh) continue;

    const [given, from, to] = [closing[name], least[name], least[name] + spanWh].map((wh) => wh / 1000);
    throw createMeterError(
      `a closing ${name.slice(0, -2)} register of ${given} kWh does not fit the readings so far: expected ${from} to ${to} kWh`,
      'check the figure and its unit; if the meter has reset since its opening register, book a correction instead',
    );
  }
}

/** The record for an opening or a replacement. Throws METER_RECORD, TX_VERSION. */
export function buildMeterChange(
  access: NodeAccess,
  account: number,
  { opening, closing, correct }: Params<'member_recordMeter'>,
): MeterChange {
  const state = tipState(access);
  const settled = settledMeter(state, account);
  const { record } = settled;
  if (record === undefined)
    throw explainRefusal({ code: 'TX_VERSION', message: 'this chain has no meter records' });
  if (access.config.metering === null) {
    throw createMeterError(
      'this node reads no meter',
      'set "metering" in node.json; see docs/guides/meters.md',
    );
  }

  const isReplaced = record !== null && isReplacement(record);
  if (closing === undefined) {
    if (!isReplaced) return { closing: NO_ENERGY, opening, base: NO_ENERGY };
    throw createMeterError(
      'the first meter has been replaced',
      'use: wattmesh member replace-meter --correct',
    );
  }

  if (record === null) {
    throw createMeterError(
      'the old meter has no opening register',
      'record it first: wattmesh member open-meter',
    );
  }
  if (correct && !isReplaced) throw createMeterError('no replacement is recorded', 'omit --correct');
  if (!correct && isReplaced && isWithin(record.closing, closing, 0)) {
    throw createMeterError('this replacement is already recorded', 'add --correct to change its figures');
  }

  const offset = offsetOf(correct ? { ...record, opening: record.closing } : record);
  const genesis = genesisOf(access);
  const stepWh = connectionLimitWh(genesis, settled.connectionW);

  // The gateway may have counted the new meter for a while, or missed the old one's last hours.
  const slackWh = stepWh * stepsPerDay(genesis);
  const start = correct ? NO_ENERGY : record.base;
  const least = eachRegister(
    (name) => Math.max(start[name], offset[name], settled[name] - slackWh) - offset[name],
  );
  checkClosing(closing, least, 2 * slackWh + stepWh * (state.market().nextToClear - settled.nextStep));

  return { closing, opening, base: eachRegister((name) => closing[name] + offset[name]) };
}

export function describeMeter(access: NodeAccess, account: number): Result<'member_status'>['meter'] {
  const { metering } = access;
  const record = tipState(access)
    .meterRecords()
    .find(({ member }) => member === account);
  if (record === undefined) return null;

  return {
    opening: record.opening,
    closing: isReplacement(record) ? record.closing : null,
    isApplied: followsRecord(metering?.store.lastClose(metering.meterId)?.anchor, record),
  };
}

/** The member's first unbilled step; null while it is a member. Throws HISTORY_NOT_KEPT. */
async function findDeparture(queries: Queries, account: number): Promise<number | null> {
  const { status } = tipState(queries.access).member(account);
  if (status === STATUS.active) return null;

  const filter = {
    member: accountName(account),
    kind: status === STATUS.left ? 'left' : 'expelled',
    limit: 1,
  } as const;

  let page = await listActions(queries, filter);
  while (page.items.length === 0 && page.nextCursor !== null)
    page = await listActions(queries, { ...filter, cursor: page.nextCursor });
  if (page.items.length === 0)
    requireWholeChain(queries.access.core.chain, `the departure of ${filter.member}`);
  return page.items[0]?.fromStep ?? null;
}

/** Prices the unmetered end of a membership as a catch-up reading would. Throws METER_RECORD. */
export async function priceFinalReading(
  queries: Queries,
  params: Params<'regulator_priceFinalReading'>,
): Promise<Result<'regulator_priceFinalReading'>> {
  const { access } = queries;
  const index = requireAccount(access, params.member);
  const member = accountName(index);
  const untilStep = index < tipState(access).memberCount() ? await findDeparture(queries, index) : null;
  const state = tipState(access);
  if (untilStep === null || state.market().nextToSettle < untilStep) {
    throw createMeterError(
      `${member} has not left, or its last step is not settled`,
      'see: wattmesh regulator actions',
    );
  }

  const settled = settledMeter(state, index);
  const fromStep = settled.nextStep;
  if (fromStep >= untilStep)
    throw createMeterError(`${member} has sent its final reading`, 'nothing needs to be booked');

  const offset = settled.record ? offsetOf(settled.record) : NO_ENERGY;
  const last = eachRegister((name) => settled[name] - offset[name]);
  checkClosing(
    params.closing,
    last,
    connectionLimitWh(genesisOf(access), settled.connectionW) * (untilStep - fromStep),
  );

  const { importWh, exportWh } = eachRegister((name) => params.closing[name] - last[name]);
  const account = state.account(index);
  const amount =
    valueNanoEur(settled.substitutedWh, account.worstRefundMicroEurPerKwh) +
    valueNanoEur(exportWh, account.worstSellMicroEurPerKwh) -
    valueNanoEur(importWh, account.worstBuyMicroEurPerKwh);

  return {
    member,
    amountNanoEur: String(amount),
    fromStep,
    untilStep,
    importWh: importWh - settled.substitutedWh,
    exportWh,
    asOf: asOf(access),
  };
}
