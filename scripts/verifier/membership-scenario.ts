/** The amendments, postings and meter records of make-sharing-chain.ts. */
import { createTestMember, decree, EUR, meterSigner, register } from '../../node/market/testing/helpers.ts';
import { AGGREGATOR, FUND } from '../../node/protocol/accounts.ts';
import { NO_KEY } from '../../node/protocol/authorities.ts';
import { createBody } from '../../node/protocol/codec.ts';
import { amendmentOf, NEVER, POSTING_KINDS, type PostingKind } from '../../node/protocol/membership.ts';
import type { StateStore } from '../../node/protocol/state-store.ts';
import type { TransactionBody } from '../../node/protocol/types.ts';

export const MINER_ONLY = 6;
/** Index of the meter key that replaces member 0's. */
export const SPARE_METER = 99;
const LEAVER = 4;

type Change = Parameters<typeof amendmentOf>[1];

export function membershipScript(now: number, state: StateStore): TransactionBody[] {
  const at = { step: now + 600, sequence: state.market().adminSequence };
  const slot = (account: number) => ({ step: now + 2, account, sequence: 0 });
  const amend = (member: number, change: Change) => decree('amend', at, amendmentOf(member, change));
  const declare = (member: number, change: Change) =>
    createBody({ kind: 'declare', ...slot(member), payload: amendmentOf(member, change) });
  const registers = (scale: number) => ({ importWh: scale * now, exportWh: scale });
  const change = { closing: registers(900), opening: registers(3), base: registers(800) };
  const meter = (member: number) => createBody({ kind: 'meter', ...slot(member), payload: change });
  const post = (...rows: [PostingKind, number][]) =>
    decree('post', at, {
      entries: rows.map(([kind, account], index) => ({
        kind: POSTING_KINDS.indexOf(kind),
        account,
        amountNanoEur: kind === 'reward' ? 10n * EUR : EUR / 7n,
        reference: kind === 'reward' || kind === 'penalty' ? 0n : BigInt(100 * now + index),
        fromStep: now - 6,
        untilStep: now - 4,
        importWh: index,
        exportWh: -now,
      })),
    });
  const script: Record<number, () => TransactionBody[]> = {
    8: () => [register(now + 1, createTestMember(MINER_ONLY, { connectionW: 0 })), meter(0), meter(1)],
    10: () => [
      decree('admitWithLimit', at, { registration: state.registrations()[0]!.id, creditLimitNanoEur: EUR }),
    ],
    11: () => [post(['payment', 0], ['payout', 1], ['payout', AGGREGATOR], ['deposit', FUND])],
    12: () => [amend(0, { meterKey: meterSigner(SPARE_METER).publicKey, connectionW: 4500 }), meter(0)],
    13: () => [amend(1, { creditLimitNanoEur: 300n * EUR, leaveStep: 20 }), declare(2, { pvWp: 1 })],
    14: () => [declare(3, { leaveStep: 25 })],
    16: () => [decree('suspend', at, { member: 1, untilStep: 0, evidence: NO_KEY })],
    17: () => [declare(1, { leaveStep: NEVER, batteryWh: 0 })],
    19: () => [post(['correction-credit', 2], ['correction-debit', 3])],
    21: () => [post(['reward', 0], ['penalty', 1], ['penalty', 3])],
    27: () => [declare(LEAVER, { leaveStep: 0 })],
  };
  return script[now]?.() ?? [];
}
