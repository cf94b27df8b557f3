/** Verifies proofs without trusting the node: the code of `wattmesh proof verify`, with browser cryptography. */
import './ssz-runtime.ts';
import { createProofRules } from '../../../../chain/consensus/finality-proof.ts';
import { accountName } from '../../../../chain/protocol/accounts.ts';
import {
  checkProofText,
  listWitnesses,
  type UnprovenQuorum,
} from '../../../../chain/protocol/proof-check.ts';
import { proofTextOf } from '../../../../daemon/rpc/proof-text.ts';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { toHex } from '../../../../platform/util/hex.ts';
import { messages } from '../../messages.ts';
import { type AskedItem, isAskedItem } from './asked-item.ts';
import { type Facts, factsOf } from './facts.ts';
import { browserVerifier } from './signature.ts';

export type ProofVerdict =
  | {
      ok: true;
      ms: number;
      headers: number;
      blockHash: string;
      genesisRoot: string;
      facts: Facts;
      /** The miners on whose signatures the block rests; null if it is shown to be final. */
      witnesses: readonly string[] | null;
      unprovenQuorum: UnprovenQuorum | undefined;
    }
  | { ok: false; where: string; message: string; changed: number | null };

const RULES = createProofRules(browserVerifier);

/** Changes one hex digit in the middle of the proven data. */
function tampered(text: string): { text: string; at: number } {
  const field = text.indexOf('"encoded"', text.indexOf('"proofs"'));
  const start = text.indexOf(': "', field) + 3;
  const end = text.indexOf('"', start);
  const at = Math.floor((start + end) / 2);
  const digit = ((Number.parseInt(text[at]!, 16) + 1) % 16).toString(16);
  return { text: text.slice(0, at) + digit + text.slice(at + 1), at };
}

export function verifyProof(
  row: Result<'chain_getProof'>,
  asked: AskedItem,
  { tamper }: { tamper: boolean },
): ProofVerdict {
  const text = proofTextOf([row]);
  const { text: given, at } = tamper ? tampered(text) : { text, at: null };
  const startedMs = performance.now();
  const checked = checkProofText(given, RULES);
  const ms = performance.now() - startedMs;
  if (!checked.ok) return { ok: false, where: checked.where, message: checked.message, changed: at };

  const fact = checked.facts[0]!;
  if (!isAskedItem(fact, asked))
    return { ok: false, where: '', message: messages.ledger.otherItem, changed: at };

  return {
    ok: true,
    ms,
    headers: checked.headers.length,
    blockHash: toHex(fact.blockId),
    genesisRoot: toHex(checked.genesisRoot),
    witnesses: checked.final ? null : listWitnesses(checked.headers, fact.height).map(accountName),
    unprovenQuorum: checked.unprovenQuorum,
    facts: factsOf(fact),
  };
}
