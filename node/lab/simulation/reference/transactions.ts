/** Rules of transactions in the reference model: docs/protocol.md, section 9.2. */

import { NETWORK_OPERATOR } from '../../../chain/protocol/accounts.ts';
import { kindOf, payloadOf } from '../../../chain/protocol/codec.ts';
import type { TransactionBody } from '../../../chain/protocol/types.ts';
import * as admin from './admin-rules.ts';
import { applyAuthority, authorityChecks, isOracle } from './authority-rules.ts';
import { STATUS } from './codes.ts';
import { applyContract, contractChecks } from './contract-rules.ts';
import { announceChecks, applyAnnouncement } from './incentives.ts';
import { admitChecks, applyAdmit, applyRegister, registerChecks } from './joining-rules.ts';
import {
  amendmentChecks,
  applyAmendment,
  applyMeter,
  recordChecks,
  replayCheck,
  withOwnStep,
} from './membership-rules.ts';
import { greatest, least, sumOf } from './numbers.ts';
import { applyCancel, cancelChecks, entryOf, orderChecks, withOrder } from './order-rules.ts';
import { applyPost, postChecks } from './posting-rules.ts';
import { applyReveal, applySealed, revealChecks, sealedChecks } from './sealed-rules.ts';
import {
  bookOf,
  clearedStepOf,
  type Progress,
  type ReferenceBook,
  type ReferenceState,
  withBook,
} from './state.ts';
import { type Check, connectionWh, meterLimitWh, orderTiming, readingTiming } from './timing.ts';
import { applyUpgrade, upgradeChecks } from './upgrade-rules.ts';

const MAX_PRICE = 10_000_000;
const MAX_TEMPERATURE = 10_000;

function observationChecks(progress: Progress, body: TransactionBody): Check[] {
  const { wholesaleMicroEurPerKwh, temperatureCentiC } = payloadOf(body, 'observation');
  const seen = bookOf(progress.state, body.step).observations;
  return [
    ...orderTiming(progress, body.step),
    ['TX_UNKNOWN_ACCOUNT', !isOracle(progress, body.account)],
    ['TX_OVER_QUOTA', body.sequence !== 0],
    [
      'OBSERVATION_RANGE',
      wholesaleMicroEurPerKwh < -MAX_PRICE ||
        wholesaleMicroEurPerKwh > MAX_PRICE ||
        temperatureCentiC < -MAX_TEMPERATURE ||
        temperatureCentiC > MAX_TEMPERATURE,
    ],
    ['TX_DUPLICATE', seen.some((entry) => entry.oracle === body.account)],
  ];
}

/** Checks a register change against the settled value and the connection's capacity. */
function moveChecks(importWh: bigint, exportWh: bigint, mostWh: bigint): Check[] {
  return [
    ['READING_BACKWARDS', importWh < 0n || exportWh < 0n],
    ['READING_IMPLAUSIBLE', importWh > mostWh || exportWh > mostWh],
  ];
}

/** The feeder that serves all members. */
function feederChecks({ state, genesis }: Progress, body: TransactionBody): Check[] {
  const { importRegisterWh, exportRegisterWh } = payloadOf(body, 'reading');
  const importWh = BigInt(importRegisterWh) - state.feederImportRegisterWh;
  const exportWh = BigInt(exportRegisterWh) - state.feederExportRegisterWh;
  const allWh = sumOf(state.members.map(({ connectionW }) => connectionWh(genesis, connectionW)));
  const steps = greatest(1n, BigInt(body.step + 1 - state.feederNextStep));
  return [
    ['TX_UNKNOWN_ACCOUNT', genesis.feederKey.every((byte) => byte === 0)],
    ...moveChecks(importWh, exportWh, 2n * allWh * steps),
  ];
}

function meterChecks({ state, genesis }: Progress, body: TransactionBody): Check[] {
  const { account, step } = body;
  const member = state.members[account];
  if (member === undefined) return [['TX_UNKNOWN_ACCOUNT', true]];

  const { importRegisterWh, exportRegisterWh } = payloadOf(body, 'reading');
  const settled = state.accounts[account]!;
  const importWh = BigInt(importRegisterWh) - settled.importRegisterWh;
  const exportWh = BigInt(exportRegisterWh) - settled.exportRegisterWh;
  const carriedWh = connectionWh(genesis, member.connectionW) * BigInt(step + 1 - settled.nextMeteredStep);

  const cleared = clearedStepOf(state, step);
  const isStillBilled = cleared !== undefined && !cleared.departed.includes(account);
  return [
    ['TX_EXPELLED', member.status !== STATUS.active && !isStillBilled],
    ['READING_BACKWARDS', step < settled.nextMeteredStep],
    ...moveChecks(importWh, exportWh, least(carriedWh, meterLimitWh(state.members.length))),
  ];
}

function readingChecks(progress: Progress, body: TransactionBody): Check[] {
  const { account, step, sequence } = body;
  const { readings } = bookOf(progress.state, step);
  return [
    ...readingTiming(progress, step),
    ['TX_OVER_QUOTA', sequence !== 0],
    ['TX_DUPLICATE', readings.some((entry) => entry.account === account)],
    ...(account === NETWORK_OPERATOR ? feederChecks(progress, body) : meterChecks(progress, body)),
  ];
}

