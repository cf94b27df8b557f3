/** A full node's compressed answer to a light node. */

import { decode } from '../../../node/chain/protocol/codec.ts';
import { FollowAnswer, ReceiptFacts, type StateFacts } from '../../../node/chain/protocol/follow-wire.ts';
import { Trade } from '../../../node/chain/protocol/receipts.ts';
import {
  MAX_UNPACKED_BYTES,
  packAnswer,
  unpackAnswer,
} from '../../../node/daemon/store/light/packed-follow.ts';
import { equalBytes } from '../../../node/platform/util/bytes.ts';
import { invariant, type OpenTarget, type Target } from '../interface.ts';

const filled = (length: number, byte: number): Uint8Array => new Uint8Array(length).fill(byte);

function open(): OpenTarget {
  const block = filled(32, 1);
  const held: StateFacts = { block, parts: [filled(40, 2), filled(600_000, 3)], hashes: [filled(32, 4)] };
  const receipts = {
    ...ReceiptFacts.defaultValue(),
    trades: Array.from({ length: 9 }, () => Trade.defaultValue()),
  };

  const packParts = (...parts: Uint8Array[]): Uint8Array => {
    const state = [{ block, parts, hashes: [...held.hashes, block] }];
    return packAnswer({ ...FollowAnswer.defaultValue(), facts: [{ receipts, own: [] }], state }, held);
  };

  return {
    seeds: [
      packParts(filled(0, 0), filled(40, 2), filled(8, 5), filled(900, 6)),
      packParts(filled(600_000, 3), filled(600_000, 3)),
      packParts(filled(600_000, 0), filled(600_000, 0)),
    ],
    run(input) {
      const bytes = unpackAnswer(input, held);
      if (bytes === null) return 'refused';
      invariant(bytes.length <= MAX_UNPACKED_BYTES, 'the answer is larger than a plain one may be');

      const answer = decode(FollowAnswer, bytes);
      if (answer === null) return 'unpacked';

      const again = unpackAnswer(packAnswer(answer, held), held);
      invariant(again !== null && equalBytes(again, bytes), 'packing changes the answer');
      return 'decoded';
    },
  };
}

export const packedFollowTarget: Target = {
  name: 'p2p-follow-packed',
  about: 'unpackAnswer: bounded, and the inverse of packAnswer',
  maxBytes: 8192,
  briefRuns: 300,
  mustReach: ['refused', 'decoded'],
  open,
};
