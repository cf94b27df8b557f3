/** Payloads of the member life cycle and of postings. */
import { FUND } from '../../node/chain/protocol/accounts.ts';
import type { membershipPayloads } from '../../node/chain/protocol/membership.ts';
import type { Reader } from './reader.ts';

export function membershipPayload(reader: Reader, kind: keyof typeof membershipPayloads) {
  const amount = () => BigInt(reader.uint32()) << BigInt(reader.below(33));
  const bytes = () => new Uint8Array(32).fill(reader.below(256));
  const registers = () => ({ importWh: reader.uint32(), exportWh: reader.uint32() });
  if (kind === 'admitWithLimit') return { registration: bytes(), creditLimitNanoEur: amount() };
  if (kind === 'meter') return { closing: registers(), opening: registers(), base: registers() };
  if (kind === 'post') {
    const entry = () => ({
      kind: reader.below(8),
      account: reader.edge32([0, 1, FUND]),
      amountNanoEur: amount(),
      reference: BigInt(reader.below(3)),
      fromStep: reader.edge32([0, 1]),
      untilStep: reader.edge32([0, 1]),
      importWh: reader.uint32() | 0,
      exportWh: reader.uint32() | 0,
    });
    return { entries: Array.from({ length: reader.below(4) }, entry) };
  }
  return {
    member: reader.below(13),
    fields: reader.below(66),
    pvWp: reader.uint32(),
    batteryWh: reader.uint32(),
    leaveStep: reader.edge32([0, 4]),
    connectionW: reader.edge32([6000]),
    creditLimitNanoEur: amount(),
    meterKey: bytes(),
  };
}
