/** One month's final settlement against what the chain has booked: the postings that remain. */

import type { Basis } from '../../../chain/accounting/calculations.ts';
import { type Closing, summariseClosing } from '../../../chain/accounting/carry.ts';
import {
  type Booked,
  correction,
  type Posting,
  settlementReference,
  sumBooked,
} from '../../../chain/accounting/corrections.ts';
import {
  type FinalMember,
  type FinalSettlement,
  type OfficialData,
  settleFinally,
} from '../../../chain/accounting/final-settlement.ts';
import {
  DIRECTIONS,
  type OfficialValues,
  type StepValues,
} from '../../../chain/accounting/official-readings.ts';
import { accountFromName, accountName } from '../../../chain/protocol/accounts.ts';
import { localDateAt } from '../../../platform/time/local-time.ts';
import { NANO_PER_CENT } from '../cents.ts';
import { stepStartMs } from '../period.ts';
import { bookedFor } from '../statements/outcome.ts';
import type { ChainMonth } from './chain-month.ts';
import { commitTo } from './member-check.ts';
import { NO_OFFICIAL_DATA, type OfficialFiles, officialData } from './official-steps.ts';
import type { SettlementRecord } from './records.ts';

export interface SettledMember extends FinalMember {
  readonly id: string;
  readonly official: OfficialValues;
  /** Earlier corrections of the month that this settlement replaces. */
  readonly booked: Booked[];
  /** Corrections of single intervals that the official data do not cover. They and their steps stay as they are. */
  readonly standing: Booked[];
  /** Null if less than a cent remains. */
  readonly posting: Posting | null;
}

export interface SettledMonth extends Omit<FinalSettlement, 'members'>, ReturnType<typeof commitTo> {
  readonly month: ChainMonth;
  readonly basis: Basis;
  readonly closing: Closing;
  readonly members: SettledMember[];
  /** With the values that `standing` corrections keep out of use. */
  readonly official: OfficialData;
  /** Whether the chain holds corrections of the month from official data that neither a record nor the files give. */
  readonly hasUnknownBooking: boolean;
}

function isCovered({ fromStep }: ChainMonth, booked: Booked, values: OfficialValues): boolean {
  const covers = (direction: 'import' | 'export'): boolean =>
    values[direction]
      ?.slice(booked.fromStep - fromStep, booked.untilStep - fromStep)
      .every((wh) => wh !== null) ?? false;
  return (
    DIRECTIONS.some(covers) &&
    DIRECTIONS.every((direction) => covers(direction) || booked[`${direction}Wh`] === 0)
  );
}

/** Removes the steps of each correction that cannot be recomputed, which may uncover another. */
function separateStanding(month: ChainMonth, booked: Booked[], given: OfficialValues) {
  const standing: Booked[] = [];
  let values = given;
  for (;;) {
    const next = booked.find(
      (entry) => entry.purpose === 'energy' && !standing.includes(entry) && !isCovered(month, entry, values),
    );
    if (next === undefined)
      return { values, standing, booked: booked.filter((entry) => !standing.includes(entry)) };
    standing.push(next);
    const isInside = (step: number): boolean => next.fromStep <= step && step < next.untilStep;
    const clear = (list?: StepValues) =>
      list?.map((value, i) => (isInside(month.fromStep + i) ? null : value));
    values = Object.fromEntries(Object.entries(values).map(([key, list]) => [key, clear(list)]));
  }
}

function postingOf(month: ChainMonth, root: string, member: FinalMember, booked: Booked[]): Posting | null {
  const creditNanoEur = member.differenceNanoEur - sumBooked(booked);
  if (creditNanoEur > -NANO_PER_CENT && creditNanoEur < NANO_PER_CENT) return null;
  const account = accountName(member.member);
  const rest = (field: 'importWh' | 'exportWh'): number =>
    booked.reduce((wh, entry) => wh - entry[field], member.totals[field] - member.provisional[field]);
  return correction(creditNanoEur, {
    account,
    reference: settlementReference(root, account, booked.length + 1),
    fromStep: month.fromStep,
    untilStep: month.untilStep,
    importWh: rest('importWh'),
    exportWh: rest('exportWh'),
  });
}

