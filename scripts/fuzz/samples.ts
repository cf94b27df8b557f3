/** Encodings of valid values, used as seeds for the SSZ targets. */
import { ByteListType, ContainerType } from '@chainsafe/ssz';
import { announce, BlockAnnouncement } from '../../node/chain/protocol/announcement.ts';
import { encode } from '../../node/chain/protocol/codec.ts';
import { DEFAULT_SHARING } from '../../node/chain/protocol/presets/seed-policy.ts';
import { Receipts, SettlementLine } from '../../node/chain/protocol/receipts.ts';
import { State } from '../../node/chain/protocol/state.ts';
import { Block, Genesis, SignedHeader, Transaction } from '../../node/chain/protocol/types.ts';
import {
  BlocksAnswer,
  BlocksRequest,
  HeadersAnswer,
  HeadersRequest,
  SnapshotAnswer,
  SnapshotRequest,
  Status,
  TransactionBatch,
} from '../../node/chain/protocol/wire.ts';
import { concatBytes } from '../../node/platform/util/bytes.ts';
import type { World } from './world.ts';

/** A transaction of each kind that is on the trunk. */
export function oneOfEachKind({ transactions }: World): Transaction[] {
  const byKind = new Map(transactions.map((transaction) => [transaction.body.payload.selector, transaction]));
  return [...byKind.values()];
}

export function statusOf(world: World, height: number): Uint8Array {
  const { node } = world.trunk[height - 1]!;
  const { id: tipId, work } = node;
  const nothing = Status.defaultValue();
  return encode(Status, {
    ...nothing,
    genesisId: world.genesis.id,
    tipId,
    tipHeight: height,
    finalHeight: 0,
    work,
  });
}

/** Samples by the name of the type, as in the table of SSZ targets. */
export function samplesOf(world: World): Readonly<Record<string, readonly Uint8Array[]>> {
  const { trunk } = world;
  const some = [trunk[0]!, trunk[9]!, trunk[20]!];
  const ids = trunk.slice(0, 3).map(({ node }) => node.id);
  const headers = trunk.slice(0, 3).map(({ block }) => block.signedHeader);
  const transactions = oneOfEachKind(world);
  const small = some.map(({ block }) => ({ ...block, transactions: block.transactions.slice(0, 3) }));
  return {
    block: small.map((block) => encode(Block, block)),
    'block-announcement': small.map((block, i) =>
      encode(
        BlockAnnouncement,
        announce(block, () => i > 0),
      ),
    ),
    'signed-header': headers.map((header) => encode(SignedHeader, header)),
    transaction: transactions.map((transaction) => encode(Transaction, transaction)),
    'transaction-batch': [[], transactions, transactions.slice(0, 1)].map((batch) =>
      encode(TransactionBatch, batch),
    ),
    status: [statusOf(world, 1), statusOf(world, 40)],
    'headers-request': [[], ids].map((locator) => encode(HeadersRequest, { locator, limit: 512 })),
    'headers-answer': [[], headers].map((list) => encode(HeadersAnswer, list)),
    'blocks-request': [[], ids].map((list) => encode(BlocksRequest, list)),
    'blocks-answer': [[], small].map((list) => encode(BlocksAnswer, list)),
    'snapshot-request': [{ blockId: ids[0]!, offset: 0 }].map((asked) => encode(SnapshotRequest, asked)),
    'snapshot-answer': [0, 3].map((size) => encode(SnapshotAnswer, { size, part: new Uint8Array(size) })),
    receipts: trunk
      .filter(({ execution }) => execution.receipts.trades.length > 0)
      .slice(0, 3)
      .map(({ execution }) => encode(Receipts, execution.receipts)),
    genesis: [encode(Genesis, { ...world.rules.genesis, members: world.rules.genesis.members.slice(0, 2) })],
    state: [State.serialize(State.defaultValue()), trunk[39]!.execution.state.serialize()],
  };
}

/** The same community with both optional fields of version 6. */
export function genesisV6(genesis: Genesis): Genesis {
  const sharing = { ...DEFAULT_SHARING, key: 2, sharesBps: [6000, 4000] };
  return {
    ...genesis,
    version: 6,
    policy: { ...genesis.policy, tariff: { ...genesis.policy.tariff, sharing } },
  };
}

/** Not canonical: receipts whose list has the marker although its one line is of version 5. */
function needlessMarker(line: SettlementLine): Uint8Array {
  const raw = new ContainerType({ ...Receipts.fields, settlements: new ByteListType(256) });
  const settlements = concatBytes(
    new Uint8Array(16).fill(0xff),
    Uint8Array.of(4, 0, 0, 0),
    SettlementLine.serialize(line),
  );
  return raw.serialize({ ...Receipts.defaultValue(), settlements });
}

/** Samples of the types that version 6 extends, from the upgraded trunk. */
export function version6Samples({ trunk, rules }: World): Readonly<Record<string, readonly Uint8Array[]>> {
  const lines = trunk.flatMap(({ execution }) => execution.receipts.settlements);
  const base = lines[0]!;
  const extended = lines.at(-1)!;
  const lists = [[extended], [base, extended], [base, base]];
  return {
    transaction: [encode(Transaction, trunk[0]!.block.transactions.at(-1)!)],
    receipts: [
      ...lists.map((settlements) => encode(Receipts, { ...Receipts.defaultValue(), settlements })),
      needlessMarker(base),
    ],
    genesis: [encode(Genesis, genesisV6({ ...rules.genesis, members: rules.genesis.members.slice(0, 2) }))],
    state: [trunk[0]!, trunk.at(-1)!].map(({ execution }) => execution.state.serialize()),
  };
}
