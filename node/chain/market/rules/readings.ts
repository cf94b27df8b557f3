/** Signed meter readings of members, and of the feeder that serves them all. */

import { accountName, NETWORK_OPERATOR } from '../../protocol/accounts.ts';
import { payloadOf } from '../../protocol/codec.ts';
import type { Account } from '../../protocol/state.ts';
import type { TransactionBody } from '../../protocol/types.ts';
import type { BlockContext } from '../context.ts';
import { meterLimitWh } from '../limits.ts';
import { type Violation, violation } from '../violation.ts';
import { connectionLimitWh, readingWindow } from '../windows.ts';
import { checkMember, checkWindow, type Rule } from './shared.ts';

interface Registers {
  importRegisterWh: number;
  exportRegisterWh: number;
}

function checkRegisters(last: Registers, reading: Registers, limitWh: number): Violation | null {
  const importWh = reading.importRegisterWh - last.importRegisterWh;
  const exportWh = reading.exportRegisterWh - last.exportRegisterWh;
  if (importWh < 0 || exportWh < 0) {
    return violation('READING_BACKWARDS', 'a register is below its last settled value');
  }
  if (importWh > limitWh || exportWh > limitWh) {
    return violation(
      'READING_IMPLAUSIBLE',
      `exceeds the limit of ${limitWh} Wh (connection capacity over these steps, or maximum per reading)`,
    );
  }
  return null;
}

/** Checks the feeder's reading against a limit derived from the sum of all connections. */
function checkFeeder(context: BlockContext, body: TransactionBody): Violation | null {
  const { genesis, state } = context;
  if (genesis.feederKey.every((byte) => byte === 0)) {
    return violation('TX_UNKNOWN_ACCOUNT', 'this community has no feeder meter');
  }

  const market = state.market();
  let limitWh = 0;
  for (let member = 0; member < state.memberCount(); member++) {
    limitWh += connectionLimitWh(genesis, state.member(member).connectionW);
  }

  const last = {
    importRegisterWh: market.feederImportRegisterWh,
    exportRegisterWh: market.feederExportRegisterWh,
  };
  const steps = Math.max(1, body.step + 1 - market.feederNextStep);
  return checkRegisters(last, payloadOf(body, 'reading'), 2 * limitWh * steps);
}

/** Checks that the member may report. An expelled one still reports the steps that cleared while it took part. */
function checkMetered(context: BlockContext, { step, account }: TransactionBody): Violation | null {
  const refused = checkMember(context, account);
  if (refused?.code !== 'TX_EXPELLED') return refused;
  const cleared = context.state.clearedStep(step);
  return cleared === null || cleared.departed.includes(account) ? refused : null;
}

function checkReading(context: BlockContext, body: TransactionBody): Violation | null {
  const { step, account, sequence } = body;
  const isFeeder = account === NETWORK_OPERATOR;
  const refused =
    checkWindow(context, step, readingWindow(context.genesis, step)) ??
    (isFeeder ? null : checkMetered(context, body));
  if (refused) return refused;
  if (sequence !== 0) return violation('TX_OVER_QUOTA', 'one reading per meter and step, with sequence 0');
  if (context.hasReading(step, account))
    return violation('TX_DUPLICATE', `${accountName(account)} already has a reading`);

  if (isFeeder) return checkFeeder(context, body);
  return checkMemberRegisters(context, body, context.ledger.account(account), payloadOf(body, 'reading'));
}

/** Checks a member's reading against its last settled registers and its connection. */
export function checkMemberRegisters(
  context: Pick<BlockContext, 'genesis' | 'state'>,
  { step, account }: Pick<TransactionBody, 'step' | 'account'>,
  last: Readonly<Account>,
  reading: Registers,
): Violation | null {
  if (step < last.nextMeteredStep) {
    return violation('READING_BACKWARDS', `step ${step} was settled, or is from before the member joined`);
  }

  const steps = step + 1 - last.nextMeteredStep;
  const connectionWh = connectionLimitWh(context.genesis, context.state.member(account).connectionW) * steps;
  const limitWh = Math.min(connectionWh, meterLimitWh(context.state.memberCount()));
  return checkRegisters(last, reading, limitWh);
}

export const readingRule: Rule = {
  check: checkReading,
  apply(context, body) {
    const { importRegisterWh, exportRegisterWh } = payloadOf(body, 'reading');
    context.state.pushReading(body.step, { account: body.account, importRegisterWh, exportRegisterWh });
    context.noteReading(body.step, body.account);
  },
};
