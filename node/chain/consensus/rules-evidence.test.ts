import { accountSigner, appeal } from '../market/testing/helpers.ts';
import { createBody } from '../protocol/codec.ts';
import { Conflicts, type HeaderBody, type SignedHeader, type TransactionBody } from '../protocol/types.ts';
import { checkSignatures } from './apply-block.ts';
import { FLOOR_TARGET } from './target.ts';
import {
  type Case,
  createTestChain,
  describeRules,
  findNonce,
  type MarketCase,
  marketRow,
  mineHeader,
  type RuleRow,
  signHeader,
  signTransaction,
} from './testing/helpers.ts';

const NOTHING: Uint8Array = new Uint8Array(32);
const PROOF: Uint8Array = new Uint8Array(32).fill(1);

// ── Evidence and appeals ────────────────────────────────────────────────────────────────────────────────────────────

const { rules, genesisNode, genesisState } = createTestChain();
const mined = (body: Partial<HeaderBody>, author = 0) => mineHeader(rules, genesisNode, { author, ...body });
const one = mined({});
const evidence = (first: SignedHeader, second: SignedHeader, account = 1): TransactionBody =>
  createBody({ kind: 'evidence', step: 0, account, sequence: 0, payload: { first, second } });
const later = mined({ timestampMs: one.header.body.timestampMs + 1 });
const emptied = mined({ transactionsRoot: PROOF });
const redrawn = mined({ conflicts: new Uint8Array(Conflicts.lengthBytes).fill(1) });
const remined: SignedHeader = signHeader(rules, { ...one.header, nonce: findOther(one) });
const other = mined({ timestampMs: one.header.body.timestampMs + 1 }, 1);

/** A second nonce for the same body. */
function findOther({ header }: SignedHeader): Uint8Array {
  const { body } = header;
  const nonce = header.nonce.slice();
  // Searches the nonces above the smallest, counting in bytes 24 to 27.
  for (let i = 1; ; i++) {
    new DataView(nonce.buffer).setUint32(24, i);
    const again = signHeader(rules, { body, nonce: nonce.slice() });
    if (signed(evidence(again, again)) === null) return nonce;
  }
}

function signed(body: TransactionBody): ReturnType<typeof checkSignatures> {
  return checkSignatures(rules, genesisState, signTransaction(rules, body));
}

/** The results of the evidence rule and of the signature and work check for two headers. */
const word = (body: TransactionBody, given: MarketCase = {}): Case => [body, given];

function forged(): SignedHeader[] {
  const { header } = later;
  const idle = { body: header.body, nonce: findNonce(header.body, false) };
  const easy = { ...header.body, target: FLOOR_TARGET + 1n };
  const foreign = { ...rules, genesisRoot: NOTHING };
  return [
    signHeader(rules, header, 1),
    { header, signature: one.signature },
    signHeader(rules, idle),
    signHeader(rules, { body: easy, nonce: findNonce(easy) }),
    signHeader(foreign, header),
  ];
}

/** The given number of other offences by a member. */
const onRecord = (count: number, author: number): MarketCase => ({
  prepare: (state) => {
    for (let i = 0; i < count; i++) state.pushOffence({ author, parent: new Uint8Array(32).fill(100 + i) });
  },
});

const EVIDENCE_ROWS: RuleRow[] = [
  marketRow(
    'EVIDENCE_NONE',
    [
      word(evidence(one, later)),
      word(evidence(one, emptied)),
      word(evidence(one, remined)),
      word(evidence(one, { ...redrawn, header: { ...redrawn.header, nonce: one.header.nonce } })),
      word(evidence(later, one, 0)),
    ],
    [
      word(evidence(one, one)),
      word(evidence(one, { ...one, signature: new Uint8Array(64) })),
      word(evidence(one, other)),
      word(evidence(one, mined({ parent: PROOF }))),
      // A difference only in the roots derived from execution does not count.
      word(
        evidence(one, signHeader(rules, { ...one.header, body: { ...one.header.body, stateRoot: PROOF } })),
      ),
    ],
  ),
  {
    code: 'EVIDENCE_NONE',
    accepts: () => [
      signed(evidence(one, later)),
      signed(evidence(later, one)),
      signed(evidence(other, other)),
    ],
    rejects: () => [
      ...forged().map((second) => signed(evidence(one, second))),
      ...forged().map((first) => signed(evidence(first, one))),
      // Member 10 does not mine.
      signed(evidence(mined({}, 10), mined({ transactionsRoot: PROOF }, 10))),
    ],
  },
  {
    code: 'TX_SIGNATURE',
    accepts: () => [signed(evidence(one, later))],
    rejects: () => [
      checkSignatures(rules, genesisState, signTransaction(rules, evidence(one, later), [accountSigner(2)])),
      checkSignatures(rules, genesisState, signTransaction(rules, appeal(0, 1, PROOF), [accountSigner(2)])),
    ],
  },
  marketRow(
    'TX_DUPLICATE',
    [word(evidence(one, later), onRecord(1, 0)), word(evidence(one, later), onRecord(1, 1))],
    [
      word(evidence(one, later), { before: [evidence(one, emptied, 2)] }),
      word(evidence(later, one), { before: [evidence(one, later, 2)] }),
    ],
  ),
  marketRow(
    'EVIDENCE_ENOUGH',
    [word(evidence(one, later), onRecord(7, 0)), word(evidence(one, later), onRecord(8, 1))],
    [word(evidence(one, later), onRecord(8, 0))],
  ),
  marketRow(
    'TX_OVER_QUOTA',
    [word(evidence(one, later)), word(appeal(0, 1, PROOF))],
    [word({ ...evidence(one, later), sequence: 1 }), word({ ...appeal(0, 1, PROOF), sequence: 1 })],
  ),
  marketRow(
    'TX_WINDOW_CLOSED',
    [word(evidence(one, later), { atMs: -24_000 }), word(appeal(0, 1, PROOF), { atMs: -24_000 })],
    [
      word(evidence(one, later), { atMs: -24_001 }),
      word(evidence(one, later), { atMs: 0 }),
      word(appeal(0, 1, PROOF), { atMs: 0 }),
    ],
  ),
];

describeRules('word of a member', EVIDENCE_ROWS);