/** The latest record whose postings reached the chain. */
export function bookedRecord(
  month: Pick<ChainMonth, 'accounts' | 'hashOf'>,
  records: readonly SettlementRecord[],
): SettlementRecord | undefined {
  const hashes = new Set(
    [...month.accounts.values()].flatMap(({ postings }) => postings.map(({ posting }) => posting!.reference)),
  );
  return records.findLast(
    ({ references }) => references.length === 0 || references.some((text) => hashes.has(month.hashOf(text))),
  );
}

/** Only the newest booking matters: it was computed from all the data of those before it. */
function hasUnknownBooking(
  month: ChainMonth,
  members: readonly SettledMember[],
  roots: readonly string[],
): boolean {
  const all = members.flatMap(({ id, booked }) =>
    booked.flatMap((entry, n) => (entry.purpose === 'settlement' ? [{ ...entry, id, revision: n + 1 }] : [])),
  );
  const newest = Math.max(...all.map(({ bookedStep }) => bookedStep));
  const isKnown = ({ id, revision, hash }: (typeof all)[number]): boolean =>
    roots.some((root) => month.hashOf(settlementReference(root, id, revision)) === hash);
  const last = new Map(
    all.filter(({ bookedStep }) => bookedStep === newest).map((entry) => [entry.id, entry]),
  );
  return ![...last.values()].every(isKnown);
}

/** A settlement without postings reaches no co-signer, so its fractions of a cent must not change later months. */
function bookedFundDifference(
  { fundDifferenceNanoEur }: FinalSettlement,
  members: readonly SettledMember[],
  earlier: SettlementRecord | undefined,
): bigint {
  if (members.some(({ posting }) => posting !== null)) return fundDifferenceNanoEur;
  if (members.every(({ booked }) => booked.length === 0)) return 0n;
  return earlier?.closing?.fundNanoEur ?? fundDifferenceNanoEur;
}

export function settleMonth(
  month: ChainMonth,
  files: OfficialFiles,
  records: readonly SettlementRecord[],
  basis: Basis,
): SettledMonth {
  const { period } = month;
  const earlier = bookedRecord(month, records);
  const official = officialData(month, files, earlier?.official ?? NO_OFFICIAL_DATA);
  const parts = new Map(
    [...month.accounts].map(([id, account]) => {
      const member = accountFromName(id)!;
      const booked = bookedFor(month.hashOf, account, month).parts;
      return [member, separateStanding(month, booked, official.members.get(member) ?? {})];
    }),
  );

  const used = { ...official, members: new Map([...parts].map(([member, { values }]) => [member, values])) };
  const dayOf = (step: number): number =>
    Number(localDateAt(stepStartMs(period, step), period.timeZone).slice(8)) - 1;
  const settlement = settleFinally(month.recorded, used, dayOf, basis);
  const commitment = commitTo(month, settlement);
  const members = settlement.members.map((member): SettledMember => {
    const { values, booked, standing } = parts.get(member.member)!;
    const posting = postingOf(month, commitment.root, member, booked);
    return { ...member, id: accountName(member.member), official: values, booked, standing, posting };
  });

  const fundNanoEur = bookedFundDifference(settlement, members, earlier);
  const roots = [commitment.root, ...records.map(({ root }) => root)];
  return {
    ...settlement,
    ...commitment,
    month,
    basis,
    closing: summariseClosing(month.recorded.steps, members, fundNanoEur),
    members,
    official,
    hasUnknownBooking: hasUnknownBooking(month, members, roots),
  };
}

export const postingsOf = ({ members }: SettledMonth): Posting[] =>
  members.flatMap(({ posting }) => posting ?? []);

export function toRecord(settled: SettledMonth): SettlementRecord {
  const { month, root, official, basis } = settled;
  const references = postingsOf(settled).map(({ reference }) => reference);
  const closing = month.untilStep === month.period.untilStep ? settled.closing : undefined;
  return { root, references, official, basis, closing };
}