function checksOf(progress: Progress, body: TransactionBody): Check[] {
  const isNew = ['admitWithLimit', 'amend', 'post', 'declare', 'meter'].includes(kindOf(body));
  if (isNew && progress.state.extension === null) return [['TX_VERSION', true]];

  switch (kindOf(body)) {
    case 'register':
      return registerChecks(progress, body);
    case 'amend':
      return [...admin.adminChecks(progress, body), ...amendmentChecks(progress, body)];
    case 'post':
      return [...admin.adminChecks(progress, body), ...postChecks(progress, body)];
    case 'declare':
      return [
        ...admin.complaintChecks(progress, body),
        ...amendmentChecks(progress, body),
        replayCheck(progress, body),
      ];
    case 'meter':
      return recordChecks(progress, body);
    case 'announce':
      return announceChecks(progress, body);
    case 'admitWithLimit':
    case 'admit':
      return [...admin.adminChecks(progress, body), ...admitChecks(progress, body)];
    case 'suspend':
      return [...admin.adminChecks(progress, body), ...admin.suspendChecks(progress, body)];
    case 'expel':
      return [...admin.adminChecks(progress, body), ...admin.expelChecks(progress, body)];
    case 'policy':
      return [...admin.adminChecks(progress, body), ...admin.policyChecks(progress, body)];
    case 'upgrade':
      return upgradeChecks(progress, body);
    case 'authority':
      return authorityChecks(progress, body);
    case 'rotateKey':
      return [...admin.adminChecks(progress, body), ...admin.rotateChecks(progress, body)];
    case 'observation':
      return observationChecks(progress, body);
    case 'order':
      return orderChecks(progress, body);
    case 'sealedOrder':
      return sealedChecks(progress, body);
    case 'reveal':
      return revealChecks(progress, body);
    case 'cancel':
      return cancelChecks(progress, body);
    case 'contract':
      return contractChecks(progress, body);
    case 'reading':
      return readingChecks(progress, body);
    case 'evidence':
      return admin.evidenceChecks(progress, body);
    case 'appeal':
      return admin.complaintChecks(progress, body);
  }
}

/** Codes of all rules that a transaction breaks; empty when it may be applied. */
export function brokenRules(progress: Progress, body: TransactionBody): string[] {
  return checksOf(progress, body).flatMap(([code, broken]) => (broken ? [code] : []));
}

function changeBook(
  state: ReferenceState,
  step: number,
  change: (book: ReferenceBook) => Partial<ReferenceBook>,
): ReferenceState {
  const book = bookOf(state, step);
  return withBook(state, { ...book, ...change(book) });
}

function applyObservation(state: ReferenceState, body: TransactionBody): ReferenceState {
  const payload = payloadOf(body, 'observation');
  const report = {
    oracle: body.account,
    temperatureCentiC: BigInt(payload.temperatureCentiC),
    wholesaleMicroEurPerKwh: BigInt(payload.wholesaleMicroEurPerKwh),
  };
  return changeBook(state, body.step, (book) => ({ observations: [...book.observations, report] }));
}

function applyReading(state: ReferenceState, body: TransactionBody): ReferenceState {
  const payload = payloadOf(body, 'reading');
  const reading = {
    account: body.account,
    importRegisterWh: BigInt(payload.importRegisterWh),
    exportRegisterWh: BigInt(payload.exportRegisterWh),
  };
  return changeBook(state, body.step, (book) => ({ readings: [...book.readings, reading] }));
}

function marketState(state: ReferenceState, body: TransactionBody, depositNanoEur: bigint): ReferenceState {
  switch (kindOf(body)) {
    case 'register':
      return applyRegister(state, body);
    case 'observation':
      return applyObservation(state, body);
    case 'order':
      return withOrder(state, body.step, entryOf(body));
    case 'sealedOrder':
      return applySealed(state, body, depositNanoEur);
    case 'reveal':
      return applyReveal(state, body, depositNanoEur);
    case 'cancel':
      return applyCancel(state, body);
    case 'contract':
      return applyContract(state, body);
    case 'reading':
      return applyReading(state, body);
    default:
      throw new Error(`reference: ${kindOf(body)} has no rule`);
  }
}

/** Applies a valid transaction. */
export function applied(progress: Progress, body: TransactionBody): Progress {
  switch (kindOf(body)) {
    case 'amend':
      return admin.withNextAdminSequence(applyAmendment(progress, body));
    case 'post':
      return admin.withNextAdminSequence(applyPost(progress, body));
    case 'declare':
      return withOwnStep(applyAmendment(progress, body), body);
    case 'meter':
      return withOwnStep(applyMeter(progress, body), body);
    case 'admitWithLimit':
    case 'admit':
      return admin.withNextAdminSequence(applyAdmit(progress, body));
    case 'suspend':
      return admin.withNextAdminSequence(admin.applySuspend(progress, body));
    case 'expel':
      return admin.withNextAdminSequence(admin.applyExpel(progress, body));
    case 'policy':
      return admin.withNextAdminSequence(admin.applyPolicy(progress, body));
    case 'rotateKey':
      return admin.withNextAdminSequence(admin.applyRotate(progress, body));
    case 'announce':
      return applyAnnouncement(progress, body);
    case 'upgrade':
      return applyUpgrade(progress, body);
    case 'authority':
      return applyAuthority(progress, body);
    case 'evidence':
      return admin.applyEvidence(progress, body);
    case 'appeal':
      return admin.applyAppeal(progress, body);
    default: {
      const { depositNanoEur } = progress.genesis.params;
      return { ...progress, state: marketState(progress.state, body, depositNanoEur) };
    }
  }
}
