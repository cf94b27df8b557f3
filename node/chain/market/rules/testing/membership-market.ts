import { createBody } from '../../../protocol/codec.ts';
import {
  buildAmendment,
  POSTING_KINDS,
  type Posting,
  type PostingKind,
} from '../../../protocol/membership.ts';
import type { Receipts } from '../../../protocol/receipts.ts';
import type { TransactionBody } from '../../../protocol/types.ts';
import { balanceOf, createTestGenesis, createTestMarket, decree, EUR } from '../../testing/helpers.ts';

type Change = Parameters<typeof buildAmendment>[1];

export function entry(
  kind: PostingKind,
  account: number,
  euros: number,
  reference: number,
  untilStep = 0,
): Posting {
  const period = { fromStep: 0, untilStep, importWh: 0, exportWh: 0 };
  return {
    kind: POSTING_KINDS.indexOf(kind),
    account,
    amountNanoEur: BigInt(euros) * EUR,
    reference: BigInt(reference),
    ...period,
  };
}

export function community(version = 6, members = 3) {
  const market = createTestMarket({
    ...createTestGenesis({ version, members, miners: 1 }),
    grantNanoEur: 0n,
  });
  const receipts: Receipts[] = [];
  let now = 0;
  const send = (...bodies: TransactionBody[]) => {
    const block = market.block(market.startMs(now), bodies);
    receipts.push(block.receipts);
    return block.violations.at(-1)?.code ?? null;
  };
  const place = () => ({ step: now + 1, sequence: market.state().market().adminSequence });
  return {
    state: market.state,
    receipts,
    send,
    place,
    balance: (account: number) => balanceOf(market.state(), account),
    at(step: number, ...bodies: TransactionBody[]) {
      now = step;
      return send(...bodies);
    },
    post: (...entries: Posting[]) => send(decree('post', place(), { entries })),
    amend: (member: number, change: Change) => send(decree('amend', place(), buildAmendment(member, change))),
    declare: (account: number, change: Change, member = account) =>
      send(
        createBody({
          kind: 'declare',
          step: now + 1,
          account,
          sequence: 0,
          payload: buildAmendment(member, change),
        }),
      ),
  };
}
